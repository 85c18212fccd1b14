package dev.quorate.redis.steps;

import dev.quorate.redis.protocol.Reply;
import java.util.List;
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
            public @Nullable DatabaseKey key(int task) {
                throw new IndexOutOfBoundsException(task);
            }

            @Override
            public void start(int task, Caller caller) {
                throw new IndexOutOfBoundsException(task);
            }

            @Override
            public Reply answer(List<Outcome> outcomes) {
                return reply;
            }
        };
    }

    int tasks();

    /** Null if the task is not bound to one key, so that no other task of the connection may run beside it. */
    @Nullable
    DatabaseKey key(int task);

    /** The caller is told later, never during this call. */
    void start(int task, Caller caller);

    /**
     * @param outcomes of all tasks, in their order
     * @throws Refusal if a task was refused
     */
    Reply answer(List<Outcome> outcomes);
}
