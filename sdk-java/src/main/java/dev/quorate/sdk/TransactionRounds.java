package dev.quorate.sdk;

import dev.quorate.sdk.QuorateException.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@link QuorateClient#transact}: runs the function and commits, until no key that it has read has changed meanwhile. Any other failure of a commit
 * ends the call, so an unknown outcome never pays twice. One round follows the other, so only one thread uses it at a time.
 */
final class TransactionRounds {
    /** The longest pause, in durations of the last round. It grows by the first factor with each round. */
    private static final int FIRST_PAUSE_FACTOR = 4;

    private static final int LAST_PAUSE_FACTOR = 64;

    /** A round that runs into the deadline would turn a clear refusal into an unknown outcome. */
    private static final int ROUNDS_IN_RESERVE = 3;

    private final Engine engine;
    private final long startNanos;
    private final long deadlineNanos;
    private long roundStartNanos;
    private int rounds;
    private int pauseFactor = FIRST_PAUSE_FACTOR;

    TransactionRounds(Engine engine, @Nullable Duration timeout) {
        Options.checkTimeout(timeout);
        this.engine = engine;
        this.startNanos = engine.nanos();
        this.deadlineNanos = engine.deadlineNanos(startNanos, timeout);
    }

    <R extends @Nullable Object> R run(Function<TransactionScope, R> function) {
        Waiting waiting = new Waiting(engine);
        waiting.refuseLoopThread();
        while (true) {
            TransactionScope scope = beginRound();
            R result;
            try {
                result = function.apply(scope);
            } catch (Throwable thrown) {
                if (commits(scope, thrown, waiting)) {
                    throw thrown;
                }
                continue;
            }
            if (commits(scope, null, waiting)) {
                return result;
            }
        }
    }

    /** Returns false after the pause if another round is due. */
    private boolean commits(TransactionScope scope, @Nullable Throwable thrown, Waiting waiting) {
        try {
            transactionOf(scope, thrown).commit();
            return true;
        } catch (QuorateException failure) {
            waiting.pause(pauseNanosAfter(failure, thrown), false);
            return false;
        }
    }

    <R extends @Nullable Object> CompletableFuture<R> start(
            Function<TransactionScope, ? extends CompletionStage<R>> function) {
        CompletableFuture<R> call = new CallFuture<>(engine);
        roundAfter(CompletableFuture.completedFuture(true), function, call);
        return call;
    }

    /** Once the program has cancelled or completed the call, the function does not run again, and no commit begins. */
    private <R extends @Nullable Object> void roundAfter(
            CompletableFuture<?> pause,
            Function<TransactionScope, ? extends CompletionStage<R>> function,
            CompletableFuture<R> call) {
        then(pause, call, () -> {
            TransactionScope scope = beginRound();
            CompletableFuture<R> ran = CompletableFuture.completedFuture(scope).thenCompose(function);
            then(ran.handle((result, thrown) -> true), call, () -> {
                Throwable thrown = CallFuture.failureOf(ran);
                CompletableFuture<?> commit = transactionOf(scope, thrown).commitAsync();
                then(commit.handle((results, failure) -> true), call, () -> {
                    Throwable failure = CallFuture.failureOf(commit);
                    if (failure instanceof QuorateException known) {
                        roundAfter(engine.after(pauseNanosAfter(known, thrown)), function, call);
                    } else if (failure != null) {
                        call.completeExceptionally(failure);
                    } else if (thrown != null) {
                        call.completeExceptionally(thrown);
                    } else {
                        call.complete(ran.join());
                    }
                });
            });
        });
    }

    /** A failure of either step ends the call. */
    private static void then(CompletableFuture<?> earlier, CompletableFuture<?> call, Runnable next) {
        var unused = earlier.thenRun(() -> {
                    if (!call.isDone()) {
                        next.run();
                    }
                })
                .whenComplete((nothing, failure) -> {
                    if (failure != null) {
                        call.completeExceptionally(CallFuture.unwrapped(failure));
                    }
                });
    }

    private TransactionScope beginRound() {
        rounds++;
        roundStartNanos = engine.nanos();
        return new TransactionScope(engine, deadlineNanos);
    }

    /** What must hold before the function's result or exception may pass. An error of the client or a cancellation needs nothing. */
    private Transaction transactionOf(TransactionScope scope, @Nullable Throwable thrown) {
        Throwable cause = thrown == null ? null : CallFuture.unwrapped(thrown);
        if (cause instanceof QuorateException || cause instanceof CancellationException) {
            scope.abandon();
            return new Transaction(engine);
        }
        Transaction transaction = scope.end(thrown == null);
        if (transaction.isEmpty()) {
            return transaction;
        }
        long leftNanos = deadlineNanos - engine.nanos();
        if (leftNanos <= 0) {
            throw new QuorateException(
                    Reason.DEADLINE,
                    "the function of the transaction used up its timeout of %s ms; nothing was written; allow more time, or do slow work outside the function"
                            .formatted(millis(deadlineNanos - startNanos)),
                    true,
                    false,
                    List.of(),
                    Map.of("where", "client"),
                    null);
        }
        return transaction.timeout(Duration.ofNanos(leftNanos));
    }

    /** Throws if no other round may follow the failure of this commit. The function's exception then comes along as a suppressed one. */
    private long pauseNanosAfter(QuorateException failure, @Nullable Throwable thrown) {
        if (thrown != null) {
            failure.addSuppressed(thrown);
        }
        FailedAction stale = failure.failed().stream()
                .filter(FailedAction::hasOtherVersion)
                .findFirst()
                .orElse(null);
        if (stale == null || failure.outcomeUnknown() || failure instanceof LeaseLostException) {
            throw failure;
        }
        long nowNanos = engine.nanos();
        long roundNanos = nowNanos - roundStartNanos;
        long leftNanos = deadlineNanos - nowNanos;
        if (leftNanos < ROUNDS_IN_RESERVE * roundNanos) {
            throw busy(stale, failure, nowNanos);
        }
        long longestNanos = Math.min(pauseFactor * roundNanos, leftNanos / 4);
        pauseFactor = Math.min(LAST_PAUSE_FACTOR, pauseFactor * FIRST_PAUSE_FACTOR);
        return (long) (engine.time().random() * (double) longestNanos);
    }

    private QuorateException busy(FailedAction stale, QuorateException last, long nowNanos) {
        String message =
                "%s is busy: other writers overtook the transaction in each of its %s runs within %s ms; nothing was written; try again, allow more time, or change a busy number by an increment with a bound"
                        .formatted(
                                TransactionErrors.describe(stale.bucket(), stale.key()),
                                rounds,
                                millis(nowNanos - startNanos));
        return new QuorateException(
                new QuorateException(Reason.OVERLOADED, message, true, false, List.of(), Map.of(), last),
                message,
                Map.of("runs", Integer.toString(rounds)),
                new TransactionFacts(List.of(), stale.key(), last.requestId().orElse(null)));
    }

    private static long millis(long nanos) {
        return Duration.ofNanos(nanos).toMillis();
    }
}
