package dev.quorate.server.storage.lmdb;

import dev.quorate.server.log.DiskLogFiles;
import dev.quorate.server.storage.DiskSpace;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Env;
import org.lmdbjava.LmdbException;

/**
 * Tells a full disk from a broken one. LMDB reports both as EIO if a part of a write had room, so a probe decides. But a failed flush or merge deletes
 * its files, after which a probe finds room. So the verdict stays with its failure, and holds for a moment for the other writers. Any thread may call.
 */
public final class LackOfRoom {
    private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long NEARLY_NOTHING_BYTES = 8 << 20;

    /** Added to a failure as a suppressed exception. */
    private static final class NoRoomException extends IOException {
        private static final long serialVersionUID = 1L;

        NoRoomException(Exception evidence) {
            super(evidence.getMessage());
        }
    }

    private final Path directory;

    // Guarded by this.
    private @Nullable Exception latest;
    private long latestNanos;

    public LackOfRoom(Path directory) {
        this.directory = directory;
    }

    /** The error that shows that a write failed for lack of room; null if it failed for another reason. */
    public synchronized @Nullable Exception behind(Exception failure) {
        if (failure instanceof Env.MapFullException) {
            return failure;
        }
        for (Throwable verdict : failure.getSuppressed()) {
            if (verdict instanceof NoRoomException earlier) {
                return earlier;
            }
        }
        @Nullable Exception evidence = evidence(failure);
        if (evidence != null) {
            seen(evidence);
        } else if (isAmbiguous(failure) && System.nanoTime() - latestNanos < RECENT_NANOS) {
            evidence = latest;
        }
        if (evidence != null) {
            failure.addSuppressed(new NoRoomException(evidence));
        }
        return evidence;
    }

    /**
     * Call before the files of a failed flush or merge are deleted. Nothing refers to them, so it is safe to try again whatever the cause was, also if
     * another program has made room before the probe.
     */
    synchronized void runFailed(Exception failure) {
        if (behind(failure) == null && isAmbiguous(failure)) {
            failure.addSuppressed(new NoRoomException(failure));
        }
    }

    public void measured(long freeBytes) {
        if (freeBytes < NEARLY_NOTHING_BYTES) {
            seen(new IOException("the disk had only " + freeBytes + " bytes free"));
        }
    }

    /** The disk was full just now. */
    public synchronized void seen(Exception evidence) {
        latest = evidence;
        latestNanos = System.nanoTime();
    }

    private @Nullable Exception evidence(Exception failure) {
        if (failure instanceof FileGrowth.CannotGrowException || DiskSpace.isLackOfDescriptors(failure)) {
            return failure;
        }
        if (failure.getCause() instanceof LmdbException cause && DiskSpace.isLackOfDescriptors(cause)) {
            return cause;
        }
        if (failure instanceof LmdbException ofLmdb) {
            return DiskSpace.lackOfRoom(directory, ofLmdb);
        }
        return isAmbiguous(failure) ? DiskLogFiles.refusedWrite(directory) : null;
    }

    /** Java has no type of its own for a full disk. */
    private static boolean isAmbiguous(Exception failure) {
        return failure instanceof FileSystemException
                || failure.getClass() == IOException.class
                || DiskSpace.isInputOutputError(failure);
    }
}
