package dev.quorate.server.log;

import dev.quorate.core.model.Check;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.storage.StorageFailedException;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.server.log.LogAppender.Pending;
import dev.quorate.server.log.LogFiles.LogFile;
import dev.quorate.server.system.Daemons;
import dev.quorate.server.system.DamageAdvice;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The write-ahead log with group commit: a batch is durable once the group it went into is synced.
 *
 * <p>Each event loop appends through its {@link LogAppender}. One log thread takes everything that has arrived, writes it as one frame, syncs once,
 * and completes the batches with one task on each loop. There is no artificial wait: a group forms while the sync before it runs. No event loop
 * ever syncs, or a stalled disk would freeze the node. Layout on disk: {@link Frames};
 * reading it back: {@link LogRecovery}; files: {@link Segments}.
 *
 * <p>Any thread may call.
 */
public final class CommitLog {
    private static final Logger LOG = LoggerFactory.getLogger(CommitLog.class);

    /** What a group may hold at most, so that one sync stays short; a larger batch goes alone. */
    private static final long GROUP_BYTES = 4 << 20;

    /** Queue and accounting weigh a batch as its bytes plus a share of its frame. */
    static final int BATCH_SHARE_BYTES = Frames.HEADER_BYTES + Frames.ALIGNMENT;

    /**
     * Sizes of the log.
     *
     * @param segmentBytes of each file
     * @param queueBytes appended and not yet durable; also bounds a burst that finds the log busy
     */
    public record Limits(long segmentBytes, long queueBytes) {
        public Limits {
            Check.argument(
                    segmentBytes % LogFile.BLOCK_BYTES == 0 && segmentBytes <= 1 << 30,
                    "log segments of %d bytes: must be a multiple of %d and at most 1 GiB",
                    segmentBytes,
                    LogFile.BLOCK_BYTES);
            Check.argument(
                    queueBytes >= 1024 && queueBytes <= segmentBytes / 4,
                    "a log queue of %d bytes: must be at least 1 KiB and at most a quarter of a segment (%d)",
                    queueBytes,
                    segmentBytes);
        }

        /** The largest batch. Together with a full queue it leaves room in a segment. */
        public long batchBytes() {
            return segmentBytes / 16 * 9;
        }
    }

    /** Takes the batches that recovery replays, in order. */
    @FunctionalInterface
    public interface BatchSink {
        void accept(long lsn, WriteBatch batch) throws IOException;
    }

    private final LogFiles files;
    private final Limits limits;
    private final FatalErrors fatalErrors;
    private final Segments segments;
    private final Thread thread;
    private final List<LogAppender> appenders = new CopyOnWriteArrayList<>();

    /** Used by the log thread. */
    private final GroupWriter writer;

    // Guarded by this. No thread holds the lock over a write.
    private final Deque<Pending> queue = new ArrayDeque<>();
    private boolean stopping;
    private boolean halted;
    private long appendedLsn;

    private volatile boolean parked;
    private volatile long queuedBytes;
    private volatile long syncedLsn;

    private CommitLog(Recovery recovery, long run, FatalErrors fatalErrors) throws IOException {
        this.files = recovery.files;
        this.limits = recovery.limits;
        this.fatalErrors = fatalErrors;
        this.segments = recovery.segments;
        this.writer = new GroupWriter(segments, limits.segmentBytes(), run, recovery.lastLsn());
        this.appendedLsn = recovery.lastLsn();
        this.syncedLsn = recovery.lastLsn();
        this.thread = Daemons.thread("quorate-log", this::run);
    }

    /**
     * What the storage knows of the log before it is read.
     *
     * @param ranBefore a run was recorded, so that there was a segment
     * @param closedCleanly the checkpoint was stored by an orderly end, so there is nothing to replay
     * @param syncedLsn the log was synced at least up to here
     */
    public record FormerRun(long checkpoint, boolean ranBefore, boolean closedCleanly, long syncedLsn) {
        /** For a new log. */
        public static final FormerRun NONE = new FormerRun(0, false, false, 0);

        private LogRecovery recovery(LogFiles files, Consumer<CorruptStorageException> onDamage) throws IOException {
            LogRecovery recovery = new LogRecovery(files, checkpoint, syncedLsn, onDamage);
            if (!closedCleanly && ranBefore && recovery.isMissing()) {
                onDamage.accept(new CorruptStorageException("the commit log is missing: " + files.location()
                        + " is empty, and the node had no orderly stop after LSN " + checkpoint
                        + ". Next: if the log was moved or is not mounted, put it back. Otherwise "
                        + DamageAdvice.SALVAGE));
            }
            return recovery;
        }
    }

