package dev.quorate.server.storage.engine;

import dev.quorate.server.log.CommitLog;
import dev.quorate.server.log.DiskLogFiles;
import dev.quorate.server.log.FatalErrors;
import dev.quorate.server.log.SyncedMark;
import dev.quorate.server.storage.DiskSpace;
import dev.quorate.server.storage.lmdb.LmdbTables;
import dev.quorate.server.storage.space.Headroom;
import dev.quorate.server.system.Daemons;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the free space, prepares segments of the log and moves its {@link SyncedMark}, on its own thread: every second, and soon after a call of {@link #soon}. It starts a second after
 * the storage was opened: until then the node needs the disk for other work, and the state at the opening is still right.
 */
final class DiskWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(DiskWatcher.class);
    private static final long SEGMENT_RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final DiskLogFiles logFiles;
    private final DiskSpace disk;
    private final SyncedMark mark;
    private final FatalErrors fatalErrors;
    private volatile @Nullable Thread thread;
    private volatile boolean segmentFreed;
    private volatile boolean asked;
    private volatile boolean closed;

    // Of its thread.
    private @Nullable IOException noSegmentBecause;
    private long noSegmentSinceNanos;

    DiskWatcher(DiskLogFiles logFiles, DiskSpace disk, SyncedMark mark, FatalErrors fatalErrors) {
        this.mark = mark;
        this.logFiles = logFiles;
        this.disk = disk;
        this.fatalErrors = fatalErrors;
    }

    /** @param onShortage runs after each look that found too little room */
    void start(LmdbTables tables, Reads reads, CommitLog log, Headroom room, Runnable onShortage) {
        logFiles.leaveFree(room::missingSpareBytes);
        long run = tables.lastStartId();
        Runnable task = () -> {
            look(tables, reads, log, room, onShortage);
            mark.follow(run, log.syncedLsn());
        };
        thread = Daemons.thread("quorate-upkeep", () -> repeat(task));
        thread.start();
    }

    /** A flush has ended, so a segment may be free. */
    void segmentFreed() {
        segmentFreed = true;
        soon();
    }

    /** From any thread, cheap. */
    void soon() {
        asked = true;
        LockSupport.unpark(thread);
    }

    /** Returns when the last look has ended. */
    void close() throws InterruptedException {
        closed = true;
        LockSupport.unpark(thread);
        if (thread != null) {
            thread.join();
        }
    }

    private void repeat(Runnable task) {
        asked = false;
        if (!closed) {
            LockSupport.parkNanos(this, PERIOD_NANOS);
        }
        while (!closed) {
            asked = false;
            task.run();
            if (!asked && !closed) {
                LockSupport.parkNanos(this, PERIOD_NANOS);
            }
        }
    }

    private void look(LmdbTables tables, Reads reads, CommitLog log, Headroom room, Runnable onShortage) {
        try {
            var unused = tables.attributes();
            disk.measure();
            reads.reconsider();
            // An attempt at a new segment takes what is left of a quota for a moment, which the flusher may need.
            boolean rarely = noSegmentBecause != null && !segmentFreed;
            if (!rarely || System.nanoTime() - noSegmentSinceNanos >= SEGMENT_RETRY_NANOS) {
                segmentFreed = false;
                log.prepareSegments();
                noSegmentBecause = null;
            }
        } catch (IOException failure) {
            if (noSegmentBecause == null) {
                LOG.warn(
                        "cannot create another log segment; writes are refused while no segment is free: {}",
                        failure.toString());
            }
            noSegmentBecause = failure;
            noSegmentSinceNanos = System.nanoTime();
        } catch (RuntimeException | Error failure) {
            fatalErrors.stopProcess("upkeep of the data directory", failure);
        }
        @Nullable IOException unwritable = logFiles.blockedBecause();
        room.logBlocked(unwritable != null || log.hasSpace() ? unwritable : noSegmentBecause);
        room.look();
        if (room.shortage() != null) {
            onShortage.run();
        }
    }
}
