package dev.quorate.core.runtime;

import java.time.Duration;
import java.util.concurrent.Executor;

/** A loop that owns a part of a node's state, or all of it. {@link #execute} may be called from any thread; everything else in core runs on the loop. */
public interface EventLoop extends Executor {
    /** Runs the task on the loop after at least {@code delay}. */
    Timer after(Duration delay, Runnable task);

    /** False if the caller is known to run elsewhere. Only nodes with several loops check it. */
    default boolean isCurrent() {
        return true;
    }

    /** A task that has not run yet. */
    interface Timer {
        /** Has no effect once the task has run. */
        void cancel();
    }
}
