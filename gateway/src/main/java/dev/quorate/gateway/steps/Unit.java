package dev.quorate.gateway.steps;

import dev.quorate.gateway.refusals.Limits;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.store.Key;
import java.util.Set;

/**
 * A request as a function of some keys. It is applied to all of them at one moment, or not at all.
 *
 * @param <S> the state of one key
 * @param <A> the answer, which includes the errors that the imitated server has too
 */
public interface Unit<S extends State<S>, A> {
    /** In any linearizable buckets, and within the {@link Limits} of a transaction. The set must not change. */
    Set<Key> keys();

    /**
     * It may run several times, and on keys of different moments. So it must have no effect but on the drafts. Its caller gets only an answer whose keys were
     * of one moment, and whose changes are stored.
     *
     * @throws Refusal which drops the changes
     */
    A apply(Drafts<S> drafts);

    /** The memory of the answer. A step applies no further units once its answers are large. */
    long weightBytes(A answer);

    /** False for a key that the unit at most replaces or deletes, whatever it holds. Beside other keys, that one needs no read and causes no conflict. */
    default boolean reads(Key key) {
        return true;
    }

    /** A unit that promises to change nothing joins no queue. So it waits for no other unit, and is in no order with those that have not ended. */
    default boolean passesQueues() {
        return false;
    }

    /** Whether it may compute for too long to run on the loop. */
    default boolean needsWorker() {
        return false;
    }
}
