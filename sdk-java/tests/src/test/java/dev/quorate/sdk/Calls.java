package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** For calls that are under way while the test does something else, such as moving the clock. */
final class Calls {
    private Calls() {}

    /** Makes a blocking call on a thread of its own. */
    static <A> CompletableFuture<A> inBackground(Supplier<A> call) {
        return CompletableFuture.supplyAsync(call, task -> {
            Thread thread = new Thread(task, "background call");
            thread.setDaemon(true);
            thread.start();
        });
    }

    /** Waits for the end of a call that must fail. */
    static QuorateException failureOf(CompletableFuture<?> call) {
        Throwable thrown = call.handle((answer, failure) -> failure).join();
        Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        assertThat(failure).isInstanceOf(QuorateException.class);
        return (QuorateException) failure;
    }
}
