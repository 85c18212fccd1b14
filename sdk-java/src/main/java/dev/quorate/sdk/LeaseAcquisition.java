package dev.quorate.sdk;

import dev.quorate.sdk.QuorateException.Reason;
import dev.quorate.sdk.attempts.RetryPolicy;
import dev.quorate.sdk.routing.BucketType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Takes a lease, on the thread that waits for it. */
final class LeaseAcquisition {
    /** The tries that follow an unclear one even when the time to wait is over. */
    private static final int MAX_LATE_TRIES = 2;

    /** How long a failed call waits for the deletion of its value, in case the program exits next. */
    private static final long WITHDRAWAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LeaseKey key;
    private final Waiting waiting;

    /** An earlier put may have left this holder's value. */
    private boolean mayHaveWritten;

    /** A put has ended with an unknown outcome. */
    private volatile boolean putInDoubt;

    /** An interrupted thread leaves it running. */
    private CompletableFuture<?> lastPut = CompletableFuture.completedFuture(null);

    LeaseAcquisition(LeaseKey key) {
        this.key = key;
        this.waiting = new Waiting(key.engine);
    }

    Lease within(Duration wait) {
        waiting.refuseLoopThread();
        try {
            return keepTrying(wait);
        } catch (QuorateException failure) {
            if (mayHaveWritten) {
                withdraw();
            }
            throw explained(failure);
        }
    }

    private Lease keepTrying(Duration wait) {
        long startNanos = key.engine.nanos();
        int lateTries = 0;
        for (int tries = 1; ; tries = Math.min(tries + 1, 10)) {
            try {
                return take();
            } catch (QuorateException failure) {
                mayHaveWritten |= failure.outcomeUnknown();
                long leftNanos = TimeUnit.NANOSECONDS.convert(wait) - (key.engine.nanos() - startNanos);
                if (!LeaseKey.mayPass(failure)
                        || (leftNanos <= 0 && (!mayHaveWritten || ++lateTries > MAX_LATE_TRIES))) {
                    throw failure;
                }
                waiting.pause(
                        Math.min(leftNanos, ThreadLocalRandom.current().nextLong(RetryPolicy.backoffNanos(tries))),
                        mayHaveWritten);
            }
        }
    }

    // A value that turns out to be the own one is written again, which gives the lease its whole time.
    private Lease take() {
        Context expected = mayHaveWritten
                ? waiting.await(key.readOwn(key.deadlineNanos()), key.timeout, true)
                        .orElse(Context.EMPTY)
                : Context.EMPTY;
        LeaseMoment sentAt = LeaseMoment.now(key.engine.time());
        Versioned<byte[]> written = waiting.await(put(expected), key.timeout, true);
        if (written.version() == 0) {
            // The topology was behind. Only one other type takes conditions, and there they exclude nobody.
            waiting.await(key.delete(written.context(), key.deadlineNanos()), key.timeout, true);
            throw TypeDemand.LEASE.refusal(key.bucket(), BucketType.SIBLINGS);
        }
        long tookNanos = LeaseMoment.now(key.engine.time()).nanosSince(sentAt);
        if (tookNanos > key.ttl.toNanos() / 2) {
            throw new QuorateException(
                    Reason.DEADLINE,
                    "taking %s lasted %s of its %s ms, which leaves too little time to renew it; choose a longer ttl"
                            .formatted(key, tookNanos / 1_000_000, key.ttl.toMillis()),
                    true,
                    true,
                    List.of(),
                    Map.of(),
                    null);
        }
        return Lease.begin(key, written.version(), sentAt, putInDoubt);
    }

    private CompletableFuture<Versioned<byte[]>> put(Context expected) {
        CompletableFuture<Versioned<byte[]>> put = key.put(expected, key.deadlineNanos())
                .whenComplete((written, failure) -> {
                    if (LeaseKey.failedWith(failure, QuorateException::outcomeUnknown)) {
                        putInDoubt = true;
                    }
                });
        lastPut = put;
        return put;
    }

    // A deletion that overtook the put would find nothing.
    private void withdraw() {
        CompletableFuture<Boolean> attempt = lastPut.handle((written, failure) -> new LeaseWithdrawal(key, putInDoubt))
                .thenCompose(LeaseWithdrawal::attempt);
        try {
            waiting.awaitCleanUp(attempt, key.engine.nanos() + WITHDRAWAL_NANOS);
        } catch (QuorateException unfinished) {
            // It goes on in the background.
        }
    }

    /** Empty if the holder has no name, has left meanwhile, or cannot be read. */
    private String otherHolder() {
        try {
            return LeaseKey.holderIn(waiting.await(key.read(key.deadlineNanos()), key.timeout, false))
                    .orElse("");
        } catch (QuorateException unread) {
            return "";
        }
    }

    private QuorateException explained(QuorateException failure) {
        if (failure.reason() == Reason.PRECONDITION_FAILED) {
            String holder = otherHolder();
            String named = holder.isEmpty() ? "" : ", '" + holder + "'";
            return new LeaseHeldException(
                    key + " has another holder" + named + "; try again later, or wait longer for it", holder);
        }
        return mayHaveWritten && !failure.outcomeUnknown()
                ? new QuorateException(
                        failure.reason(),
                        "cannot take " + key + ": " + failure.getMessage(),
                        failure.retryable(),
                        true,
                        List.of(),
                        failure.details(),
                        failure)
                : failure;
    }
}
