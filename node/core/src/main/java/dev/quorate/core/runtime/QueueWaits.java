package dev.quorate.core.runtime;

import java.time.Duration;

/**
 * What became of the operations that left the queues of clients in the last half to whole second: how long they had waited, and how many were refused. It
 * needs no timer. Confined to the event loop.
 */
final class QueueWaits {
    static final Duration PERIOD = Duration.ofMillis(500);

    private static final class Sums {
        long operations;
        long refused;
        long waitedNanos;
    }

    private Sums present = new Sums();
    private Sums previous = new Sums();
    private long period;

    void left(long nowNanos, long waitedNanos, boolean refused) {
        advance(nowNanos);
        present.operations++;
        present.refused += refused ? 1 : 0;
        present.waitedNanos += waitedNanos;
    }

    long averageNanos(long nowNanos) {
        advance(nowNanos);
        return (present.waitedNanos + previous.waitedNanos) / Math.max(1, present.operations + previous.operations);
    }

    /** Below 100 if any operation was refused. */
    long servedPercent(long nowNanos) {
        advance(nowNanos);
        long operations = present.operations + previous.operations;
        return operations == 0 ? 100 : 100 * (operations - present.refused - previous.refused) / operations;
    }

    private void advance(long nowNanos) {
        long now = Math.floorDiv(nowNanos, PERIOD.toNanos());
        if (now != period) {
            previous = now == period + 1 ? present : new Sums();
            present = new Sums();
            period = now;
        }
    }
}
