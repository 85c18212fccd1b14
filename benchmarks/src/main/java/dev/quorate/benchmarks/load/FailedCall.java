package dev.quorate.benchmarks.load;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A blocking call has failed, for a reason as in {@link Target.Completion}. */
public final class FailedCall extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String reason;

    public FailedCall(String reason, @Nullable Throwable cause) {
        super(reason, cause);
        this.reason = reason;
    }

    /** Starts an operation and waits for its end, which the timeout of its client bounds. */
    public static void unlessCompleted(Consumer<Target.Completion> start) {
        CompletableFuture<Optional<String>> end = new CompletableFuture<>();
        start.accept(failure -> end.complete(Optional.ofNullable(failure)));
        end.join().ifPresent(reason -> {
            throw new FailedCall(reason, null);
        });
    }

    public String reason() {
        return reason;
    }
}
