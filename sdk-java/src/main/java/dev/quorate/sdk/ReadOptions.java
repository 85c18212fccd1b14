package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How one read is done. Null means the bucket's or the client's default.
 *
 * @param r replicas that must answer; overrides the level
 * @param pr owners among them that must answer
 * @param timeout the deadline of the whole call, retries included
 * @param mode which nodes count
 * @param touch moves the expiry of each value that has one to this time from now, 1 ms to 3650 days, unless that gains less than a tenth of
 *     it. Makes no conflict, and never shortens a life.
 */
public record ReadOptions(
        Consistency consistency,
        @Nullable Integer r,
        @Nullable Integer pr,
        @Nullable Duration timeout,
        Mode mode,
        @Nullable Duration touch) {
    public static final ReadOptions DEFAULT = new ReadOptions(Consistency.DEFAULT, null, null, null, Mode.DEFAULT);

    public ReadOptions {
        requireNonNull(consistency, "consistency");
        requireNonNull(mode, "mode");
        Options.checkQuorum("r", r);
        Options.checkQuorum("pr", pr);
        Options.checkTimeout(timeout);
        Options.checkLifetime("touch", touch);
    }

    /** Without {@code touch}. */
    public ReadOptions(
            Consistency consistency, @Nullable Integer r, @Nullable Integer pr, @Nullable Duration timeout, Mode mode) {
        this(consistency, r, pr, timeout, mode, null);
    }

    public ReadOptions withConsistency(Consistency consistency) {
        return new ReadOptions(consistency, r, pr, timeout, mode, touch);
    }

    public ReadOptions withR(int replicas) {
        return new ReadOptions(consistency, replicas, pr, timeout, mode, touch);
    }

    public ReadOptions withPr(int owners) {
        return new ReadOptions(consistency, r, owners, timeout, mode, touch);
    }

    /** Null for the client's. */
    public ReadOptions withTimeout(@Nullable Duration timeout) {
        return new ReadOptions(consistency, r, pr, timeout, mode, touch);
    }

    public ReadOptions withMode(Mode mode) {
        return new ReadOptions(consistency, r, pr, timeout, mode, touch);
    }

    /** Null for a read that changes no expiry. */
    public ReadOptions withTouch(@Nullable Duration touch) {
        return new ReadOptions(consistency, r, pr, timeout, mode, touch);
    }
}
