package dev.quorate.core.peer;

import java.time.Duration;

/**
 * What the pings to one peer show (limping.md K3). The lag is the time of the last or the unanswered ping, less the lowest of the connection, so a
 * peer that is merely far away has none. Times are of the {@link AwakeClock}. Confined to the event loop.
 */
final class PeerLag {
    /** While a ping is unanswered or the peer lags, the next one waits this long. */
    private static final long REPEAT_NANOS = Duration.ofMillis(100).toNanos();

    private static final long UNKNOWN = Long.MAX_VALUE;

    private long sent;
    private long answered;
    private long sentAtNanos;
    private long unansweredSinceNanos;
    private long lastNanos;
    private long lowestNanos = UNKNOWN;
    private long recentLowestNanos = UNKNOWN;

    /** Whether another ping is of use now, for a caller that wants one in each interval. */
    boolean isDue(long nowNanos, long intervalNanos) {
        boolean slow = isOpen() || nanos(nowNanos) > OwnerOrder.FLOOR_NANOS;
        return sent == 0 || nowNanos - sentAtNanos >= (slow ? Math.max(REPEAT_NANOS, intervalNanos) : intervalNanos);
    }

    /** Returns the number of the ping. */
    long sent(long nowNanos) {
        if (!isOpen()) {
            unansweredSinceNanos = nowNanos;
        }
        sentAtNanos = nowNanos;
        return ++sent;
    }

    /**
     * An answer also settles the pings before its own, which may be lost.
     *
     * @param roundTripNanos with this node's pauses. Without them it could be below the true distance, and the peer would lag for ever
     */
    void answered(long ping, long awakeNanos, long roundTripNanos) {
        if (ping > answered) {
            answered = ping;
            lastNanos = awakeNanos;
            lowestNanos = Math.min(lowestNanos, roundTripNanos);
            recentLowestNanos = Math.min(recentLowestNanos, roundTripNanos);
            unansweredSinceNanos = sentAtNanos;
        }
    }

    /** The next connection may take another route. */
    void connectionLost() {
        answered = sent;
        lastNanos = 0;
        lowestNanos = UNKNOWN;
        recentLowestNanos = UNKNOWN;
    }

    /** The lowest time since the call before becomes the lowest of the connection. */
    void acceptDistance() {
        if (recentLowestNanos != UNKNOWN) {
            lowestNanos = recentLowestNanos;
            recentLowestNanos = UNKNOWN;
        }
    }

    /** 0 until the first answer, since the distance is unknown. */
    long nanos(long nowNanos) {
        return Math.max(0, Math.max(lastNanos, unansweredNanos(nowNanos)) - lowestNanos);
    }

    /** How much longer than the last ping the unanswered one takes. */
    long overdueNanos(long nowNanos) {
        return lowestNanos == UNKNOWN ? 0 : unansweredNanos(nowNanos) - lastNanos;
    }

    boolean isOpen() {
        return answered < sent;
    }

    private long unansweredNanos(long nowNanos) {
        return isOpen() ? nowNanos - unansweredSinceNanos : 0;
    }
}
