package dev.quorate.core.fitness;

import dev.quorate.core.peer.OwnerOrder;
import java.util.Map;
import java.util.TreeMap;

/**
 * The delays that the other event loops of the node have reported to one loop. Peers compare themselves with the worst of them: a loop without writes or
 * calls notices neither a slow disk nor short pauses, and its figure alone would make a peer limp that is no worse. Confined to the event loop.
 */
final class LoopDelays {
    /** A peer limps only above the floor and at four times this node's delay, so the loops need not know smaller ones. */
    private static final long LEAST_NANOS = OwnerOrder.FLOOR_NANOS / 4;

    private final Map<Integer, Long> byLoop = new TreeMap<>();
    private long reportedNanos;

    /** Returns whether this loop's delay has changed enough to be reported, and then takes it as reported. */
    boolean isNews(long ownNanos) {
        long nanos = ownNanos < LEAST_NANOS ? 0 : ownNanos;
        if (4 * Math.abs(nanos - reportedNanos) <= reportedNanos) {
            return false;
        }
        reportedNanos = nanos;
        return true;
    }

    void reported(int loop, long nanos) {
        byLoop.put(loop, nanos < LEAST_NANOS ? 0 : nanos);
    }

    long worstNanos(long ownNanos) {
        return byLoop.values().stream().reduce(ownNanos, Math::max);
    }
}
