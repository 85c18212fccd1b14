package dev.quorate.gateway.steps;

import dev.quorate.sdk.QuorateClient;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The time by which some work has to end. Any thread may read it. */
public final class Deadline {
    private final Loop loop;
    private final long lengthNanos;
    private final long endNanos;

    /** It counts from now. */
    public Deadline(Loop loop, long lengthNanos) {
        this.loop = loop;
        this.lengthNanos = lengthNanos;
        this.endNanos = loop.nanos() + lengthNanos;
    }

    public long lengthNanos() {
        return lengthNanos;
    }

    /** Negative once it has passed. */
    public long leftNanos() {
        return endNanos - loop.nanos();
    }

    /** The time that is left, within the bounds of the SDK's timeouts. */
    public Duration timeout() {
        long leftMillis = TimeUnit.NANOSECONDS.toMillis(leftNanos());
        return Duration.ofMillis(Math.max(1, Math.min(leftMillis, QuorateClient.LONGEST_TIMEOUT.toMillis())));
    }
}
