package dev.quorate.server.storage;

import dev.quorate.server.log.DiskLogFiles;
import java.io.File;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Env;
import org.lmdbjava.LmdbException;
import org.lmdbjava.LmdbNativeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Free space of the data's file system. Another thread measures it, and the loop reads the last value. */
public final class DiskSpace {
    private static final Logger LOG = LoggerFactory.getLogger(DiskSpace.class);

    private static final int ENOSPC = 28;
    private static final int EIO = 5;
    private static final int EROFS = 30;

    /** A quota is used up: on Linux, and on macOS. */
    private static final Set<Integer> EDQUOT = Set.of(122, 69);

    /** ENFILE and EMFILE. */
    private static final Set<Integer> TOO_MANY_FILES = Set.of(23, 24);

    private final Path directory;
    private final int reservePercent;
    private final long reserveBytes;
    private volatile long totalBytes;
    private volatile long freeBytes;

    public DiskSpace(Path directory, long reserveBytes, int reservePercent) {
        this.directory = directory;
        this.totalBytes = directory.toFile().getTotalSpace();
        this.reserveBytes = reserveBytes;
        this.reservePercent = reservePercent;
        this.freeBytes = directory.toFile().getUsableSpace();
    }

    /** Asks the file system, and keeps the last value if that fails. */
    public long measure() {
        File file = directory.toFile();
        long total = file.getTotalSpace();
        if (total > 0) {
            totalBytes = total;
            freeBytes = file.getUsableSpace();
        } else {
            LOG.warn(
                    "cannot read the free space of {}, so the last value of {} bytes stays in use",
                    directory,
                    freeBytes);
        }
        return freeBytes;
    }

    /** The error that shows that the disk, its quota or the map was full when LMDB failed; null if it failed for another reason. */
    public static @Nullable Exception lackOfRoom(Path directory, LmdbException failure) {
        if (failure instanceof Env.MapFullException) {
            return failure;
        }
        int code = failure instanceof LmdbNativeException error ? error.resultCode() : 0;
        if (code == EIO || code == EROFS) {
            // LMDB reports this for a broken disk, which may have become read-only, and also if only a part of a write
            // had room.
            return DiskLogFiles.refusedWrite(directory);
        }
        return code == ENOSPC || EDQUOT.contains(code) ? failure : null;
    }

    public static boolean isInputOutputError(Exception failure) {
        return failure instanceof LmdbNativeException error && error.resultCode() == EIO;
    }

    /** Writing a run needs a file descriptor, and connections may have taken the last one. */
    public static boolean isLackOfDescriptors(Exception failure) {
        return failure instanceof LmdbNativeException error && TOO_MANY_FILES.contains(error.resultCode());
    }

    public long freeBytes() {
        return freeBytes;
    }

    public long totalBytes() {
        return totalBytes;
    }

    /** Puts leave this space free, so that deletes can still be flushed and merged. */
    public long reserveBytes() {
        return Math.max(reserveBytes, totalBytes / 100 * reservePercent);
    }

    public Path directory() {
        return directory;
    }
}
