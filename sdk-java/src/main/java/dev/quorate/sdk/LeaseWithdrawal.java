package dev.quorate.sdk;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the value of a lease that its holder has given up or never got, so that the next one need not wait for its expiry. After a failure it tries again in
 * the background, until the value has expired anyway or the client is closed. Thread-safe.
 */
final class LeaseWithdrawal {
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(4);

    /** No node works on a request for longer. */
    private static final long LATE_PUT_NANOS = QuorateClient.LONGEST_TIMEOUT.toNanos();

    private final LeaseKey key;
    private final boolean putInDoubt;
    private final long startNanos;

    private volatile boolean mayHaveDeleted;
    private long pauseNanos = FIRST_PAUSE_NANOS;
    private boolean retryScheduled;

    /** @param putInDoubt whether an unanswered put may still create the value, so that its absence proves nothing yet */
    LeaseWithdrawal(LeaseKey key, boolean putInDoubt) {
        this.key = key;
        this.putInDoubt = putInDoubt;
        this.startNanos = key.engine.nanos();
    }

    /** Gives false if the value was gone without this holder's doing. */
    CompletableFuture<Boolean> attempt() {
        return key.whileOwn(this::delete)
                .whenComplete((deleted, failure) -> retryIfNeeded(failure))
                .thenApply(deleted -> mayHaveDeleted);
    }

    private CompletableFuture<Boolean> delete(Context expected, long deadlineNanos) {
        return key.delete(expected, deadlineNanos).whenComplete((deleted, failure) -> {
            if (failure == null || LeaseKey.failedWith(failure, QuorateException::outcomeUnknown)) {
                mayHaveDeleted = true;
            }
        });
    }

    private synchronized void retryIfNeeded(@Nullable Throwable failure) {
        long spentNanos = key.engine.nanos() - startNanos;
        boolean needed = failure == null
                ? putInDoubt && spentNanos < LATE_PUT_NANOS
                : LeaseKey.failedWith(failure, LeaseKey::mayPass) && spentNanos < key.storedTtl.toNanos();
        if (needed && !retryScheduled) {
            attemptAfter(pauseNanos);
            pauseNanos = Math.min(2 * pauseNanos, LONGEST_PAUSE_NANOS);
        }
    }

    synchronized void attemptAfter(long delayNanos) {
        try {
            key.engine.schedule(this::retry, delayNanos);
            retryScheduled = true;
        } catch (RejectedExecutionException clientClosed) {
            // The value expires by itself.
        }
    }

    private void retry() {
        synchronized (this) {
            retryScheduled = false;
        }
        var unused = attempt();
    }
}
