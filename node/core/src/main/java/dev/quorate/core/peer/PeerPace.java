package dev.quorate.core.peer;

import java.time.Duration;

/**
 * How fast one peer answers reads, and how long ago it came back. A coordinator compares these to choose the replicas that it asks first. One read is
 * timed at a time, so the others need no state here. Confined to the event loop.
 */
final class PeerPace {
    /** A peer that has answered for a shorter time may be a new process, which is slow at first and lacks the writes that it missed. */
    private static final long RAMP_NANOS = Duration.ofSeconds(30).toNanos();

    /** Peers whose first answers are this close count as equally old, as they all do for a node that has just started. */
    private static final long SAME_AGE_NANOS = Duration.ofSeconds(3).toNanos();

    /** A peer is slow if it takes twice as long as another, plus this. Smaller differences are noise. */
    private static final long MARGIN_NANOS = Duration.ofMillis(2).toNanos();

    /** Without a new measurement the latency fades, so that a slow peer is tried again. */
    private static final long HALF_LIFE_NANOS = Duration.ofMillis(500).toNanos();

    /** A refusal for overload counts as this much slower than it was. Otherwise it would attract more reads. */
    private static final long OVERLOAD_NANOS = Duration.ofMillis(50).toNanos();

    private static final int SMOOTHING = 4;
    private static final long NO_READ = 0;

    private boolean answers;
    private long answersSinceNanos;
    private long timedRead = NO_READ;
    private long timedSinceNanos;
    private long latencyNanos;
    private long measuredAtNanos;

    void heard(long nowNanos) {
        if (!answers) {
            answers = true;
            answersSinceNanos = nowNanos;
        }
    }

    /** The connection broke, or the peer fell silent. Its ramp begins with its next answer. */
    void interrupted() {
        answers = false;
        timedRead = NO_READ;
        latencyNanos = 0;
    }

    boolean isTiming() {
        return timedRead != NO_READ;
    }

    void time(long operationId, long nowNanos) {
        timedRead = operationId;
        timedSinceNanos = nowNanos;
    }

    void answered(long operationId, PeerReply reply, long nowNanos) {
        if (operationId != timedRead) {
            return;
        }
        if (reply.refusal() == PeerReply.Refusal.NOT_READY) {
            // A peer that starts or recovers refuses quickly. Its ramp must not pass meanwhile.
            interrupted();
        } else {
            measured(reply.refusal() == PeerReply.Refusal.OVERLOADED ? OVERLOAD_NANOS : 0, nowNanos);
        }
    }

    void timedOut(long operationId, long nowNanos) {
        if (operationId == timedRead) {
            measured(0, nowNanos);
        }
    }

    private void measured(long penaltyNanos, long nowNanos) {
        long before = fadedNanos(nowNanos);
        latencyNanos = before + (nowNanos - timedSinceNanos + penaltyNanos - before) / SMOOTHING;
        measuredAtNanos = nowNanos;
        timedRead = NO_READ;
    }

    /**
     * Whether a read should ask this peer before the other. If neither is preferred, the order of the row decides.
     *
     * @param draw from 0 to 1, spread evenly over the reads; a peer on its ramp competes for those with a low one
     */
    boolean isPreferredTo(PeerPace other, double draw, long nowNanos) {
        long age = ageNanos(nowNanos);
        long otherAge = other.ageNanos(nowNanos);
        if (Math.abs(age - otherAge) > SAME_AGE_NANOS) {
            // The share is relative, because in a rolling restart all peers may be on their ramps.
            double ratio = (double) Math.min(age, otherAge) / Math.max(age, otherAge);
            if (draw >= ratio * ratio) {
                return age > otherAge;
            }
        }
        return other.expectedNanos(nowNanos) > 2 * expectedNanos(nowNanos) + MARGIN_NANOS;
    }

    private long ageNanos(long nowNanos) {
        return answers ? Math.min(RAMP_NANOS, nowNanos - answersSinceNanos) : 0;
    }

    /** The unanswered read counts too, so that a pause of the peer shows before it is over. */
    private long expectedNanos(long nowNanos) {
        return Math.max(fadedNanos(nowNanos), isTiming() ? nowNanos - timedSinceNanos : 0);
    }

    private long fadedNanos(long nowNanos) {
        return latencyNanos >> Math.min(Long.SIZE - 1, (nowNanos - measuredAtNanos) / HALF_LIFE_NANOS);
    }
}
