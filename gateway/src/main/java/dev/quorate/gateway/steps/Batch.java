package dev.quorate.gateway.steps;

import dev.quorate.gateway.refusals.Limits;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.store.Key;
import dev.quorate.gateway.store.Store;
import dev.quorate.gateway.store.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The units of one attempt of a step, applied in order to what was read. It only computes, so it may run on a worker thread. */
final class Batch<S extends State<S>> {
    /** What an action takes in a request beside its bucket, key and value, with its share of the request's own fields. */
    private static final int ACTION_BYTES = 128;

    private final Snapshot<S> snapshot;
    private final List<Submission<S, ?>> units;
    private final Deadline deadline;
    private final List<Submission.Result<?>> results = new ArrayList<>();
    private final List<Store.Action> actions;

    /**
     * It leaves out the last units once the answers are large, or once it has used half of the time that was left, since the write needs the other half.
     *
     * @param leastNanos for which it goes on however late it is, so that quick units stay together after a slow read
     */
    Batch(Snapshot<S> snapshot, List<Submission<S, ?>> units, Deadline deadline, long leastNanos) {
        this.snapshot = snapshot;
        this.units = units;
        this.deadline = deadline;
        long leftNanos = deadline.leftNanos();
        long keptNanos = Math.min(leftNanos / 2, leftNanos - leastNanos);
        long weightBytes = 0;
        for (int i = 0; i < units.size() && weightBytes < Steps.MAX_ANSWER_BYTES; i++) {
            Submission.Result<?> result = units.get(i).applyTo(snapshot, deadline, /* keeps= */ true);
            results.add(result);
            weightBytes += result.weightBytes();
            if (deadline.leftNanos() < keptNanos) {
                break;
            }
        }
        actions = snapshot.actionsOn(Submission.keysOf(units.subList(0, results.size())));
    }

    /** They hold only once the write has succeeded; without one, only if the keys were of one moment. */
    List<Submission.Result<?>> results() {
        return results;
    }

    boolean needsWrite() {
        return actions.stream().anyMatch(Store.Action::changes);
    }

    /** Null if the write fits into a transaction. */
    @Nullable
    Refusal excess() {
        long bytes = 0;
        for (Store.Action action : actions) {
            Key key = action.key();
            bytes += ACTION_BYTES + key.bucket().length() + key.name().length + Value.lengthOf(action.next());
        }
        return Limits.excess("bytes to write", bytes, Limits.MAX_TRANSACTION_BYTES);
    }

    /** A compare-and-set needs a read, and deletes only a present key. */
    boolean needsTransaction() {
        Store.Action first = actions.get(0);
        Store.Read read = first.read();
        return actions.size() > 1 || read == null || (read.value() == null && first.next() == null);
    }

    CompletableFuture<Store.Written> write(Store store) {
        Store.Action first = actions.get(0);
        return needsTransaction()
                ? store.commit(actions, deadline.timeout())
                : Objects.requireNonNull(first.read()).replace(first.next(), deadline.timeout());
    }

    /**
     * The results if the write has failed. A unit that only reads is answered from what was read, which its keys held while it waited. So a read still works
     * beside a write that a full disk refuses.
     *
     * @param isOfOneMoment otherwise only a unit with one key can be answered
     */
    List<Submission.Result<?>> resultsAfter(Refusal failedWrite, boolean isOfOneMoment) {
        Snapshot<S> read = snapshot.asRead();
        List<Submission.Result<?>> after = new ArrayList<>();
        long weightBytes = 0;
        for (int i = 0; i < results.size(); i++) {
            Submission<S, ?> each = units.get(i);
            boolean mayBeAnswered = !results.get(i).outcome().changed()
                    && weightBytes < Steps.MAX_ANSWER_BYTES
                    && (isOfOneMoment || each.unit.keys().size() == 1);
            Submission.Result<?> alone = mayBeAnswered ? each.applyTo(read, deadline, /* keeps= */ false) : null;
            Submission.Result<?> result =
                    alone == null || alone.outcome().changed() ? each.refused(failedWrite) : alone;
            weightBytes += result.weightBytes();
            after.add(result);
        }
        return after;
    }
}
