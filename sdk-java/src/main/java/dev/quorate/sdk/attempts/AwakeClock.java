package dev.quorate.sdk.attempts;

import java.util.concurrent.TimeUnit;

/**
 * A clock that stands still while the client's loop is overdue. A pong may lie unread during a garbage collection or a slow callback of the program, and that
 * time says nothing about the node. Confined to the client's loop.
 */
public final class AwakeClock {
    /** Timers are this imprecise on an idle loop. */
    private static final long SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private boolean expecting;
    private long stopsAtNanos;
    private long stalledNanos;

    /** A timer is due then, and will call {@link #woke}. */
    public void expectBy(long dueNanos) {
        expecting = true;
        stopsAtNanos = dueNanos + SLACK_NANOS;
    }

    public void woke(long nowNanos) {
        stalledNanos += overdueNanos(nowNanos);
        expecting = false;
    }

    /** The time, less all stalls so far. */
    long nanos(long nowNanos) {
        return nowNanos - stalledNanos - overdueNanos(nowNanos);
    }

    private long overdueNanos(long nowNanos) {
        return expecting ? Math.max(0, nowNanos - stopsAtNanos) : 0;
    }
}