    /** Replays the batches before the first damage, and returns whether acknowledged ones are lost. Then the caller must not keep the segments. */
    public static boolean replayUpToDamage(LogFiles files, FormerRun former, BatchSink sink) throws IOException {
        List<CorruptStorageException> found = new ArrayList<>();
        var unused = former.recovery(files, found::add).replay(sink);
        return !found.isEmpty();
    }

    /** The frames behind a damaged one have LSNs that the log gives out again, so none may stay. */
    public static void deleteSegments(LogFiles files) throws IOException {
        new LogRecovery(files, 0).deleteSegments();
    }

    /**
     * Reads what an earlier run left, before the loop serves anything, and prepares a segment to go on in. The caller then persists a run number
     * above {@link Recovery#highestRun} and calls {@link Recovery#start}.
     *
     * @param segmentTaken called when a spare segment is in use, so that the caller runs {@link #prepareSegments}; must be cheap
     */
    public static Recovery recover(
            LogFiles files, Limits limits, FormerRun former, Runnable segmentTaken, BatchSink sink) throws IOException {
        LogRecovery recovery = former.recovery(files, LogRecovery::refuse);
        LogRecovery.Recovered recovered = former.closedCleanly() ? recovery.skip() : recovery.replay(sink);
        Segments segments = new Segments(files, limits.segmentBytes(), recovered, segmentTaken);
        // The writer's first. Spares can wait for another thread: an empty segment is space enough to start.
        try {
            segments.prepareOne();
        } catch (IOException full) {
            if (recovered.needed().isEmpty()) {
                throw new IOException(
                        full.getMessage()
                                + ". Next: free space there, or set storage.dir to a directory on another disk",
                        full);
            }
            LOG.warn("cannot create a log segment: {}", full.toString());
        }
        return new Recovery(files, limits, recovered, segments);
    }

    /** A log that was read and not started yet. */
    public static final class Recovery {
        private final LogFiles files;
        private final Limits limits;
        private final LogRecovery.Recovered recovered;
        private final Segments segments;

        private Recovery(LogFiles files, Limits limits, LogRecovery.Recovered recovered, Segments segments) {
            this.files = files;
            this.limits = limits;
            this.recovered = recovered;
            this.segments = segments;
        }

        public long lastLsn() {
            return recovered.lastLsn();
        }

        public long highestRun() {
            return recovered.highestRun();
        }

        /** How many segments hold batches that LMDB does not. */
        public int neededSegments() {
            return recovered.needed().size();
        }

        /** The disk has no room for another segment, and LMDB does not hold yet what is in those that are there. */
        public boolean lacksSegment() {
            return segments.spares() == 0;
        }

        /** LMDB holds everything up to here: what it does not need any more is used for the segment that was lacking. */
        public void checkpointed(long lsn) throws IOException {
            segments.release(lsn);
            if (lacksSegment()) {
                segments.prepareOne();
            }
        }

        /** Starts the log thread. Not on a loop. */
        public CommitLog start(long run, FatalErrors fatalErrors) throws IOException {
            CommitLog log = new CommitLog(this, run, fatalErrors);
            log.thread.start();
            return log;
        }
    }

    /** The way into the log for one event loop. */
    public LogAppender appender(EventLoop loop, Metrics metrics) {
        LogAppender appender = new LogAppender(this, loop, metrics);
        appenders.add(appender);
        return appender;
    }

    /** Gives the batch its LSN. */
    synchronized void enqueue(Pending pending) {
        pending.lsn = ++appendedLsn;
        queuedBytes += pending.bytes;
        queue.add(pending);
    }

    /** An appender has completed batches of so many bytes. */
    synchronized void completed(long bytes) {
        queuedBytes -= bytes;
    }

    /** Runs a short task with the last LSN. Every loop that appends a later batch sees what the task did. */
    public synchronized void cut(LongConsumer task) {
        task.accept(appendedLsn);
    }

