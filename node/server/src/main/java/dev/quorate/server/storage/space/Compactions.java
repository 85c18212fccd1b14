package dev.quorate.server.storage.space;

import dev.quorate.core.model.KeyHash;
import dev.quorate.server.storage.StorageStats.CompactionProgress;
import dev.quorate.server.storage.runs.Merge;
import dev.quorate.server.storage.runs.RangeId;
import dev.quorate.server.storage.runs.RunRange;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a {@link CompactionPass} begins: for an operator, for a shortage of space, after sweeps and purges, and for garbage on an idle node.
 * It reads no clock and no file. Any thread may call.
 */
final class Compactions {
    private static final long NONE = -1;
    private static final long LEAST_REST_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A pass that may gain little waits so many times as long as the last one took. */
    private static final int REST_FACTOR = 8;

    /** The purges of a join end one slot at a time. They share a pass unless they pause this long, or go on for the longer time. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long GATHER_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final double GARBAGE_WHEN_IDLE = 1.0 / 8;
    private static final double GARBAGE_WHEN_SHORT = 1.0 / 64;

    /** @param garbage the share of the runs that a pass would free */
    record StoreCondition(long nanos, long flushedLsn, boolean isShort, boolean isIdle, double garbage) {}

    private final Supplier<RunRange> root;

    // Guarded by this.
    private final Removals removals = new Removals();
    private @Nullable CompactionPass pass;
    private boolean passIsRequested;
    private long requestedLsn = NONE;
    private long removedLsn = NONE;
    private long firstRemovalNanos;
    private long lastRemovalNanos;
    private long beganNanos;
    private long endedNanos;
    private String skippedBecause = "";

    Compactions(Supplier<RunRange> root, long nanos) {
        this.root = root;
        this.beganNanos = nanos - LEAST_REST_NANOS;
        this.endedNanos = beganNanos;
    }

    /** Asks for a pass over all that was written up to that LSN. */
    synchronized void request(long lsn) {
        requestedLsn = Math.max(requestedLsn, lsn);
    }

    synchronized void removed(KeyHash first, KeyHash last, long bytes, long lsn, long nanos) {
        removals.add(first, last, bytes);
        firstRemovalNanos = removedLsn == NONE ? nanos : firstRemovalNanos;
        lastRemovalNanos = nanos;
        // A steady flow of removals must not keep moving the flush that the pass waits for.
        removedLsn = nanos - firstRemovalNanos < GATHER_NANOS ? lsn : removedLsn;
    }

    /** The next pass waits until the memory tables are flushed up to this LSN. */
    synchronized long awaitedLsn(long nanos) {
        return Math.max(requestedLsn, removalsAreDue(nanos) ? removedLsn : NONE);
    }

    private boolean removalsAreDue(long nanos) {
        return removedLsn != NONE
                && (nanos - lastRemovalNanos >= QUIET_NANOS || nanos - firstRemovalNanos >= GATHER_NANOS);
    }

    synchronized void beginIfDue(StoreCondition now) {
        long restNanos = now.nanos() - endedNanos;
        boolean rested = restNanos >= LEAST_REST_NANOS;
        if (requestedLsn != NONE && now.flushedLsn() >= requestedLsn && (rested || skippedBecause.isEmpty())) {
            begin(id -> true, now);
            passIsRequested = true;
            requestedLsn = NONE;
        } else if (pass == null && rested) {
            if (isAllWorthIt(now, restNanos >= REST_FACTOR * (endedNanos - beganNanos))) {
                begin(id -> true, now);
            } else if (removalsAreDue(now.nanos()) && now.flushedLsn() >= removedLsn) {
                removedLsn = NONE;
                Predicate<RangeId> affected = removals.take(root.get());
                if (affected != null) {
                    begin(affected, now);
                }
            }
        }
    }

    /** A sample can miss a few large deleted values, so a shortage does not rely on it. */
    private boolean isAllWorthIt(StoreCondition now, boolean longRested) {
        boolean wanted = now.isShort()
                ? longRested || now.garbage() >= GARBAGE_WHEN_SHORT
                : now.isIdle() && now.garbage() >= GARBAGE_WHEN_IDLE;
        return wanted && new CompactionPass(id -> true).current(root.get()) != null;
    }

    private void begin(Predicate<RangeId> affected, StoreCondition now) {
        pass = new CompactionPass(affected);
        beganNanos = now.nanos();
    }

    /** Whether a pass has nothing left to merge. It counts as under way until {@link #end}. */
    synchronized boolean isAtEnd() {
        return pass != null && current() == null;
    }

    /** The value files come after the ranges. Returns true once for each pass. */
    synchronized boolean turnToValues() {
        return pass != null && pass.turnToValues(root.get());
    }

    /** Notes the progress, and returns whether the value files are done. */
    synchronized boolean valuesLeft(long bytes) {
        Objects.requireNonNull(pass).valuesLeft(bytes);
        return bytes == 0;
    }

    /** An operator's pass that left a range out is repeated. */
    synchronized void end(long nanos) {
        skippedBecause = passIsRequested ? Objects.requireNonNull(pass).skippedBecause() : "";
        if (!skippedBecause.isEmpty()) {
            request(0);
        }
        pass = null;
        passIsRequested = false;
        endedNanos = nanos;
    }

    /** The range to merge now. */
    synchronized @Nullable RangeId current() {
        return pass == null ? null : pass.current(root.get());
    }

    synchronized void merged(Merge merge) {
        if (pass != null) {
            pass.merged(merge);
        }
    }

    synchronized void skip(RunRange range, String because) {
        if (pass != null) {
            pass.skip(range, because);
        }
    }

    /** Null if no pass is under way or requested. */
    synchronized @Nullable CompactionProgress progress() {
        if (requestedLsn != NONE) {
            return new CompactionProgress(0, root.get().fileBytes(), skippedBecause);
        }
        return pass == null
                ? null
                : new CompactionProgress(
                        pass.doneBytes(), pass.doneBytes() + pass.leftBytes(root.get()), pass.skippedBecause());
    }
}
