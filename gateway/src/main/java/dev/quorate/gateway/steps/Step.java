package dev.quorate.gateway.steps;

import dev.quorate.gateway.refusals.Limits;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.refusals.Refusals;
import dev.quorate.gateway.store.Key;
import dev.quorate.gateway.store.Store;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads some keys, applies units to them, and writes the result on the condition that no key has changed: by compare-and-set for one key, and by a transaction
 * for several. Even a plain write of one key goes this way: a blind put whose outcome is unknown could land after a later delete, and undo a logout. Confined to
 * the loop.
 */
final class Step<S extends State<S>> implements Reading.Listener {
    /** A write that has less than this part of the deadline is not sent, because it would probably end with an unknown outcome. */
    private static final int MIN_SHARE_OF_WRITE = 8;

    private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long MAX_OUTAGE_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Steps<S> steps;
    private final Loop loop;
    private final Turn<S> turn;
    private final Deadline deadline;
    private List<Submission<S, ?>> units;

    /** The nodes name their limit when they refuse a value. It is not kept beyond the step, since an operator may raise it. */
    private int recordLimitBytes = Limits.MAX_RECORD_BYTES;

    /** Plain reads are cheaper, and a commit shows that they were of one moment. But nothing bounds the answers to many of them together. */
    private boolean readsAtomically;

    private @Nullable Reading reading;
    private int conflicts;
    private long attemptStartNanos;

    Step(Steps<S> steps, Turn<S> turn, List<Submission<S, ?>> units) {
        this.steps = steps;
        this.loop = steps.loop();
        this.turn = turn;
        this.units = units;
        this.deadline = new Deadline(loop, steps.deadlineNanosFor(turn.keys()));
        this.readsAtomically = turn.queues().isEmpty() || turn.keys() > Turn.MAX_SHARED_KEYS;
    }

    void attempt() {
        releaseValues();
        units = units.stream().filter(Steps::isWanted).toList();
        if (units.isEmpty()) {
            steps.ended(turn, 0);
            return;
        }
        attemptStartNanos = loop.nanos();
        Set<Key> keys = new LinkedHashSet<>();
        for (Submission<S, ?> each : units) {
            for (Key key : each.unit.keys()) {
                if (each.unit.keys().size() == 1 || each.unit.reads(key)) {
                    keys.add(key);
                }
            }
        }
        reading = new Reading(steps, List.copyOf(keys), readsAtomically, this);
        reading.start(deadline.timeout());
    }

    /** The SDK gives up after a few quick attempts. Django takes a failed read for a logout, so a short outage is better waited out. */
    @Override
    public void readFailed(Refusal refusal) {
        long longestNanos = Math.min(MAX_OUTAGE_PAUSE_NANOS, leastNanos());
        long pauseNanos = steps.random().nextLong(longestNanos / 2, longestNanos + 1);
        if (mayPassApart(refusal)) {
            separate();
        } else if (refusal.kind() != Refusal.Kind.UNAVAILABLE || isLate(pauseNanos)) {
            refuseAll(refusal);
        } else {
            steps.counts().repeatedReads++;
            loop.after(pauseNanos, this::attempt);
        }
    }

    @Override
    public void foundNoRoom() {
        turn.putBack(units);
        steps.ended(turn, randomPause());
    }

    @Override
    public void allRead(Reading read) {
        Snapshot<S> snapshot = new Snapshot<>(read.reads(), read.nowMillis(), steps.states(), recordLimitBytes);
        // A unit that has arrived since the read began must wait: the read may miss a write that was acknowledged
        // before that unit was sent.
        List<Submission<S, ?>> present = units;
        compute(() -> new Batch<>(snapshot, present, deadline, leastNanos()), this::applied, this::refuseAll);
    }

    private void applied(Batch<S> batch) {
        int applied = batch.results().size();
        turn.putBack(units.subList(applied, units.size()));
        units = units.subList(0, applied);
        if (batch.needsWrite()) {
            write(batch);
        } else if (isOfOneMoment()) {
            end(batch.results());
        } else {
            // No commit will show that the keys ever held these values together.
            readsAtomically = true;
            attempt();
        }
    }

