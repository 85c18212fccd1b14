package dev.quorate.gateway.steps;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.refusals.Refusals;
import dev.quorate.gateway.store.Key;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** A unit from its arrival to its outcome. Confined to the loop, except that a worker may apply it. */
final class Submission<S extends State<S>, A> {
    /** An outcome that the caller has not got yet. */
    record Result<T>(Caller<T> caller, Outcome<T> outcome, long weightBytes) {
        void deliver() {
            caller.ended(outcome);
        }
    }

    final Unit<S, A> unit;
    final Caller<A> caller;
    final long arrivalNanos;

    /** One for each key; none if the unit passes the queues. */
    final List<KeyQueue<S>> queues = new ArrayList<>(1);

    /** Whether it is among those that can start. */
    boolean isReady;

    /** Set once a transaction that it shared with other units has failed. */
    boolean staysApart;

    Submission(Unit<S, A> unit, Caller<A> caller, long arrivalNanos) {
        this.unit = unit;
        this.caller = caller;
        this.arrivalNanos = arrivalNanos;
    }

    static <S extends State<S>> Set<Key> keysOf(List<Submission<S, ?>> units) {
        Set<Key> keys = new LinkedHashSet<>();
        units.forEach(each -> keys.addAll(each.unit.keys()));
        return keys;
    }

    /** @param keeps whether the snapshot gets the changes */
    Result<A> applyTo(Snapshot<S> snapshot, Deadline deadline, boolean keeps) {
        Drafts<S> drafts = new Drafts<>(unit.keys(), snapshot, deadline);
        try {
            A answer = unit.apply(drafts);
            Result<A> result =
                    new Result<>(caller, new Outcome<>(answer, null, drafts.changed()), unit.weightBytes(answer));
            if (keeps) {
                drafts.keep();
            }
            return result;
        } catch (RuntimeException refusedOrDefect) {
            return refused(Refusals.of(refusedOrDefect));
        }
    }

    Result<A> refused(Refusal refusal) {
        return new Result<>(caller, Outcome.refused(refusal), 0);
    }
}
