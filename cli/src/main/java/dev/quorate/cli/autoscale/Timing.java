package dev.quorate.cli.autoscale;

import java.time.Duration;

/** The two times of the controller. All others follow from them. */
record Timing(Duration interval, Duration patience) {
    static final int MOST_FAILURES = 3;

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

    /** How long the machine of a replaced node stays while it does not answer: a day by default, in which most cut lines are repaired. */
    Duration silenceBeforeRelease() {
        return patience.multipliedBy(144);
    }
}