    private void write(Batch<S> batch) {
        Refusal excess = batch.excess();
        if (excess != null) {
            writeFailed(batch, excess);
        } else if (isLate(0)) {
            writeFailed(batch, outOfTime());
        } else {
            steps.counts().transactions += batch.needsTransaction() ? 1 : 0;
            loop.when(
                    batch.write(steps.store()),
                    written -> answered(batch, written),
                    // The write may have been applied, so a second attempt could count an increment twice.
                    refusal -> writeFailed(batch, refusal));
        }
    }

    private void answered(Batch<S> batch, Store.Written written) {
        if (written == Store.Decided.STORED) {
            end(batch.results());
            return;
        }
        if (written instanceof Store.TooLarge refused) {
            // With the limit, only the units that exceed it are refused.
            recordLimitBytes = refused.recordLimitBytes();
        } else {
            conflicts++;
            steps.counts().conflicts++;
        }
        // The pause shrinks, so that a step that has lost often gets ahead of its rivals.
        long pauseNanos = conflicts == 0 ? 0 : randomPause() / conflicts;
        if (isLate(pauseNanos)) {
            writeFailed(batch, outOfTime());
        } else {
            loop.after(pauseNanos, this::attempt);
        }
    }

    private void writeFailed(Batch<S> batch, Refusal refusal) {
        if (mayPassApart(refusal)) {
            separate();
        } else {
            boolean isOfOneMoment = isOfOneMoment();
            compute(() -> batch.resultsAfter(refusal, isOfOneMoment), this::end, defect -> refuseAll(refusal));
        }
    }

    /** Whether nothing was written, and the cause may lie with another unit's keys: their size, their bucket or their owners. */
    private boolean mayPassApart(Refusal refusal) {
        return units.size() > 1
                && turn.keys() > 1
                && switch (refusal.kind()) {
                    case OUTCOME_UNKNOWN -> false;
                    case NO_TRANSACTION -> true;
                    case UNAVAILABLE -> refusal.isFromCluster() && !isLate(0);
                    default -> refusal.isFromCluster();
                };
    }

    private void separate() {
        releaseValues();
        steps.counts().separations++;
        units.forEach(unit -> unit.staysApart = true);
        turn.putBack(units);
        steps.ended(turn, 0);
    }

    private void refuseAll(Refusal refusal) {
        end(units.stream()
                .<Submission.Result<?>>map(unit -> unit.refused(refusal))
                .toList());
    }

    private void end(List<Submission.Result<?>> results) {
        releaseValues();
        results.forEach(Submission.Result::deliver);
        // A winner that began its next step at once would always be ahead of the other gateways.
        steps.ended(turn, conflicts == 0 ? 0 : randomPause());
    }

    private boolean isOfOneMoment() {
        return Objects.requireNonNull(reading).isOfOneMoment();
    }

    private void releaseValues() {
        if (reading != null) {
            reading.release();
        }
    }

    private <T> void compute(Supplier<T> work, Consumer<T> then, Consumer<Refusal> failed) {
        if (units.stream().anyMatch(each -> each.unit.needsWorker())) {
            loop.when(CompletableFuture.supplyAsync(work, steps.workers()), then, failed);
            return;
        }
        T result;
        try {
            result = work.get();
        } catch (RuntimeException defect) {
            // Otherwise the step would keep its keys for ever.
            failed.accept(Refusals.of(defect));
            return;
        }
        then.accept(result);
    }

    /** Up to the duration of the last attempt, which is about as long as a rival needs. */
    private long randomPause() {
        return steps.random().nextLong(1 + Math.min(MAX_PAUSE_NANOS, loop.nanos() - attemptStartNanos));
    }

    private long leastNanos() {
        return deadline.lengthNanos() / MIN_SHARE_OF_WRITE;
    }

    private boolean isLate(long afterNanos) {
        return deadline.leftNanos() - afterNanos < leastNanos();
    }

    private Refusal outOfTime() {
        return new Refusal(
                conflicts == 0 ? Refusal.Kind.UNAVAILABLE : Refusal.Kind.CONFLICT,
                conflicts == 0 ? "no time left for the write" : "conflicts on a busy key",
                (turn.keys() == 1 ? "the key" : "the keys") + " could not be written within "
                        + TimeUnit.NANOSECONDS.toMillis(deadline.lengthNanos())
                        + " ms, in which other writes came first "
                        + conflicts + " times; nothing was written");
    }
}
