package dev.quorate.sdk;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** How the blocking methods wait for the end of a call. */
final class Waiting {
    /** The client's thread ends every call at its deadline. If it has not done so this long after, it cannot. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Engine engine;

    Waiting(Engine engine) {
        this.engine = engine;
    }

    void refuseLoopThread() {
        if (engine.isLoopThread()) {
            throw new IllegalStateException(
                    "a blocking method was called from a callback, which would wait for itself; use the Async methods"
                            + " there");
        }
    }

    /** @param timeout of the call, null for the client's */
    <A> A await(CompletableFuture<A> future, @Nullable Duration timeout, boolean mayHaveWritten) {
        return await(future, giveUpAtNanos(timeout), mayHaveWritten);
    }

    /** @param giveUpAtNanos from {@link #giveUpAtNanos}, once for all calls that are under way together */
    <A> A await(CompletableFuture<A> future, long giveUpAtNanos, boolean mayHaveWritten) {
        try {
            if (!engine.time().waitUntil(giveUpAtNanos, nanos -> endsWithin(future, nanos))) {
                throw stuck(new TimeoutException(), mayHaveWritten);
            }
            return future.get();
        } catch (InterruptedException interruption) {
            throw interrupted(interruption, mayHaveWritten);

        } catch (ExecutionException failure) {
            Throwable cause = failure.getCause();
            if (cause instanceof RuntimeException known) {
                if (known instanceof QuorateException) {
                    known.fillInStackTrace(); // the program's stack says more than the event loop's
                }
                throw known;
            }
            if (cause instanceof Error error) {
                throw error;
            }
            throw new IllegalStateException("a call ended in an unforeseen way", failure);
        }
    }

    private static boolean endsWithin(CompletableFuture<?> future, long nanos)
            throws InterruptedException, ExecutionException {
        try {
            future.get(nanos, TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException notYet) {
            return false;
        }
    }

    /** As {@link #await}, while this thread does the program's part of the work. */
    <A> A await(CompletableFuture<A> future, CallerThread caller, @Nullable Duration timeout) {
        try {
            caller.runUntilDone(future, engine.time(), limitNanos(timeout));
        } catch (InterruptedException interruption) {
            throw interrupted(interruption, true);
        } catch (TimeoutException loopIsStuck) {
            throw stuck(loopIsStuck, true);
        }
        return await(future, timeout, true);
    }

    /** As {@link #await}, for a write that matters most on a thread that has been interrupted. The thread stays so. */
    <A> A awaitCleanUp(CompletableFuture<A> future, long giveUpAtNanos) {
        boolean interrupted = Thread.interrupted();
        try {
            return await(future, giveUpAtNanos, true);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    void pause(long nanos, boolean mayHaveWritten) {
        try {
            engine.time().sleep(nanos);
        } catch (InterruptedException interruption) {
            throw interrupted(interruption, mayHaveWritten);
        }
    }

    /** Whether the client had no room for a call that was just submitted. */
    boolean isOverloaded(CompletableFuture<?> submitted) {
        return submitted.isCompletedExceptionally()
                && submitted.handle((answer, failure) -> failure).join() instanceof QuorateException known
                && known.reason() == QuorateException.Reason.OVERLOADED
                && "client".equals(known.details().get("where"));
    }

    long giveUpAtNanos(@Nullable Duration timeout) {
        return engine.nanos() + limitNanos(timeout);
    }

    private long limitNanos(@Nullable Duration timeout) {
        return engine.timeoutNanos(timeout) + GRACE_NANOS;
    }

    private QuorateException stuck(TimeoutException waited, boolean mayHaveWritten) {
        return new QuorateException(
                QuorateException.Reason.DEADLINE,
                "no result long after the deadline: the client's thread is still at " + engine.whatTheLoopDoes()
                        + "; a callback or listener blocks it, or the process gets too little processor time",
                true,
                mayHaveWritten,
                List.of(),
                Map.of("where", "client"),
                waited);
    }

    private static QuorateException interrupted(InterruptedException interruption, boolean mayHaveWritten) {
        Thread.currentThread().interrupt();
        return new QuorateException(
                QuorateException.Reason.INTERRUPTED,
                "interrupted while waiting for the answer",
                false,
                mayHaveWritten,
                List.of(),
                Map.of(),
                interruption);
    }
}
