package dev.quorate.sdk;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What the program gets for a call. Nothing inside the client depends on it, so that the program may cancel, complete or time it out as it
 * likes. Waiting for it on the client's own thread, which alone could complete it, is refused: that would end in silence for every call. The
 * same is true for futures derived from it.
 */
final class CallFuture<A> extends CompletableFuture<A> {
    private final Engine engine;

    CallFuture(Engine engine) {
        this.engine = engine;
    }

    /** Ends as the other one does, and lets it go its way whatever becomes of this one. */
    static <A> CompletableFuture<A> copyOf(CompletableFuture<A> original, Engine engine) {
        return mapped(original, answer -> answer, engine);
    }

    /** As {@link #copyOf}, with a part of the answer. Unlike {@code thenApply}, it passes on a failure unwrapped. */
    static <A, B> CompletableFuture<B> mapped(CompletableFuture<A> original, Function<A, B> part, Engine engine) {
        CallFuture<B> copy = new CallFuture<>(engine);
        var unused = original.whenComplete((answer, failure) -> {
            if (failure == null) {
                copy.complete(part.apply(answer));
            } else {
                copy.completeExceptionally(failure);
            }
        });
        return copy;
    }

    /** Ends as the step that follows the other one does. Unlike {@code thenCompose}, it passes on a failure unwrapped. */
    static <A, B> CompletableFuture<B> composed(
            CompletableFuture<A> original, Function<A, CompletableFuture<B>> next, Engine engine) {
        CallFuture<B> copy = new CallFuture<>(engine);
        var unused = original.thenCompose(next).whenComplete((answer, failure) -> {
            if (failure == null) {
                copy.complete(answer);
            } else {
                copy.completeExceptionally(unwrapped(failure));
            }
        });
        return copy;
    }

    /** As {@link #copyOf}, with what the function makes of an error of the client. */
    static <A> CompletableFuture<A> failingAs(
            CompletableFuture<A> original, UnaryOperator<QuorateException> changed, Engine engine) {
        CallFuture<A> copy = new CallFuture<>(engine);
        var unused = original.whenComplete((answer, failure) -> {
            if (failure == null) {
                copy.complete(answer);
            } else {
                copy.completeExceptionally(failure instanceof QuorateException known ? changed.apply(known) : failure);
            }
        });
        return copy;
    }

    /** Of a future that is done; null if it has succeeded. */
    static @Nullable Throwable failureOf(CompletableFuture<?> done) {
        return done.handle((answer, failure) -> Optional.ofNullable(failure).map(CallFuture::unwrapped))
                .join()
                .orElse(null);
    }

    static Throwable unwrapped(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }

    @Override
    public <B> CompletableFuture<B> newIncompleteFuture() {
        return new CallFuture<>(engine);
    }

    @Override
    public A get() throws InterruptedException, ExecutionException {
        refuseToWaitForItself();
        return super.get();
    }

    @Override
    public A get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        refuseToWaitForItself();
        return super.get(timeout, unit);
    }

    @Override
    public A join() {
        refuseToWaitForItself();
        return super.join();
    }

    private void refuseToWaitForItself() {
        if (!isDone() && engine.isLoopThread()) {
            throw new IllegalStateException(
                    "a callback waits for another call of the same client, which would wait for the callback; chain"
                            + " the calls with thenCompose");
        }
    }
}
