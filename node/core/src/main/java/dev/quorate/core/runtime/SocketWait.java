package dev.quorate.core.runtime;

import java.time.Duration;

/**
 * Estimates since when a request has been in its socket, where the node cannot see its age. The loop runs its timers after it has read its sockets. So
 * while a timer is overdue, the loop has not finished a look at them, and whatever its next look finds may have waited since the timer was due.
 *
 * <p>The estimate is too short by up to {@link #TICK}. The timer runs only while clients call. Confined to the event loop.
 */
final class SocketWait {
    static final Duration TICK = Duration.ofMillis(25);

    private final Clock clock;
    private final EventLoop loop;
    private final Runnable onTick;
    private boolean ticking;
    private boolean needed;
    private long dueNanos;
    private long unreadSinceNanos;

    SocketWait(Clock clock, EventLoop loop, Runnable onTick) {
        this.clock = clock;
        this.loop = loop;
        this.onTick = onTick;
    }

    /** The earliest time at which a request that is read now may have arrived. */
    long arrivalNanos() {
        keepTicking();
        long nowNanos = clock.nanos();
        return nowNanos - unreadSinceNanos > 0 ? unreadSinceNanos : nowNanos;
    }

    /** Makes sure that another tick follows. */
    void keepTicking() {
        needed = true;
        if (!ticking) {
            ticking = true;
            tickAfter(TICK);
        }
    }

    private void tickAfter(Duration delay) {
        dueNanos = clock.nanos() + delay.toNanos();
        unreadSinceNanos = dueNanos;
        loop.after(delay, this::tick);
    }

    private void tick() {
        long wasDueNanos = dueNanos;
        if (clock.nanos() - wasDueNanos > TICK.toNanos()) {
            // The requests that arrived during this long pass are read in the next one, which a timer without delay
            // ends.
            tickAfter(Duration.ZERO);
            unreadSinceNanos = wasDueNanos;
        } else if (needed) {
            needed = false;
            tickAfter(TICK);
        } else {
            ticking = false;
        }
        onTick.run();
    }
}
