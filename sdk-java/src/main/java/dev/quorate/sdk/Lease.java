package dev.quorate.sdk;

import dev.quorate.sdk.QuorateException.Reason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A lock that expires, on a key of a linearizable bucket. The client renews it after each third of its time, until it is released or lost, or the client is
 * closed. Thread-safe.
 *
 * <p>A program may be suspended just after {@link #isHeld()} was true. So pass {@link #fence()} to whatever the lease protects, and let that refuse a lower
 * number than it has seen.
 *
 * <pre>{@code
 * try (Lease lease = client.bucket("locks").lease("nightly", Duration.ofSeconds(30))) {
 *     writeReport(lease.fence());
 * }
 * }</pre>
 */
public final class Lease implements AutoCloseable {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int MAX_ROUNDS = 5;

    private final LeaseKey key;
    private final long fence;

    private volatile Context context;
    private long endNanos;
    private boolean over;
    private volatile boolean released;
    private @Nullable Future<?> nextRenewal;

    private Lease(LeaseKey key, Versioned<byte[]> written, long sentNanos) {
        this.key = key;
        this.fence = written.version();
        this.context = written.context();
        this.endNanos = sentNanos + key.ttl.toNanos();
    }

    /** @param sentNanos when the put left; no node can have started the lease's time before that */
    static Lease begin(LeaseKey key, Versioned<byte[]> written, long sentNanos) {
        Lease lease = new Lease(key, written, sentNanos);
        lease.scheduleRenewal(0);
        return lease;
    }

    /** The fencing number. It is higher than that of every earlier holder, and renewals do not change it. */
    public long fence() {
        return fence;
    }

    /** Asks no node. Once it is false, it stays false. */
    public boolean isHeld() {
        return !remaining().isZero();
    }

    /** How long the lease lasts without another renewal; zero if it is released or lost. */
    public synchronized Duration remaining() {
        return over ? Duration.ZERO : Duration.ofNanos(Math.max(0, endNanos - System.nanoTime()));
    }

    /**
     * Renews the lease now, and so confirms with the cluster that it is held.
     *
     * @throws QuorateException with {@code PRECONDITION_FAILED} if it is released or lost
     */
    public void renew() {
        if (!await(this::extend)) {
            throw QuorateException.local(
                    Reason.PRECONDITION_FAILED,
                    key + " is released or lost; stop the work that it protects, and take a new lease",
                    null);
        }
    }

    /** Frees the key for the next holder, unless it has one already. If this fails, the lease is no longer renewed, and expires. */
    public void release() {
        end();
        if (!released) {
            await((expected, deadlineNanos) ->
                    key.delete(expected, deadlineNanos).thenApply(deleted -> true));
            released = true;
        }
    }

    /** The same as {@link #release()}. */
    @Override
    public void close() {
        release();
    }

    /** A compare-and-set of the key, which gives false if it came too late. */
    private interface Write {
        CompletableFuture<Boolean> send(Context expected, long deadlineNanos);
    }

    private boolean await(Write write) {
        Waiting waiting = new Waiting(key.engine);
        waiting.refuseLoopThread();
        return waiting.await(whileOwn(write, context, key.deadlineNanos(), 1), key.timeout, true);
    }

    // A refusal does not prove the loss: a renewal of this holder, concurrent or unanswered, changes the version too.
    private CompletableFuture<Boolean> whileOwn(Write write, Context expected, long deadlineNanos, int round) {
        return write.send(expected, deadlineNanos).exceptionallyCompose(failure -> {
            if (!isUnclear(failure) || round == MAX_ROUNDS || System.nanoTime() - deadlineNanos >= 0) {
                return CompletableFuture.failedFuture(failure);
            }
            return key.readOwn(deadlineNanos).thenCompose(own -> {
                if (own.isPresent()) {
                    return whileOwn(write, own.get(), deadlineNanos, round + 1);
                }
                end();
                return CompletableFuture.completedFuture(false);
            });
        });
    }

    private static boolean isUnclear(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof QuorateException known
                && (known.outcomeUnknown()
                        || known.reason() == Reason.PRECONDITION_FAILED
                        || known.reason() == Reason.CONTEXT_INVALID);
    }

    private CompletableFuture<Boolean> extend(Context expected, long deadlineNanos) {
        long sentNanos = System.nanoTime();
        return isHeld()
                ? key.put(expected, deadlineNanos).thenApply(written -> extended(written.context(), sentNanos))
                : CompletableFuture.completedFuture(false);
    }

    private synchronized boolean extended(Context written, long sentNanos) {
        context = written;
        if (!isHeld()) {
            return false;
        }
        endNanos = sentNanos + key.ttl.toNanos();
        return true;
    }

    private synchronized void scheduleRenewal(long leastNanos) {
        if (!isHeld()) {
            return;
        }
        long dueNanos = remaining().toNanos() - key.ttl.toNanos() / 3 * 2;
        try {
            nextRenewal = key.engine.schedule(this::renewInBackground, Math.max(leastNanos, dueNanos));
        } catch (RejectedExecutionException clientClosed) {
            nextRenewal = null; // the lease runs out
        }
    }

    private void renewInBackground() {
        var unused = whileOwn(this::extend, context, key.deadlineNanos(), 1)
                .whenComplete((held, failure) -> scheduleRenewal(failure == null ? 0 : RETRY_NANOS));
    }

    private synchronized void end() {
        over = true;
        if (nextRenewal != null) {
            nextRenewal.cancel(false);
        }
    }

    @Override
    public String toString() {
        return key + ", fence " + fence;
    }
}