    /**
     * Whether the disk blocks for one more batch, and for all that is queued, are there already. Once applied, a batch must be written; so the
     * space is claimed before.
     */
    public boolean hasSpace() {
        // A spare alone holds a full queue and the largest batch, even if the rest of the segment in use is wasted.
        return segments.spares() > 0
                || writer.remainingBytes() >= limits.queueBytes() + limits.batchBytes() + BATCH_SHARE_BYTES;
    }

    /** Whether a batch of this size can be appended at all. */
    public void checkSize(WriteBatch batch) {
        long bytes = Frames.encodedBytes(batch);
        if (bytes > limits.batchBytes()) {
            throw new IllegalArgumentException("a batch of " + bytes + " bytes exceeds the limit of the commit log, "
                    + limits.batchBytes() + " bytes");
        }
    }

    /** 0 to 100, and more if batches were appended in spite of a refusal. */
    public int queuePercent() {
        return (int) (queuedBytes * 100 / limits.queueBytes());
    }

    public synchronized long appendedLsn() {
        return appendedLsn;
    }

    public int segments() {
        return segments.count();
    }

    public long syncedLsn() {
        return syncedLsn;
    }

    /** Not on a loop: LMDB holds everything up to here, so older segments can be used again. */
    public void checkpointed(long lsn) {
        segments.release(lsn);
    }

    /** Not on a loop: makes spare segments. Throws when the disk has no room; call it again later. */
    public void prepareSegments() throws IOException {
        segments.prepare();
    }

    /** Not on a loop. Writes and syncs what was appended, then ends the log thread; returns false if that takes too long. */
    public boolean close(long timeoutMillis) throws IOException, InterruptedException {
        synchronized (this) {
            stopping = true;
        }
        LockSupport.unpark(thread);
        thread.join(timeoutMillis);
        if (thread.isAlive()) {
            return false;
        }
        writer.close();
        segments.closeSpares();
        return true;
    }

    /** Not on a loop. Ends at once, as a crash would: what is queued is neither written nor completed. */
    public void halt() throws IOException, InterruptedException {
        synchronized (this) {
            halted = true;
        }
        LockSupport.unpark(thread);
        thread.join();
        writer.close();
        segments.closeSpares();
    }

    boolean sleeps() {
        return parked;
    }

    void wake() {
        if (parked) {
            parked = false;
            LockSupport.unpark(thread);
        }
    }

    private void run() {
        for (List<Pending> group = awaitGroup(); !group.isEmpty(); group = awaitGroup()) {
            write(group);
        }
    }

    /** Empty when the log has ended. */
    private List<Pending> awaitGroup() {
        while (true) {
            synchronized (this) {
                if (halted || stopping && queue.isEmpty()) {
                    return List.of();
                }
                if (!queue.isEmpty()) {
                    return takeGroup();
                }
                parked = true;
            }
            LockSupport.park(this);
            parked = false;
        }
    }

    /** Call with the lock. */
    private List<Pending> takeGroup() {
        List<Pending> group = new ArrayList<>(queue.size());
        long bytes = 0;
        while (!queue.isEmpty() && (group.isEmpty() || bytes + queue.getFirst().bytes <= GROUP_BYTES)) {
            bytes += queue.getFirst().bytes;
            group.add(queue.removeFirst());
        }
        return group;
    }

    private void write(List<Pending> group) {
        try {
            writer.begin();
            List<LogAppender> waiting = new ArrayList<>();
            for (Pending pending : group) {
                writer.add(pending.batch, pending.bytes - BATCH_SHARE_BYTES);
                if (!waiting.contains(pending.appender)) {
                    waiting.add(pending.appender);
                }
            }
            long startNanos = System.nanoTime();
            writer.write();
            long synced = writer.force();
            long nanos = System.nanoTime() - startNanos;
            syncedLsn = synced;
            LogAppender.SyncedGroup done = new LogAppender.SyncedGroup(synced, group.size(), nanos, waiting.get(0));
            waiting.forEach(appender -> appender.synced(done));
        } catch (IOException | RuntimeException | Error cause) {
            fail(cause);
        }
    }

    private void fail(Throwable cause) {
        synchronized (this) {
            halted = true;
        }
        StorageFailedException failed = new StorageFailedException(
                "the commit log in " + files.location() + " failed after LSN " + syncedLsn
                        + "; what was appended later may or may not be on the disk",
                cause);
        try {
            appenders.forEach(appender -> appender.failed(failed));
        } finally {
            fatalErrors.stopProcess("write to the commit log", failed);
        }
    }
}
