package dev.quorate.cli.autoscale;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The times of the controller. All others follow from them.
 *
 * @param silenceBeforeRelease how long the machine of a replaced node stays while it does not answer; null until an operator releases it
 */
record Timing(
        Duration interval, Duration patience, @Nullable Duration silenceBeforeRelease) {
    static final int MOST_FAILURES = 3;

    Timing(Duration interval, Duration patience) {
        this(interval, patience, null);
    }

    /** Heartbeats that a new node must have had before it gets slots; they come about once a second. */
    long beatsBeforeJoin() {
        return Math.max(2, Math.min(10, interval.toSeconds()));
    }

    /** How long new nodes wait for the others of their order, because one plan for all moves fewer slots. */
    Duration gathering() {
        return patience.multipliedBy(3).dividedBy(10);
    }

    /** After {@link #MOST_FAILURES} within this time, no machine is ordered for as long. */
    Duration failureWindow() {
        return patience.multipliedBy(6);
    }
}
