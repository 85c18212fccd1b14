package dev.quorate.core.peer;

import java.time.Duration;

/**
 * How fast one peer answers reads, or writes. Among owners that {@link OwnerOrder} finds equal, a coordinator asks the faster ones first. One request is
 * timed at a time, so the others need no state here. Confined to the event loop.
 */
final class PeerPace {
    /** A peer is slow if it takes twice as long as another, plus this. Smaller differences are noise. */
    private static final long MARGIN_NANOS = Duration.ofMillis(2).toNanos();

    /** Without a new measurement the latency fades, so that a slow peer is tried again. */
    private static final long HALF_LIFE_NANOS = Duration.ofMillis(500).toNanos();

    /** The refusal of a peer that is overloaded or not ready counts as this much slower than it was. Otherwise it would attract more requests. */
    private static final long REFUSAL_NANOS = Duration.ofMillis(50).toNanos();

    private static final int SMOOTHING = 4;
    private static final long NO_REQUEST = 0;

    private long timedRequest = NO_REQUEST;
    private long timedSinceNanos;
    private long latencyNanos;
    private long measuredAtNanos;

    /** The connection broke, or the peer fell silent. */
    void interrupted() {
        timedRequest = NO_REQUEST;
        latencyNanos = 0;
    }

    boolean isTiming() {
        return timedRequest != NO_REQUEST;
    }

    void time(long operationId, long nowNanos) {
        timedRequest = operationId;
        timedSinceNanos = nowNanos;
    }

    void answered(long operationId, PeerReply reply, long nowNanos) {
        if (operationId != timedRequest) {
            return;
        }
        boolean refused =
                reply.refusal() == PeerReply.Refusal.NOT_READY || reply.refusal() == PeerReply.Refusal.OVERLOADED;
        measured(refused ? REFUSAL_NANOS : 0, nowNanos);
    }

    void timedOut(long operationId, long nowNanos) {
        if (operationId == timedRequest) {
            measured(0, nowNanos);
        }
    }

    private void measured(long penaltyNanos, long nowNanos) {
        long before = fadedNanos(nowNanos);
        latencyNanos = before + (nowNanos - timedSinceNanos + penaltyNanos - before) / SMOOTHING;
        measuredAtNanos = nowNanos;
        timedRequest = NO_REQUEST;
    }

    /** Whether an operation should ask this peer before the other. If neither is preferred, the order of the row decides. */
    boolean isPreferredTo(PeerPace other, long nowNanos) {
        return isMuchFasterThan(other.expectedNanos(nowNanos), nowNanos);
    }

    boolean isMuchFasterThan(long otherNanos, long nowNanos) {
        return otherNanos > 2 * expectedNanos(nowNanos) + MARGIN_NANOS;
    }

    /** The unanswered request counts too, so that a pause of the peer shows before it is over. */
    private long expectedNanos(long nowNanos) {
        return Math.max(fadedNanos(nowNanos), isTiming() ? nowNanos - timedSinceNanos : 0);
    }

    private long fadedNanos(long nowNanos) {
        return latencyNanos >> Math.min(Long.SIZE - 1, (nowNanos - measuredAtNanos) / HALF_LIFE_NANOS);
    }
}
