package dev.quorate.core.coordination.quorum;

import dev.quorate.core.model.Check;

/**
 * A token bucket, refilled by a clock (repairs per second) or by events (hedges per read). Confined to the event loop.
 */
public final class TokenBucket {
    private final double capacity;
    private double permits;

    public TokenBucket(double capacity) {
        Check.argument(capacity >= 0, "capacity %s is negative", capacity);
        this.capacity = capacity;
        this.permits = capacity;
    }

    public void accrue(double amount) {
        permits = Math.min(capacity, permits + amount);
    }

    public boolean take() {
        if (permits < 1) {
            return false;
        }
        permits--;
        return true;
    }
}
