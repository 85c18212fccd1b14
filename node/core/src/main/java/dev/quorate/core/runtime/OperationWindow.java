package dev.quorate.core.runtime;

import dev.quorate.core.model.Check;
import java.time.Duration;

/**
 * Limits the operations that one connection has under way. Begun operations queue in the log and at peers, where nobody takes turns and nothing can be
 * refused, so every other client waits behind them. A fixed limit would starve a connection whose replicas are far away. So the limit grows while more
 * operations do not take longer, and shrinks when they do.
 *
 * <p>It is adjusted after each round, in which as many operations end as the limit allows. Confined to the event loop.
 */
final class OperationWindow {
    /** Enough to fill the messages to peers and the syncs of the log. */
    static final int LEAST = 64;

    /** Operations may always take this long on average. */
    static final Duration HARMLESS = Duration.ofMillis(10);

    /** How much slower than their base operations may become. The limit grows by at most its square root in a round. */
    private static final double FACTOR = 1.5;

    /** A loop also seems to have time while it waits for a processor that other processes use, but seldom for so many rounds in a row. */
    private static final int CONVINCING_ROUNDS = 5;

    private final int least;
    private final long longestNanos;
    private int limit;
    private int underWay;

    /** The average duration of operations that do not wait behind others of this connection. */
    private long baseNanos = Long.MAX_VALUE;

    private int roundsWithTime;
    private boolean slow;
    private boolean endedSinceTick;

    // Of the present round.
    private int ended;
    private long sumNanos;
    private boolean wasFull;

    /**
     * @param least the lowest limit, in the weights of the operations
     * @param longest operations that take longer on average are close to their timeout, so the limit shrinks whatever their base
     */
    OperationWindow(int least, Duration longest) {
        this.least = least;
        this.limit = least;
        this.longestNanos = longest.toNanos();
    }

    /** Ask only for an operation that would start otherwise: the limit grows only if it has held one back. */
    boolean holdsBack() {
        wasFull |= underWay >= limit;
        return underWay >= limit;
    }

    void began(int weight) {
        underWay += weight;
    }

    /** Returns whether the round is complete; then {@link #endRound} follows. */
    boolean ended(int weight, long tookNanos) {
        Check.state(underWay >= weight, "more operations of a connection ended than began");
        underWay -= weight;
        endedSinceTick = true;
        sumNanos += weight * tookNanos;
        ended += weight;
        return ended >= limit;
    }

    /** @param loopHadTime whether the loop spent little of the round on clients, so that the operations waited for disks or the network */
    void endRound(boolean loopHadTime) {
        long averageNanos = sumNanos / ended;
        roundsWithTime = limit == least && loopHadTime ? roundsWithTime + 1 : 0;
        // If the base followed a delay that busy connections cause, they would raise each other's limits without end.
        if (averageNanos < baseNanos || limit == least && !wasFull || roundsWithTime >= CONVINCING_ROUNDS) {
            baseNanos = averageNanos;
        }
        double allowedNanos =
                Math.min((double) longestNanos, Math.max((double) HARMLESS.toNanos(), FACTOR * baseNanos));
        slow = averageNanos > allowedNanos;
        if (slow || wasFull) {
            // If the operations wait behind each other, their duration is proportional to the limit.
            double change = Math.max(0.5, Math.min(FACTOR, allowedNanos / Math.max(1, averageNanos)));
            // One quick round may be luck, and a limit that overshoots delays every other client for a round.
            limit = Math.max(least, (int) (limit * (change > 1 ? Math.sqrt(change) : change)));
        }
        ended = 0;
        sumNanos = 0;
        wasFull = false;
    }

    /** Call regularly while operations wait. Those that hang at a silent peer must not hold up the others until they time out. */
    void tick() {
        if (underWay >= limit && !endedSinceTick && !slow) {
            limit += least;
        }
        endedSinceTick = false;
    }
}
