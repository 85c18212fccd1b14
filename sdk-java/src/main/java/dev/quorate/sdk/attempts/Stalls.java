package dev.quorate.sdk.attempts;

import dev.quorate.sdk.routing.OwnerOrder;
import org.jspecify.annotations.Nullable;

/**
 * Judges whether an attempt's node has stalled, and which node is worth leaving it for. Whether the call may leave is decided by {@link Attempts}. Not
 * thread-safe.
 *
 * @param <N> a node
 */
final class Stalls<N extends Target> {
    private static final int MAX_DOUBLINGS = 8;

    private final Route<N> route;
    private final AttemptHistory<N> history;

    Stalls(Route<N> route, AttemptHistory<N> history) {
        this.route = route;
        this.history = history;
    }

    boolean isSilent(Attempt<N> attempt, long nowNanos) {
        return route.silenceNanos(attempt, nowNanos) >= Attempts.SILENT_NANOS;
    }

    /** Whether its address answers on a new connection, while its own stays silent. */
    boolean isStranded(Attempt<N> attempt, long nowNanos) {
        return attempt.sent && route.isOnFormerConnection(attempt) && isSilent(attempt, nowNanos);
    }

    /** Connections take turns on a full line, so a short silence counts only beside a node that answers promptly. */
    boolean isStalled(Attempt<N> attempt, N other, long nowNanos) {
        return isSentAway(attempt)
                || OwnerOrder.isLate(route.silenceNanos(attempt, nowNanos), other.lagNanos(nowNanos));
    }

    private boolean isSentAway(Attempt<N> attempt) {
        return attempt.node.asksForNoKeys() || route.isOnFormerConnection(attempt);
    }

    /**
     * Null unless the attempt's node has stalled. For a write that cannot be hedged, a short silence is not enough. Under overload, a node with a queue would only
     * make the call wait anew, and work twice.
     */
    @Nullable
    N betterThanStalled(Attempt<N> attempt, long nowNanos) {
        boolean quiet =
                route.kind().mayBeHedged() && route.silenceNanos(attempt, nowNanos) > OwnerOrder.HARMLESS_LAG_NANOS;
        N better = quiet || isSentAway(attempt) ? route.betterThan(attempt, nowNanos) : null;
        if (better == null || isSilent(attempt, nowNanos)) {
            return better;
        }
        // An old pong does not show whether the line has filled since.
        boolean compared = isSentAway(attempt) || route.knowsLag(better, nowNanos);
        return compared && isStalled(attempt, better, nowNanos) && !better.isBackedUp() ? better : null;
    }

    /**
     * A node worth leaving a silent one for; null if there is none. Each further return to a node takes twice as long, since it may merely need
     * more time than the patience allows.
     */
    @Nullable
    N otherThan(Attempt<N> attempt, long patienceNanos, long nowNanos) {
        N node = attempt.node;
        N other = route.best(node, nowNanos);
        if (other == null || other.isInTrouble(nowNanos) || history.attemptsAt(other) > 0) {
            history.avoidNone();
            other = route.best(node, nowNanos);
        }
        if (other == null || other.isInTrouble(nowNanos)) {
            return null;
        }
        int doublings = Math.min(history.attemptsAt(other) - 1, MAX_DOUBLINGS);
        boolean tooSoon = doublings > 0 && nowNanos - attempt.startNanos < patienceNanos << doublings;
        boolean later = other.isConnected() && OwnerOrder.isLate(other.lagNanos(nowNanos), node.lagNanos(nowNanos));
        return tooSoon || later ? null : other;
    }
}
