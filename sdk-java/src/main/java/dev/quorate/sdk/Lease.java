package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import dev.quorate.sdk.QuorateException.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lock that expires, on a key of a linearizable bucket. The client renews it after each third of its time, until it is released or lost, or the client is
 * closed. Time in which the machine is suspended counts. Thread-safe.
 *
 * <p>A program may be suspended just after {@link #isHeld()} was true. So pass {@link #fence()} to whatever the lease protects, and let that refuse a lower
 * number than it has seen. Keys of the same cluster need only {@link Transaction#whileHeld}.
 *
 * <pre>{@code
 * try (Lease lease = client.bucket("locks").lease("nightly", Duration.ofSeconds(30))) {
 *     writeReport(lease.fence());
 * }
 * }</pre>
 */
public final class Lease implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Lease.class);
    private static final String TAKEN = "its key was deleted or has another holder";
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Timers stand still while the machine is suspended, so none runs for longer without a look at the clocks. */
    private static final long LONGEST_TIMER_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LeaseKey key;
    private final long fence;

    /** An unanswered put from the call that took the lease may still create its value, even after the release. */
    private final boolean putInDoubt;

    private final List<Consumer<? super LeaseLostException>> callbacks = new ArrayList<>();

    /** When the last successful put left. No node can have started the lease's time before that. */
    private LeaseMoment renewedAt;

    private @Nullable Throwable renewalFailure;
    private @Nullable String loss;

    /** Null while the lease is held. */
    private @Nullable LeaseWithdrawal withdrawal;

    private volatile boolean freed;

    private Lease(LeaseKey key, long fence, LeaseMoment sentAt, boolean putInDoubt) {
        this.key = key;
        this.fence = fence;
        this.renewedAt = sentAt;
        this.putInDoubt = putInDoubt;
    }

    static Lease begin(LeaseKey key, long fence, LeaseMoment sentAt, boolean putInDoubt) {
        Lease lease = new Lease(key, fence, sentAt, putInDoubt);
        lease.scheduleRenewal(0);
        lease.watchTheTime();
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
        LeaseMoment now = LeaseMoment.now(key.engine.time());
        long leftNanos = key.ttl.toNanos() - now.nanosSince(renewedAt);
        if (withdrawal == null && leftNanos <= 0) {
            String cause = renewalFailure == null ? "" : " (" + renewalFailure.getMessage() + ")";
            // An unanswered renewal may have extended the value. Deleting it sooner than it would otherwise have
            // expired would shorten the time in which the program stops its work.
            lose("it was not renewed within its " + key.ttl.toMillis() + " ms" + cause)
                    .attemptAfter(key.storedTtl.toNanos() - (now.nanos() - renewedAt.nanos()));
        }
        return withdrawal == null ? Duration.ofNanos(leftNanos) : Duration.ZERO;
    }

    /**
     * Runs the callback once if the lease is lost, also if that has happened already. A release is no loss. The callback has a thread of its own, and may use
     * the client.
     */
    public synchronized void onLost(Consumer<? super LeaseLostException> callback) {
        requireNonNull(callback, "callback");
        if (isHeld()) {
            callbacks.add(callback);
        } else if (loss != null) {
            start(callback, loss);
        }
    }

    /**
     * Renews the lease now, and so confirms with the cluster that it is held.
     *
     * @throws LeaseLostException if it is lost
     * @throws QuorateException with {@code PRECONDITION_FAILED} if it is released
     */
    public void renew() {
        Waiting waiting = new Waiting(key.engine);
        waiting.refuseLoopThread();
        if (!waiting.await(renewal(), key.timeout, true)) {
            throw ended();
        }
    }

    /**
     * Frees the key for the next holder, unless it has one already. This also works on an interrupted thread.
     *
     * @throws QuorateException if the key could not be freed. The lease has ended all the same, and the client keeps trying until it expires
     */
    public void release() {
        boolean wasHeld;
        LeaseWithdrawal ending;
        synchronized (this) {
            wasHeld = isHeld();
            ending = end();
        }
        if (freed) {
            return;
        }
        CompletableFuture<Boolean> attempt = ending.attempt();
        Waiting waiting = new Waiting(key.engine);
        waiting.refuseLoopThread();
        boolean wasOwn = waiting.awaitCleanUp(attempt, waiting.giveUpAtNanos(key.timeout));
        freed = true;
        if (wasHeld && !wasOwn) {
            LOG.warn("{} was lost before its release: its key was deleted or has another holder", key);
        }
    }

    /** As {@link #release()}, but a failure is only logged, since the lease expires by itself. */
    @Override
    public void close() {
        try {
            release();
        } catch (QuorateException failure) {
            LOG.warn("{} was not released, and ends with its TTL at the latest: {}", key, failure.getMessage());
        }
    }

    Item<?> item() {
        return key.item();
    }

    /** The condition under which its key belongs to this holder. Renewals change the version, but not the value. */
    ActionOptions ownership() {
        return key.ownership();
    }

    /** A transaction has found another value in the key, or none. Returns how the lease has ended. */
    synchronized String refused() {
        if (isHeld()) {
            lose(TAKEN);
        }
        return String.valueOf(ended().getMessage());
    }

    /** Gives false if the lease has ended. */
    private CompletableFuture<Boolean> renewal() {
        return isHeld()
                ? key.whileOwn(this::extend).whenComplete(this::renewalEnded)
                : CompletableFuture.completedFuture(false);
    }

    private CompletableFuture<Boolean> extend(Context expected, long deadlineNanos) {
        LeaseMoment sentAt = LeaseMoment.now(key.engine.time());
        return isHeld()
                ? key.put(expected, deadlineNanos).thenApply(written -> extended(sentAt))
                : CompletableFuture.completedFuture(false);
    }

    private synchronized boolean extended(LeaseMoment sentAt) {
        if (!isHeld()) {
            return false;
        }
        renewedAt = sentAt;
        return true;
    }

    private synchronized void renewalEnded(@Nullable Boolean renewed, @Nullable Throwable failure) {
        renewalFailure = failure instanceof CompletionException ? failure.getCause() : failure;
        if (Boolean.FALSE.equals(renewed) && isHeld()) {
            lose(TAKEN);
        }
    }

    private long nanosUntilRenewal() {
        return remaining().toNanos() - key.ttl.toNanos() / 3 * 2;
    }

    private void scheduleRenewal(long leastNanos) {
        if (!isHeld()) {
            return;
        }
        long delayNanos = Math.max(leastNanos, Math.min(nanosUntilRenewal(), LONGEST_TIMER_NANOS));
        try {
            key.engine.schedule(this::renewIfDue, delayNanos);
        } catch (RejectedExecutionException clientClosed) {
            // The lease runs out.
        }
    }

    private void renewIfDue() {
        if (nanosUntilRenewal() > 0) {
            scheduleRenewal(0);
        } else {
            var unused = renewal().whenComplete((held, failure) -> scheduleRenewal(failure == null ? 0 : RETRY_NANOS));
        }
    }

    // This timer is off the loop, so that the loss is reported even if the client is closed or its thread is blocked.
    private void watchTheTime() {
        long delayNanos = Math.min(remaining().toNanos(), LONGEST_TIMER_NANOS);
        if (delayNanos > 0) {
            key.engine.time().scheduleOffLoop(this::watchTheTime, delayNanos);
        }
    }

    private synchronized LeaseWithdrawal lose(String cause) {
        String message = key + " was lost: " + cause + "; stop the work that it protects, and take a new lease";
        loss = message;
        LOG.warn("{}", message);
        callbacks.forEach(callback -> start(callback, message));
        return end();
    }

    private synchronized LeaseWithdrawal end() {
        callbacks.clear();
        if (withdrawal == null) {
            withdrawal = new LeaseWithdrawal(key, putInDoubt);
        }
        return withdrawal;
    }

    private synchronized QuorateException ended() {
        return loss != null
                ? new LeaseLostException(loss)
                : QuorateException.local(Reason.PRECONDITION_FAILED, key + " was released; take a new lease", null);
    }

    private static void start(Consumer<? super LeaseLostException> callback, String message) {
        Thread thread = new Thread(() -> callback.accept(new LeaseLostException(message)), "quorate-lease-lost");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public String toString() {
        return key + ", fence " + fence;
    }
}
