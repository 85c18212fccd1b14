package dev.quorate.sdk;

import dev.quorate.sdk.QuorateException.Reason;
import dev.quorate.sdk.routing.BucketType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Takes a lease, on the thread that waits for it. */
final class LeaseAcquisition {
    /** The tries that follow an unclear one even when the time to wait is over. */
    private static final int MAX_LATE_TRIES = 2;

    private final LeaseKey key;
    private final Waiting waiting;

    /** An earlier put may have left this holder's value. */
    private boolean mayHaveWritten;

    LeaseAcquisition(LeaseKey key) {
        this.key = key;
        this.waiting = new Waiting(key.engine);
    }

    Lease within(Duration wait) {
        waiting.refuseLoopThread();
        long startNanos = System.nanoTime();
        int lateTries = 0;
        for (int tries = 1; ; tries = Math.min(tries + 1, 10)) {
            try {
                return take();
            } catch (QuorateException failure) {
                mayHaveWritten |= failure.outcomeUnknown();
                long leftNanos = TimeUnit.NANOSECONDS.convert(wait) - (System.nanoTime() - startNanos);
                if (!mayPass(failure) || (leftNanos <= 0 && (!mayHaveWritten || ++lateTries > MAX_LATE_TRIES))) {
                    throw explained(failure);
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
        long sentNanos = System.nanoTime();
        Versioned<byte[]> written = waiting.await(key.put(expected, key.deadlineNanos()), key.timeout, true);
        if (written.version() == 0) {
            // The topology was behind. Only one other type takes conditions, and there they exclude nobody.
            waiting.await(key.delete(written.context(), key.deadlineNanos()), key.timeout, true);
            throw TypeDemand.LEASE.refusal(key.bucket(), BucketType.SIBLINGS);
        }
        long tookNanos = System.nanoTime() - sentNanos;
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
        return Lease.begin(key, written, sentNanos);
    }

    private static boolean mayPass(QuorateException failure) {
        return failure.retryable()
                || failure.reason() == Reason.PRECONDITION_FAILED
                || failure.reason() == Reason.OUTCOME_UNKNOWN;
    }

    private QuorateException explained(QuorateException failure) {
        if (failure.reason() == Reason.PRECONDITION_FAILED) {
            return new QuorateException(
                    failure.reason(),
                    key + " has another holder; try again later, or wait longer for it",
                    false,
                    false,
                    List.of(),
                    failure.details(),
                    failure);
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
