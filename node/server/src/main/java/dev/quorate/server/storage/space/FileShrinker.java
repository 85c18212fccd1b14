package dev.quorate.server.storage.space;

import dev.quorate.server.log.FatalErrors;
import dev.quorate.server.storage.DiskSpace;
import dev.quorate.server.storage.lmdb.LmdbTables;
import dev.quorate.server.storage.lmdb.TablesCopy;
import dev.quorate.server.system.Daemons;
import java.io.IOException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replaces {@code data.mdb} by a {@link TablesCopy} when most of its pages are free, as after many hints were delivered. It has a thread of its own. */
public final class FileShrinker {
    private static final Logger LOG = LoggerFactory.getLogger(FileShrinker.class);

    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The file is replaced when its free pages exceed this plus four times its tables. Flushes alone free at most twice the tables. */
    private static final long TOLERATED_FREE_BYTES = 32L << 20;

    private final LmdbTables tables;
    private final DiskSpace disk;
    private final Thread thread;
    private volatile boolean stopped;

    // Of the thread.
    private long workingSinceNanos;

    /** Deletes what a crash has left of a copy. */
    public FileShrinker(LmdbTables tables, DiskSpace disk, FatalErrors fatalErrors) throws IOException {
        this.tables = tables;
        this.disk = disk;
        this.thread = Daemons.thread("quorate-shrink", () -> run(fatalErrors));
        TablesCopy.deleteBeside(tables.file());
    }

    public void start() {
        thread.start();
    }

    /** Returns when the thread has ended. */
    public void stop() throws InterruptedException {
        stopped = true;
        LockSupport.unpark(thread);
        thread.join();
    }

    private void run(FatalErrors fatalErrors) {
        try {
            while (!stopped) {
                long waitNanos = step();
                if (!stopped) {
                    LockSupport.parkNanos(this, waitNanos);
                }
            }
        } catch (CancellationException cancelled) {
            LOG.debug("the copy of the tables begins again at the next start");
        } catch (IOException | RuntimeException | Error failure) {
            fatalErrors.stopProcess("copy of the tables", failure);
        }
    }

    /** Replaces the file if that is due, and returns the nanoseconds after which to call it again. */
    long step() throws IOException {
        long usedBytes = tables.sizes().treeBytes();
        // The copy may use the reserve, since it frees more than it takes.
        if (tables.sizes().reusableBytes() <= TOLERATED_FREE_BYTES + 4 * usedBytes
                || disk.measure() < usedBytes + usedBytes / 3
                || !tables.tryToBeginCopy()) {
            return PERIOD_NANOS;
        }
        try {
            workingSinceNanos = System.nanoTime();
            if (new TablesCopy(tables).replaceFile(this::pause)) {
                // The copy has no free pages, and a full disk needs a few.
                tables.setAside(0);
                return PERIOD_NANOS;
            }
            LOG.info("{} changed faster than it was copied; the node tries again", tables.file());
        } catch (IOException | RuntimeException failure) {
            if (tables.lackOfRoom(failure) == null) {
                throw failure;
            }
            LOG.warn(
                    "the disk has no room for a smaller copy of {}; the node tries again: {}",
                    tables.file(),
                    failure.getMessage());
        } finally {
            tables.endCopy();
        }
        return RETRY_NANOS;
    }

    /** Leaves time on the disk to the commit log, and the tables to the flusher. */
    private void pause() {
        if (stopped) {
            throw new CancellationException();
        }
        LockSupport.parkNanos(Math.min(System.nanoTime() - workingSinceNanos, MAX_PAUSE_NANOS));
        workingSinceNanos = System.nanoTime();
    }
}
