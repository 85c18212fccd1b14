package dev.quorate.core.membership;

import dev.quorate.core.runtime.ClusterClock;

/**
 * What a node has found out about its clock, for operators.
 *
 * @param offsetMillis by which the machine's wall clock is ahead of the cluster's time; negative if it is behind
 * @param setAside whether the node does not use its wall clock because of that
 * @param disagreementMillis by which the clocks differ that a majority would need
 */
public record ClockStatus(ClusterClock.Trust trust, long offsetMillis, boolean setAside, long disagreementMillis) {
    /** Whether a majority of the members answers, but no majority of their clocks agrees. */
    public boolean isDisputed() {
        return disagreementMillis > ClusterClock.TOLERANCE_MILLIS;
    }
}
