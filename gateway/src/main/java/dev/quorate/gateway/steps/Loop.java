package dev.quorate.gateway.steps;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.refusals.Refusals;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The thread to which the gateway's state is confined, with its timers and clocks. */
public interface Loop extends Executor {
    void after(long delayNanos, Runnable task);

    /** Any thread may call it. */
    long nanos();

    /** This machine's time, for steps that read no key. */
    long wallMillis();

    /** Continues on this thread. A failure that is no {@link Refusal} is a defect, and becomes one. */
    default <T> void when(CompletableFuture<T> future, Consumer<T> succeeded, Consumer<Refusal> failed) {
        var unused = future.whenComplete((result, failure) -> execute(() -> {
            if (failure == null) {
                succeeded.accept(result);
            } else {
                failed.accept(Refusals.of(failure));
            }
        }));
    }
}
