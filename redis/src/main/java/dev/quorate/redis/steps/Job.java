package dev.quorate.redis.steps;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.steps.Caller;
import dev.quorate.gateway.steps.Outcome;
import dev.quorate.gateway.store.Key;
import dev.quorate.redis.protocol.Reply;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The work for one reply, as tasks that a connection starts in their order. */
public interface Job {
    /** For a reply that needs no work. */
    static Job of(Reply reply) {
        return new Job() {
            @Override
            public int tasks() {
                return 0;
            }

            @Override
            public void start(int task, Caller<Reply> caller) {
                throw new IndexOutOfBoundsException(task);
            }

            @Override
            public Reply answer(List<Outcome<Reply>> outcomes) {
                return reply;
            }
        };
    }

    int tasks();

    /** Empty if no task of the connection's other jobs may run beside it. */
    default Set<Key> keys(int task) {
        return Set.of();
    }

    /** How many keys it can have in steps at once, each of which takes memory. */
    default int width() {
        return tasks();
    }

    /** Whether the queues of its keys do not keep its place, so that no other task of the connection may use one of them meanwhile. */
    default boolean isExclusive() {
        return false;
    }

    /** The same work key by key, for when its only task has not fitted into a transaction. Null if it must be atomic. */
    default @Nullable Job divided() {
        return null;
    }

    /** The caller is told later, never during this call. */
    void start(int task, Caller<Reply> caller);

    /**
     * Called once, also if the connection is closed, unless the job was divided.
     *
     * @param outcomes of all tasks, in their order
     * @throws Refusal if a task was refused
     */
    Reply answer(List<Outcome<Reply>> outcomes);
}
