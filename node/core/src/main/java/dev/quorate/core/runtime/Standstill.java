package dev.quorate.core.runtime;

import java.time.Duration;

/**
 * Notices that an event loop has stood still, as under SIGSTOP or in a long garbage collection, so that the node begins no write whose caller has given up
 * meanwhile (limping.md K10). Unlike {@link SocketWait}, it also watches a loop that no client calls. Confined to the event loop.
 *
 * <p>A request does not show its age, so a fresh one may be taken for old. A standstill therefore shortens no timeout, and refuses only a write whose whole
 * timeout it may have used up.
 */
public final class Standstill {
    /** In place of a moment, for a request that no standstill has held up. */
    public static final long NONE = Long.MIN_VALUE;

    /** A tick that is late by more than this shows a standstill. That counts from the tick before, so it is too long by up to as much. */
    static final Duration TICK = Duration.ofMillis(100);

    /** Any longer standstill is noticed, wherever between two ticks it begins. */
    public static final Duration MIN_NOTICED = TICK.multipliedBy(2);

    /** A backlog takes several looks at the sockets. Together these are shorter than the delay after which a client repeats a refused write. */
    static final int LOOKS = 5;

    static final Duration LOOK_INTERVAL = Duration.ofMillis(10);

    /** After a shorter standstill, hardly a write has so short a timeout that it is refused. */
    private static final Duration DELAYS_PONGS = Duration.ofMillis(500);

    private final Clock clock;
    private final EventLoop loop;
    private final Metrics.Counter refused;
    private boolean watching;
    private long tickedNanos;
    private long dueNanos;
    private long stoodNanos;
    private int looksLeft;

    public Standstill(Clock clock, EventLoop loop, Metrics metrics) {
        this.clock = clock;
        this.loop = loop;
        this.refused = metrics.counter(
                "admission_late_writes_total",
                "Writes refused: their timeout may have passed while the node was paused");
    }

    /** Call once, before the loop reads requests. */
    public void watch() {
        watching = true;
        tickAfter(clock.nanos(), TICK);
    }

    /** Since when a request that is read now may have waited in its socket; {@link #NONE} unless the loop has just stood still. */
    public long unreadSinceNanos() {
        long nowNanos = clock.nanos();
        long unreadNanos = Math.max(stoodNanos, unnoticedNanos(nowNanos));
        return unreadNanos == 0 ? NONE : nowNanos - unreadNanos;
    }

    /** For a write that would begin as it is read. Counts a refusal. */
    public boolean refusesWrite(Duration timeout) {
        return refusesWrite(unreadSinceNanos(), timeout);
    }

    boolean refusesWrite(long unreadSinceNanos, Duration timeout) {
        boolean over = unreadSinceNanos != NONE
                && Duration.ofNanos(clock.nanos() - unreadSinceNanos).compareTo(timeout) >= 0;
        if (over) {
            refused.increment();
        }
        return over;
    }

    /**
     * Sends a pong at once, or after the looks of a long standstill. A pong brings a client's writes back to this node, and each refusal would cost it a retry.
     */
    public void whenPongIsDue(Runnable pong) {
        awaitLooks(pong, LOOKS + 1);
    }

    private void awaitLooks(Runnable pong, int waitsLeft) {
        if (waitsLeft == 0 || Math.max(unnoticedNanos(clock.nanos()), stoodNanos) < DELAYS_PONGS.toNanos()) {
            pong.run();
        } else {
            loop.after(LOOK_INTERVAL, () -> awaitLooks(pong, waitsLeft - 1));
        }
    }

    /** The length of a standstill after which no tick has run yet, or 0. The loop may read its sockets before it runs its timers. */
    private long unnoticedNanos(long nowNanos) {
        return watching && nowNanos - dueNanos > TICK.toNanos() ? nowNanos - tickedNanos : 0;
    }

    private void tick() {
        long nowNanos = clock.nanos();
        long foundNanos = unnoticedNanos(nowNanos);
        looksLeft = Math.max(0, looksLeft - 1);
        // Standstills do not add up, or a loop that is late again and again would come to refuse all writes.
        if (looksLeft == 0 || foundNanos > stoodNanos) {
            stoodNanos = foundNanos;
            looksLeft = foundNanos == 0 ? 0 : LOOKS;
        }
        tickAfter(nowNanos, looksLeft == 0 ? TICK : LOOK_INTERVAL);
    }

    private void tickAfter(long nowNanos, Duration delay) {
        tickedNanos = nowNanos;
        dueNanos = nowNanos + delay.toNanos();
        loop.after(delay, this::tick);
    }
}
