package dev.quorate.core.replica;

/** The decisions that hide a slow node from clients (limping.md), each in one method without state. Overridden only by planted mistakes. */
public class LimpingRules {
    private static final int FACTOR = 4;

    /** Whether a peer counts as much faster than this node. The limit is relative, or all nodes would limp on slow disks (K1). */
    public boolean isMuchFaster(long peerDelayNanos, long ownDelayNanos) {
        return ownDelayNanos > FACTOR * peerDelayNanos;
    }

    /** Whether a coordinator starts no write while the owners that it needs are quiet. A write that it sent into a cut would have an unknown outcome (K5). */
    public boolean waitsForQuietOwners() {
        return true;
    }

    /** Whether a limping coordinator leaves its linearizable requests to a fit owner. Each round needs its own vote, which may never come (K5). */
    public boolean standsBack() {
        return true;
    }
}
