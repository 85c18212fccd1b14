package dev.quorate.core.scaling;

import java.time.Duration;

/** The rules of autoscaling (rules.md S1 to S5), one method each, so that a test can take one away and show what it is for. */
public class ScalingRules {
    /** A node above this part of its capacity does what it can, not what it is asked. */
    private static final double SATURATED = 0.9;

    /** Fewer nodes than this part of the cluster are not worth a change. */
    private static final int STEP_PART = 5;

    /** At most this part of the cluster leaves at once, in case the clients were only cut off. */
    private static final int LEAVING_PART = 4;

    /** The work that clients ask for, given the work that is done and the part of its capacity that the median node uses. */
    public double asked(double done, double medianUse) {
        return medianUse > SATURATED ? 2 * done : done;
    }

    /**
     * The work to provide for, given the part of the replicas that is on nodes which are down. New nodes cannot take these slots, so the others do that
     * work on top of their own.
     */
    public double withStandIns(double asked, double downShare) {
        return asked * (1 + downShare);
    }

    /** The size to grow to. All needed nodes join in one plan, since several join faster than one. */
    public int grownTo(int nodes, int needed) {
        return Math.max(needed, nodes + Math.floorDiv(nodes + STEP_PART - 1, STEP_PART));
    }

    /** Whether it is worth a change that so many nodes were enough. */
    public boolean shrinks(int nodes, int enough) {
        return STEP_PART * (nodes - enough) >= nodes;
    }

    /** The size to shrink to. */
    public int shrunkTo(int nodes, int enough) {
        return Math.max(enough, nodes - Math.max(1, nodes / LEAVING_PART));
    }

    /** Not for ever: a node that dies at midnight must not leave the morning's traffic to the night's nodes. */
    public boolean holdsJoins(Duration downFor, Duration wait) {
        return downFor.compareTo(wait) < 0;
    }
}
