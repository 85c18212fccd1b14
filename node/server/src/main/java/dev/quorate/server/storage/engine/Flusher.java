package dev.quorate.server.storage.engine;

import dev.quorate.core.storage.Storage.KeyRange;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch.TableMutation;
import dev.quorate.server.storage.DiskSpace;
import dev.quorate.server.storage.lmdb.LmdbTables;
import dev.quorate.server.storage.memtable.MemoryTable;
import dev.quorate.server.storage.runs.MergePolicy;
import dev.quorate.server.storage.runs.Pace;
import dev.quorate.server.storage.space.Headroom;
import dev.quorate.server.storage.space.SpaceKeeper;
import dev.quorate.server.system.Daemons;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.LmdbException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes frozen memory tables to LMDB, oldest first, on its own thread. The records become a run ({@link RunFlush}).
 * Tables arrive only after the log has synced their last batch; LMDB would otherwise hold what a crash takes from the log.
 *
 * <p>Between two transactions it pauses as long as the last one took, so that the log gets at least half of the disk's time, because clients wait for its
 * syncs. It does not pause while another table waits.
 *
 * <p>A full disk or map is not an error: nothing of the transaction was applied, and the log still has everything. The flusher goes on in smaller
 * transactions, each of which can use the pages that those before it gave back, then with the space that was set aside for this, and then waits
 * for room. Any other error ends the process.
 *
 * <p>With nothing to flush it sets that space aside.
 */
final class Flusher {
    private static final Logger LOG = LoggerFactory.getLogger(Flusher.class);

    /** One transaction: bytes keep it short, entries bound the pages it can touch. */
    private static final long TRANSACTION_BYTES = 4 << 20;

    private static final int TRANSACTION_ENTRIES = SpaceKeeper.TRANSACTION_ENTRIES;

    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long RETRY_MILLIS = 500;
    private static final long STALL_MILLIS = 10;

    /** Entries of the smallest transaction: its pages fit in those that an earlier one has just released. */
    private static final int SMALLEST_TRANSACTION = 32;

    private static final long MOST_SET_ASIDE_BYTES = 8L << 20;

    /** Space that is set aside or released in one step: LMDB can list that many pages in one. */
    private static final long SET_ASIDE_STEP_BYTES = 1L << 20;

    private static final long IDLE_MILLIS = 1000;
    private static final int FULL_RETRY_ROUNDS = 10;

    /** What the thread is asked to store. */
    private sealed interface Task {
        record Flush(List<MemoryTable> tables, long checkpoint) implements Task {}

        record MarkSeveralLoops(CompletableFuture<Void> done) implements Task {}

        record ForgetLostTables() implements Task {}

        record BetweenFlushes(Runnable work) implements Task {}

        record CloseCleanly(long lastLsn) implements Task {}
    }

    /** Events of the flusher, on its own thread. */
    interface Events {
        /** LMDB has the checkpoint at that LSN. */
        void flushed(long lsn);

        /** The flusher has nothing to flush, or waits for room. Repeats at least once a second. */
        default void waiting() {}

        /** May delay the next attempt after a lack of room. */
        default void beforeRetry() throws InterruptedException {}

        void failed(Throwable cause);
    }

    private final LmdbTables tables;
    private final DiskSpace disk;
    private final Headroom room;
    private final long setAsideBytes;
    private final Events events;
    private final BlockingQueue<Task> queue = new LinkedBlockingQueue<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final Thread thread;
    private volatile boolean halted;
    // Of the flusher's thread.
    private int roundsWithoutSpace;
    private boolean waiting;

    Flusher(LmdbTables tables, DiskSpace disk, Events events) {
        this.tables = tables;
        this.disk = disk;
        this.room = new Headroom(disk, tables);
        this.setAsideBytes = Math.min(MOST_SET_ASIDE_BYTES, Math.min(disk.totalBytes() / 64, tables.mapBytes() / 16));
        this.events = events;
        this.thread = Daemons.thread("quorate-flush", this::run);
    }

    /** Call before {@link #start}: the next start of the node needs that space, and the disk may fill before the thread is idle. */
    void setFirstSpaceAside() throws IOException {
        if (tables.sizes().setAsideBytes() == 0) {
            var unused = attempt(() -> tables.setAside(Math.min(setAsideBytes, SET_ASIDE_STEP_BYTES)));
        }
    }

    void start() {
        thread.start();
    }

    /** The tables of all loops. At most three checkpoints are ever in the queue, since no more can be frozen. */
    void flush(List<MemoryTable> frozen, long checkpoint) {
        queue.add(new Task.Flush(frozen, checkpoint));
    }

