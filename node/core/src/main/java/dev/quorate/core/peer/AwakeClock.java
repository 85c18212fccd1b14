package dev.quorate.core.peer;

import dev.quorate.core.runtime.Clock;

/**
 * A monotonic clock that stands still while its event loop is overdue for a timer. Waits for peers and for the disk are measured with it, so that a
 * node does not blame them for its own pauses. Confined to the event loop.
 */
public final class AwakeClock {
    private final Clock clock;
    private boolean expecting;
    private long dueNanos;
    private long pausedNanos;

    AwakeClock(Clock clock) {
        this.clock = clock;
    }

    public long nanos() {
        return at(clock.nanos());
    }

    /** For a caller that has just read the ordinary clock. */
    long at(long nowNanos) {
        return nowNanos - pausedNanos - overdueNanos(nowNanos);
    }

    /** How late the loop is for the expected timer. */
    public long overdueNanos(long nowNanos) {
        return expecting ? Math.max(0, nowNanos - dueNanos) : 0;
    }

    /** The loop runs, and has set the timer anew. Both times are of the ordinary clock. */
    public void expectTimer(long nowNanos, long nextDueNanos) {
        pausedNanos += overdueNanos(nowNanos);
        expecting = true;
        dueNanos = nextDueNanos;
    }
}
