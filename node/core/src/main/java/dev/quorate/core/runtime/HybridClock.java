package dev.quorate.core.runtime;

/**
 * Hybrid logical clock: 48 bits of Unix milliseconds, 16 bits of counter. It follows observed times, and goes back
 * only from far ahead of the cluster's time. Safety does not depend on its order. After Kulkarni et al., "Logical Physical Clocks", 2014. Confined
 * to the event loop.
 */
public final class HybridClock {
    /** A remote time further ahead than this is ignored, so that one wrong clock does not affect the others. */
    public static final long MAX_AHEAD_MILLIS = 60_000;

    /** Following peers and restarting never put the clock this far ahead, so only a wrong time can have done that. */
    private static final long FAR_AHEAD_MILLIS = 2 * MAX_AHEAD_MILLIS;

    private final Clock clock;
    private final Metrics.Counter tooFarAhead;
    private long last;
    // The highest time that a stored mark or the change log relies on.
    private long pinned;

    public HybridClock(Clock clock, Metrics metrics) {
        this.clock = clock;
        this.tooFarAhead = metrics.counter("clock_too_far_ahead_total", "Remote times over 60 s ahead, ignored");
    }

    /**
     * Sets the first time that may be issued, since a former process of this node issued earlier ones (rules.md A15).
     */
    public void startAt(long hybridTime) {
        last = Math.max(last, hybridTime);
        pinned = Math.max(pinned, hybridTime);
    }

    /** Greater than everything issued or followed so far. */
    public long next() {
        last = Math.max(ofMillis(clock.wallMillis()), last + 1);
        return last;
    }

    /** As {@link #next}, and greater than that time too, however far ahead it is. The clock does not follow it. */
    public long nextAfter(long earlier) {
        return Math.max(next(), earlier + 1);
    }

    /** The present: at least everything issued or followed so far. Issues nothing. */
    public long last() {
        return Math.max(last, ofMillis(clock.wallMillis()));
    }

    /** How far the times that it issues are ahead of that reading of the wall clock. */
    public long leadMillis(long wallMillis) {
        return Math.max(0, millisOf(last) - wallMillis);
    }

    /** The present by the wall clock alone. */
    public long wall() {
        return ofMillis(clock.wallMillis());
    }

    /** Whether only a wrong time can have led to that one. */
    public boolean isFarAhead(long hybridTime) {
        return millisOf(hybridTime) > clock.wallMillis() + FAR_AHEAD_MILLIS;
    }

    /** Whether this clock itself is far ahead. */
    public boolean isFarAhead() {
        return isFarAhead(last);
    }

    /** Whether {@link #windBack} would go below a time that was given to {@link #startAt}. */
    public boolean isPinnedFarAhead() {
        return isFarAhead(pinned);
    }

    /** Returns to the wall clock, and will issue times below those that it has issued. */
    public void windBack() {
        pinned = isPinnedFarAhead() ? 0 : pinned;
        last = Math.max(wall(), pinned);
    }

    /** Follows the clock of another event loop, unless that has yet to be wound back. */
    public void catchUpWith(long hybridTime) {
        if (hybridTime > last && !isFarAhead(hybridTime)) {
            last = hybridTime;
        }
    }

    /** Follows a time that another node issued. */
    public void observe(long remote) {
        if (remote > last) {
            if (millisOf(remote) > clock.wallMillis() + MAX_AHEAD_MILLIS) {
                tooFarAhead.increment();
            } else {
                last = remote;
            }
        }
    }

    public static long ofMillis(long unixMillis) {
        return unixMillis << 16;
    }

    public static long millisOf(long hybridTime) {
        return hybridTime >>> 16;
    }
}
