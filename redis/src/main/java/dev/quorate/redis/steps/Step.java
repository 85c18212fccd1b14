package dev.quorate.redis.steps;

import dev.quorate.redis.commands.KeyState;
import dev.quorate.redis.commands.Refusal;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reads a key, applies some units to it, and writes the result on the condition that the key is unchanged. Even a plain SET goes this way: a blind put
 * whose outcome is unknown could land after a later DEL, and undo a logout. Confined to the loop.
 */
final class Step {
    /** A write that has less than this part of the deadline is not sent, because it would probably end with an unknown outcome. */
    private static final int LEAST_SHARE_OF_WRITE = 8;

    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long LONGEST_OUTAGE_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Steps steps;
    private final Loop loop;
    private final KeyQueue queue;
    private final Deadline deadline;
    private List<Unit> units;

    /** The nodes name their limit when they refuse a value. It is not kept beyond the step, since an operator may raise it. */
    private int recordLimitBytes = KeyState.LARGEST_RECORD_BYTES;

    private int heldValueBytes;
    private int conflicts;
    private long attemptStartNanos;

    Step(Steps steps, Loop loop, KeyQueue queue, List<Unit> units) {
        this.steps = steps;
        this.loop = loop;
        this.queue = queue;
        this.units = units;
        this.deadline = new Deadline(loop, steps.deadlineNanos());
    }

    void attempt() {
        releaseValue();
        units = units.stream().filter(Steps::isWanted).toList();
        if (units.isEmpty()) {
            steps.ended(queue, 0);
            return;
        }
        attemptStartNanos = loop.nanos();
        loop.when(steps.store().read(queue.key(), timeLeft()), this::apply, this::readFailed);
    }

    /** The SDK gives up after a few quick attempts. Django takes a failed read for a logout, so a short outage is better waited out. */
    private void readFailed(Refusal refusal) {
        long longestNanos = Math.min(LONGEST_OUTAGE_PAUSE_NANOS, steps.deadlineNanos() / LEAST_SHARE_OF_WRITE);
        long pauseNanos = steps.random().nextLong(longestNanos / 2, longestNanos + 1);
        if (refusal.kind() != Refusal.Kind.UNAVAILABLE || isLate(pauseNanos)) {
            refuseAll(refusal);
        } else {
            steps.readIsRepeated();
            loop.after(pauseNanos, this::attempt);
        }
    }

    private void apply(Store.Snapshot snapshot) {
        steps.readIsAnswered();
        if (!steps.values().hold(snapshot.storedBytes())) {
            queue.putBack(units);
            steps.ended(queue, randomPause());
            return;
        }
        heldValueBytes = snapshot.storedBytes();
        // A unit that has arrived since the read began must wait: the read may miss a write that was acknowledged
        // before that unit was sent.
        List<Unit> present = units;
        int limit = recordLimitBytes;
        long leastNanos = steps.deadlineNanos() / LEAST_SHARE_OF_WRITE;
        compute(
                () -> new Batch(snapshot.state(limit), present, deadline, leastNanos),
                batch -> write(snapshot, batch),
                this::refuseAll);
    }

    private void write(Store.Snapshot snapshot, Batch batch) {
        int applied = batch.outcomes().size();
        queue.putBack(units.subList(applied, units.size()));
        units = units.subList(0, applied);
        if (!batch.needsWrite()) {
            end(batch.outcomes());
        } else if (isLate(0)) {
            writeFailed(batch, outOfTime());
        } else {
            loop.when(
                    snapshot.replace(batch.stored(), batch.expiryMillis(), timeLeft()),
                    written -> answered(batch, written),
                    // The write may have been applied, so a second attempt could count an INCR twice.
                    refusal -> writeFailed(batch, refusal));
        }
    }

    private void answered(Batch batch, Store.Written written) {
        if (written == Store.Decided.STORED) {
            end(batch.outcomes());
            return;
        }
        if (written instanceof Store.TooLarge refused) {
            // With the limit, only the units that exceed it are refused.
            recordLimitBytes = refused.recordLimitBytes();
        } else {
            conflicts++;
            steps.conflicted();
        }
        // The pause shrinks, so that a step that has lost often gets ahead of its rivals.
        long pauseNanos = conflicts == 0 ? 0 : randomPause() / conflicts;
        if (isLate(pauseNanos)) {
            writeFailed(batch, outOfTime());
        } else {
            loop.after(pauseNanos, this::attempt);
        }
    }

    private void writeFailed(Batch batch, Refusal refusal) {
        compute(() -> batch.outcomesAfter(refusal), this::end, defect -> refuseAll(refusal));
    }

    private void refuseAll(Refusal refusal) {
        end(Collections.nCopies(units.size(), Outcome.of(refusal)));
    }

    private void end(List<Outcome> outcomes) {
        releaseValue();
        for (int i = 0; i < units.size(); i++) {
            units.get(i).caller().ended(outcomes.get(i));
        }
        // A winner that began its next step at once would always be ahead of the other gateways.
        steps.ended(queue, conflicts == 0 ? 0 : randomPause());
    }

    private void releaseValue() {
        steps.values().release(heldValueBytes);
        heldValueBytes = 0;
    }

    private <T> void compute(Supplier<T> work, Consumer<T> then, Consumer<Refusal> failed) {
        if (units.stream().anyMatch(Unit::hasScript)) {
            loop.when(CompletableFuture.supplyAsync(work, steps.workers()), then, failed);
        } else {
            then.accept(work.get());
        }
    }

    /** Up to the duration of the last attempt, which is about as long as a rival needs. */
    private long randomPause() {
        return steps.random().nextLong(1 + Math.min(LONGEST_PAUSE_NANOS, loop.nanos() - attemptStartNanos));
    }

    private boolean isLate(long afterNanos) {
        return deadline.leftNanos() - afterNanos < steps.deadlineNanos() / LEAST_SHARE_OF_WRITE;
    }

    private Duration timeLeft() {
        return Duration.ofMillis(Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadline.leftNanos())));
    }

    private Refusal outOfTime() {
        return new Refusal(
                Refusal.Kind.UNAVAILABLE,
                conflicts == 0 ? "no time left for the write" : "conflicts on a busy key",
                "the key could not be written within " + TimeUnit.NANOSECONDS.toMillis(steps.deadlineNanos())
                        + " ms, in which other writes came first " + conflicts + " times; nothing was written");
    }
}
