package dev.quorate.core.antientropy;

import java.time.Duration;

/**
 * How long an exchange lets hints go first: one interval, and then another for as long as each leaves fewer hints than the one before. So hints that are
 * stuck, or arrive as fast as they are delivered, cannot keep replicas from being compared. Confined to the event loop.
 */
final class HintWait {
    private final long intervalNanos;
    private boolean waiting;
    private boolean firstInterval;
    private long untilNanos;
    private long backlogBefore;

    HintWait(Duration interval) {
        this.intervalNanos = interval.toNanos();
    }

    void begin(long nowNanos) {
        waiting = true;
        firstInterval = true;
        untilNanos = nowNanos + intervalNanos;
        backlogBefore = 0;
    }

    void end() {
        waiting = false;
    }

    /** Call regularly with the number of undelivered hints. */
    void observe(long nowNanos, long backlog) {
        if (firstInterval) {
            // Senders announce their hints one after the other.
            backlogBefore = Math.max(backlogBefore, backlog);
        }
        if (waiting && nowNanos - untilNanos >= 0) {
            waiting = backlog > 0 && backlog < backlogBefore;
            firstInterval = false;
            untilNanos = nowNanos + intervalNanos;
            backlogBefore = backlog;
        }
    }

    boolean isWaiting() {
        return waiting;
    }
}
