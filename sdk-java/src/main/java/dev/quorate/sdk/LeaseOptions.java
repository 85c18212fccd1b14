package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/** How a {@link Lease} is taken. Immutable. */
public final class LeaseOptions {
    /** No waiting, and no name. */
    public static final LeaseOptions DEFAULT = new LeaseOptions(Duration.ZERO, "", null);

    private static final int MAX_HOLDER_BYTES = 256;

    private final Duration wait;
    private final String holder;
    private final @Nullable Duration timeout;

    private LeaseOptions(Duration wait, String holder, @Nullable Duration timeout) {
        this.wait = wait;
        this.holder = holder;
        this.timeout = timeout;
    }

    /** How long to keep trying while the lease has another holder or the cluster is unavailable. Those who wait get the lease in no particular order. */
    public LeaseOptions withWait(Duration wait) {
        if (requireNonNull(wait, "wait").isNegative()) {
            throw new IllegalArgumentException("wait is " + wait + ", below 0");
        }
        return new LeaseOptions(wait, holder, timeout);
    }

    /** Keeps trying until the thread is interrupted or the client is closed. */
    public LeaseOptions withUnlimitedWait() {
        return withWait(ChronoUnit.FOREVER.getDuration());
    }

    /** A name of at most 256 bytes, such as this process's address, which others read with {@link Bucket#leaseHolder}. Equal names do not share a lease. */
    public LeaseOptions withHolder(String holder) {
        int bytes = Utf8.encode("holder", requireNonNull(holder, "holder")).length;
        if (bytes > MAX_HOLDER_BYTES) {
            throw new IllegalArgumentException("holder has " + bytes + " bytes, more than " + MAX_HOLDER_BYTES);
        }
        return new LeaseOptions(wait, holder, timeout);
    }

    /** The deadline of each request of the lease. Null for the client's. */
    public LeaseOptions withTimeout(@Nullable Duration timeout) {
        Options.checkTimeout(timeout);
        return new LeaseOptions(wait, holder, timeout);
    }

    Duration longestWait() {
        return wait;
    }

    String holder() {
        return holder;
    }

    @Nullable
    Duration timeout() {
        return timeout;
    }
}
