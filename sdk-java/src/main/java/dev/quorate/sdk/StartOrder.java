package dev.quorate.sdk;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Starts the calls of all of a client's handles for one bucket in order, so that a write does not overtake one that has waited for the separator. It knows a
 * bucket only while a call waits. Thread-safe.
 */
final class StartOrder {
    private final Map<String, CompletableFuture<Boolean>> lastStarted = new ConcurrentHashMap<>();

    /** Ends when the calls so far have been started or have failed. It is null if none waits. */
    @Nullable
    CompletableFuture<?> earlier(String bucket) {
        return lastStarted.get(bucket);
    }

    /** Applies {@code start} once the separator is known, and after the earlier calls. A search that fails ends the result at once. */
    <A> CompletableFuture<A> inTurn(String bucket, CompletableFuture<Byte> separator, Function<Byte, A> start) {
        // The steps are composed, since completing each from the one before would nest as deep as the line is long.
        CompletableFuture<CompletableFuture<Boolean>> before = new CompletableFuture<>();
        CompletableFuture<Boolean> turn = before.thenCompose(earlier -> earlier);
        CompletableFuture<A> started = separator.thenCompose(found -> turn.thenApply(reached -> start.apply(found)));
        CompletableFuture<Boolean> ended = turn.thenCombine(started.handle((call, failure) -> true), (a, b) -> true);
        CompletableFuture<Boolean> last = lastStarted.put(bucket, ended);
        var unused = ended.thenRun(() -> lastStarted.remove(bucket, ended));
        before.complete(last == null ? CompletableFuture.completedFuture(true) : last);
        return started;
    }
}
