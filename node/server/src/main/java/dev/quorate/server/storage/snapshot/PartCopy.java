package dev.quorate.server.storage.snapshot;

import dev.quorate.files.DurableFiles;
import dev.quorate.server.storage.DataDirectory;
import dev.quorate.server.storage.DiskSpace;
import dev.quorate.server.storage.lmdb.LmdbTables;
import dev.quorate.server.storage.lmdb.PinnedTables;
import dev.quorate.server.storage.runs.RunFolder;
import dev.quorate.server.storage.runs.RunInfo;
import dev.quorate.server.storage.space.Headroom;
import dev.quorate.server.system.Daemons;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Takes one part on a thread of its own: flushes, links the runs, and copies the tables. Its time depends on the tables, and not on the runs. */
final class PartCopy {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    final PartName name;
    final PartFolder folder;
    final long beganMillis = System.currentTimeMillis();
    final CompletableFuture<TakenPart> result = new CompletableFuture<>();

    /** Completes with true when the tables are pinned, or the part has failed. */
    final CompletableFuture<Boolean> cut = new CompletableFuture<>();

    private final LmdbTables tables;
    private final DiskSpace disk;
    private final Headroom room;
    private final Snapshots.LogFlushes flushes;
    private final Thread thread = Daemons.thread("quorate-snapshot-copy", this::run);
    private final AtomicLong copiedEntries = new AtomicLong();
    private volatile long totalEntries;
    private volatile boolean cancelled;

    // The flusher fills it, and hands it over with the pinned tables.
    private final List<PartFiles.LinkedRun> runs = new ArrayList<>();
    private long workingSinceNanos;

    PartCopy(
            PartName name,
            PartFolder folder,
            LmdbTables tables,
            DiskSpace disk,
            Headroom room,
            Snapshots.LogFlushes flushes) {
        this.name = name;
        this.folder = folder;
        this.tables = tables;
        this.disk = disk;
        this.room = room;
        this.flushes = flushes;
    }

    /** The copy and the pages that it pins take space. It ends before the node would refuse puts because of that. */
    static long leastFreeBytes(DiskSpace disk) {
        return disk.reserveBytes() + disk.reserveBytes() / 4;
    }

    void start() {
        thread.start();
    }

    long copiedEntries() {
        return copiedEntries.get();
    }

    long totalEntries() {
        return totalEntries;
    }

    /** Returns when nothing writes to the folder any more. */
    void cancel() throws InterruptedException {
        cancelled = true;
        thread.join();
    }

    private void run() {
        try {
            result.complete(take());
        } catch (IOException | RuntimeException | Error failure) {
            result.completeExceptionally(failure);
        } finally {
            cut.complete(true);
        }
    }

    private TakenPart take() throws IOException {
        Path runFolder = DataDirectory.create(folder.path().resolve(RunFolder.NAME));
        long wantedLsn = flushes.appendedLsn();
        while (flushes.flushedLsn() < wantedLsn) {
            flushes.flushSoon();
            pause(POLL_NANOS);
        }
        while (!tables.tryToBeginCopy()) {
            pause(POLL_NANOS);
        }
        Path file = folder.path().resolve(name.tables());
        try (PinnedTables pinned = pin()) {
            cut.complete(true);
            totalEntries = pinned.entries();
            workingSinceNanos = System.nanoTime();
            pinned.copyTo(file, this::giveWay, copiedEntries::addAndGet);
            DurableFiles.sync(runFolder);
            DurableFiles.sync(folder.path());
            var copied =
                    new PartFiles.CopiedTables(name.tables(), Files.size(file), PartFiles.crc32c(file, bytes -> {}));
            return new TakenPart(beganMillis, new PartFiles(copied, runs), pinned.meta());
        } finally {
            tables.endCopy();
        }
    }

    /** During a flush, the table of sort keys is ahead of the records (rules.md B1). */
    private PinnedTables pin() throws IOException {
        CompletableFuture<PinnedTables> pinned = new CompletableFuture<>();
        AtomicBoolean claimed = new AtomicBoolean();
        flushes.betweenFlushes(() -> {
            if (claimed.compareAndSet(false, true)) {
                try {
                    pinned.complete(PinnedTables.of(tables, this::link));
                } catch (IOException | RuntimeException | Error failure) {
                    pinned.completeExceptionally(failure);
                }
            }
        });
        try {
            while (!claimed.get()) {
                pause(POLL_NANOS);
            }
        } catch (CancellationException givenUp) {
            if (claimed.compareAndSet(false, true)) {
                throw givenUp;
            }
        }
        try {
            return pinned.join();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof IOException cause) {
                throw cause;
            }
            throw failed;
        }
    }

    private void link(Path file, RunInfo run) throws IOException {
        String path = RunFolder.NAME + "/"
                + nameOf(run, Files.getLastModifiedTime(file).toMillis());
        try {
            Files.createLink(folder.path().resolve(path), file);
        } catch (FileSystemException | UnsupportedOperationException refused) {
            throw new IOException(
                    "it cannot make a hard link to " + file + " (" + refused.getMessage() + "). Keep "
                            + folder.path().getParent()
                            + " on the same file system, which must have hard links; or use 'kvctl backup create'",
                    refused);
        }
        runs.add(new PartFiles.LinkedRun(path, run.fileBytes(), run.id(), run.entries()));
    }

    /** Ids repeat after a restore or on a new disk, and so may sizes, but not together with the time of writing (rules.md B9). */
    static String nameOf(RunInfo run, long writtenMillis) {
        ByteBuffer marks = ByteBuffer.allocate(5 * Long.BYTES)
                .putLong(run.range().prefix())
                .putLong(run.lsn())
                .putLong(run.bytes())
                .putLong(run.entries())
                .putLong(writtenMillis);
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(marks.array());
            return String.format(
                    Locale.ROOT, "%010d-%s.run", run.id(), HexFormat.of().formatHex(digest, 0, Long.BYTES));
        } catch (NoSuchAlgorithmException everyJavaHasIt) {
            throw new IllegalStateException(everyJavaHasIt);
        }
    }

    /** As long as the last step took, so that the log has half of the disk. */
    private void giveWay() {
        pause(Math.min(System.nanoTime() - workingSinceNanos, LONGEST_PAUSE_NANOS));
        workingSinceNanos = System.nanoTime();
    }

    private void pause(long nanos) {
        String shortage = room.shortage();
        if (cancelled || shortage != null) {
            throw new CancellationException(Objects.requireNonNullElse(shortage, "it was discarded"));
        }
        if (disk.freeBytes() < leastFreeBytes(disk)) {
            throw new CancellationException(disk.directory() + " has only " + (disk.freeBytes() >> 20)
                    + " MiB free. Free space there, or remove a snapshot with 'kvctl snapshot rm'");
        }
        LockSupport.parkNanos(nanos);
    }
}