    /** See {@link LmdbTables#markSeveralLoops}. The stage completes on the flusher's thread. */
    CompletionStage<Void> markSeveralLoops() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        if (tables.hasSeveralLoops()) {
            done.complete(null);
        } else {
            queue.add(new Task.MarkSeveralLoops(done));
        }
        return done;
    }

    /** See {@link LmdbTables#forgetLostTables}. */
    void forgetLostTables() {
        queue.add(new Task.ForgetLostTables());
    }

    /** Runs the work on the flusher's thread, after the flushes that wait now. */
    void betweenFlushes(Runnable work) {
        queue.add(new Task.BetweenFlushes(work));
    }

    /** After every table: stores that the checkpoint covers all that was ever appended. The stage completes on the flusher's thread. */
    CompletionStage<Void> closeCleanly(long lastLsn) {
        queue.add(new Task.CloseCleanly(lastLsn));
        return closed;
    }

    Headroom room() {
        return room;
    }

    /** Ends after the transaction under way. */
    void halt() throws InterruptedException {
        halted = true;
        thread.interrupt();
        thread.join();
    }

    private void run() {
        try {
            long waitMillis = IDLE_MILLIS;
            while (!halted) {
                Task task = queue.poll(waitMillis, TimeUnit.MILLISECONDS);
                waitMillis = IDLE_MILLIS;
                if (task instanceof Task.Flush flush) {
                    flushNow(flush.tables(), flush.checkpoint());
                } else if (task instanceof Task.MarkSeveralLoops mark) {
                    untilThereIsRoom(tables::markSeveralLoops);
                    mark.done().complete(null);
                } else if (task instanceof Task.ForgetLostTables) {
                    untilThereIsRoom(tables::forgetLostTables);
                } else if (task instanceof Task.BetweenFlushes between) {
                    between.work().run();
                } else if (task instanceof Task.CloseCleanly last) {
                    untilThereIsRoom(() -> tables.commitClosedCleanly(last.lastLsn()));
                    closed.complete(null);
                    return;
                } else {
                    events.waiting();

                    waitMillis = lookAfterSpace();
                }
            }
        } catch (InterruptedException | ClosedByInterruptException stopped) {
            closed.completeExceptionally(stopped);
        } catch (IOException | RuntimeException | Error cause) {
            closed.completeExceptionally(cause);
            events.failed(cause);
        }
    }

    private void flushNow(List<MemoryTable> frozen, long checkpoint) throws IOException, InterruptedException {
        awaitRoomInRoot();
        flushToRun(frozen, checkpoint, new PauseUnlessAwaited());
        events.flushed(checkpoint);
    }

    private void flushToRun(List<MemoryTable> frozen, long checkpoint, Pace pace)
            throws IOException, InterruptedException {
        writeOrder(frozen, pace);
        untilThereIsRoom(() -> new RunFlush(frozen, checkpoint).writeTo(tables, pace));
        waiting = false;
        if (isAllSetAside()) {
            room.refused(null);
        }
    }

    /**
     * Each entry of {@link Table#ORDER} may change another page, and LMDB keeps a copy of every changed page in memory and on the disk until it commits. So
     * these entries go ahead of the checkpoint, in small transactions. After a crash, the replay of the log writes them again (rules.md R2).
     */
    private void writeOrder(List<MemoryTable> frozen, Pace pace) throws IOException, InterruptedException {
        Iterator<TableMutation> changes = Collections.emptyIterator();
        Iterator<MemoryTable> loops = frozen.iterator();
        while (true) {
            List<TableMutation> transaction = new ArrayList<>();
            long bytes = 0;
            while (bytes < TRANSACTION_BYTES
                    && transaction.size() < TRANSACTION_ENTRIES
                    && (changes.hasNext() || loops.hasNext())) {
                if (changes.hasNext()) {
                    TableMutation change = changes.next();
                    transaction.add(change);
                    bytes += MemoryTable.payloadBytes(change);
                } else {
                    changes = loops.next().range(Table.ORDER, KeyRange.ALL);
                }
            }
            if (transaction.isEmpty()) {
                return;
            }
            if (halted) {
                throw new InterruptedException("halted");
            }
            write(transaction);
            tables.runs().disk().reached("wrote a part of the table order");
            pace.step();
        }
    }

    /** Meanwhile the memory tables fill up, and then the node refuses writes as overloaded. */
    private void awaitRoomInRoot() throws InterruptedException {
        if (isRootFull()) {
            tables.runs().counts().flushStalls.increment();
        }
        while (isRootFull()) {
            events.waiting();
            TimeUnit.MILLISECONDS.sleep(STALL_MILLIS);
        }
    }

    private boolean isRootFull() {
        return tables.runs().root().runs().size() >= MergePolicy.MOST_RUNS;
    }

    private final class PauseUnlessAwaited implements Pace {
        private long sinceNanos = System.nanoTime();

        @Override
        public void step() {
            if (queue.isEmpty()) {
                LockSupport.parkNanos(Math.min(System.nanoTime() - sinceNanos, LONGEST_PAUSE_NANOS));
            }
            sinceNanos = System.nanoTime();
        }
    }

    /**
     * Writes a table before the thread runs, and does not wait for room.
     *
     * @throws IOException if there is none
     */
    void flushBeforeStart(MemoryTable table) throws IOException {
        try {
            flushToRun(List.of(table), table.lastLsn(), Pace.FULL_SPEED);
        } catch (InterruptedException stopped) {
            throw interrupted();
        }
    }

    /** As {@link #flushBeforeStart}. */
    void recordStart(long startId) throws IOException {
        try {
            untilThereIsRoom(() -> tables.recordStart(startId));
        } catch (InterruptedException stopped) {
            throw interrupted();
        }
    }

    private static IOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("interrupted while LMDB was written");
    }

    private interface Transaction {
        void run() throws IOException;
    }

    /** In as many transactions as there is room for. */
    private void write(List<TableMutation> changes) throws IOException, InterruptedException {
        int most = changes.size();
        for (int from = 0; from < changes.size(); ) {
            List<TableMutation> part = changes.subList(from, Math.min(changes.size(), from + most));
            @Nullable Exception full = tryOnce(() -> tables.commit(part));
            if (full == null) {
                from += part.size();
            } else if (most > SMALLEST_TRANSACTION) {
                most = Math.max(SMALLEST_TRANSACTION, most / 8);
            } else {
                makeRoom(full);
            }
        }
        waiting = false;
        if (most >= changes.size() && isAllSetAside()) {
            room.refused(null);
        }
    }

    private void untilThereIsRoom(Transaction transaction) throws IOException, InterruptedException {
        @Nullable Exception full = tryOnce(transaction);
        while (full != null) {
            makeRoom(full);
            full = tryOnce(transaction);
        }
    }

    /** Null when it was done, else why there is no room for it; then puts are refused until there is. */
    private @Nullable Exception tryOnce(Transaction transaction) throws IOException {
        @Nullable Exception full = attempt(transaction);
        if (full != null) {
            room.refused(full);
        }
        return full;
    }

    private @Nullable Exception attempt(Transaction transaction) throws IOException {
        try {
            transaction.run();
            return null;
        } catch (LmdbException | IOException failure) {
            @Nullable Exception full = tables.lackOfRoom(failure);
            if (full == null) {
                throw failure;
            }
            return full;
        }
    }

    /** Uses the spare file, and then what was set aside; when that is gone, waits, or fails before the start. */
    private void makeRoom(Exception full) throws IOException, InterruptedException {
        if (room.releaseSpare(full)) {
            return;
        }
        boolean first = isAllSetAside();
        if (tables.sizes().setAsideBytes() > 0 && tryOnce(() -> tables.giveBack(SET_ASIDE_STEP_BYTES)) == null) {
            if (first) {
                LOG.warn("{} is full: LMDB now uses the space that was set aside for this case", disk.directory());
            }
            return;
        }

        if (Thread.currentThread() != thread) {
            throw new IOException(
                    "LMDB has no room (" + full.getMessage() + "). Next: free space on " + disk.directory()
                            + ", or enlarge storage.map",
                    full);
        }
        if (halted) {
            // The caller must not count the transaction as done.
            throw new InterruptedException("halted");
        }
        if (!waiting) {
            LOG.warn(
                    "cannot write to LMDB, because the disk or storage.map is full; the node tries again every {} ms: {}",
                    RETRY_MILLIS,
                    full.getMessage());
        }
        waiting = true;
        events.waiting();
        TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        events.beforeRetry();
    }

    private boolean isAllSetAside() {
        return tables.sizes().setAsideBytes() >= setAsideBytes;
    }

    /** Returns after how many milliseconds to call it again. */
    private long lookAfterSpace() throws IOException {
        long startNanos = System.nanoTime();
        if (isAllSetAside()) {
            room.refused(null);
        } else if (roundsWithoutSpace++ % FULL_RETRY_ROUNDS == 0) {
            // An attempt writes until the disk is full, so not every time.
            long missing = setAsideBytes - tables.sizes().setAsideBytes();
            @Nullable Exception full = attempt(() -> tables.setAside(Math.min(missing, SET_ASIDE_STEP_BYTES)));
            if (full == null) {
                roundsWithoutSpace = 0;
                return pauseMillis(startNanos);
            }
            room.refused(full);
        }
        return IDLE_MILLIS;
    }

    /** As long as the work took, so that the log has half of the disk. */
    private static long pauseMillis(long sinceNanos) {
        return TimeUnit.NANOSECONDS.toMillis(Math.min(System.nanoTime() - sinceNanos, LONGEST_PAUSE_NANOS));
    }
}
