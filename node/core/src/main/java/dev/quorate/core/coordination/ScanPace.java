package dev.quorate.core.coordination;

import dev.quorate.core.runtime.Clock;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * How fast a scan goes while this node also reads and writes for clients. A million keys take just under a minute. A scan that has
 * lost time, mostly to flushes, goes faster until it has caught up. Confined to the event loop.
 */
final class ScanPace {
    /** Merging and signing a whole page at once would hold other clients up for milliseconds. */
    private static final int KEYS_OF_A_STEP = 128;

    /** Of one scan. The time between its pages comes on top. */
    private static final int KEYS_PER_SECOND = 20_500;

    private static final double WHILE_BEHIND = 1.5;

    /** Shorter delays are ignored: one faster page would gain more time than they have lost. */
    private static final long TOLERATED_NANOS = Duration.ofMillis(50).toNanos();

    /** The most that is made up for; also the time without a page after which the next scan starts afresh. */
    private static final long MOST_BEHIND_NANOS = Duration.ofSeconds(10).toNanos();

    private static final long CLIENTS_REMEMBERED_NANOS = Duration.ofMillis(100).toNanos();

    private final Clock clock;
    private final LongSupplier operations;
    private long operationsSeen;
    private long clientsUntilNanos;
    // Of all scans together, since a node keeps no state for one of them.
    private long behindNanos;
    private long pageEndedNanos;

    /** @param operations counts the reads and writes of clients */
    ScanPace(Clock clock, LongSupplier operations) {
        this.clock = clock;
        this.operations = operations;
    }

    /** Operations in flight are no sign: even a busy node has none in many moments. */
    boolean isBesideClients() {
        long nowNanos = clock.nanos();
        if (operations.getAsLong() != operationsSeen) {
            operationsSeen = operations.getAsLong();
            clientsUntilNanos = nowNanos + CLIENTS_REMEMBERED_NANOS;
        }
        return operationsSeen > 0 && clientsUntilNanos - nowNanos > 0;
    }

    int keysOfAStep() {
        return (int) (KEYS_OF_A_STEP * haste());
    }

    /** Before the next step of a page that has so many keys. */
    Duration pause(long beganNanos, int keys) {
        long nanos = beganNanos + (long) (nanosFor(keys) / haste()) - clock.nanos();
        return nanos > 0 && isBesideClients() ? Duration.ofNanos(nanos) : Duration.ZERO;
    }

    void pageEnded(long beganNanos, int keys) {
        long lostNanos = clock.nanos() - beganNanos - nanosFor(keys);
        behindNanos = Math.max(0, Math.min(MOST_BEHIND_NANOS, behindNanos() + lostNanos));
        pageEndedNanos = clock.nanos();
    }

    private long behindNanos() {
        return clock.nanos() - pageEndedNanos > MOST_BEHIND_NANOS ? 0 : behindNanos;
    }

    private double haste() {
        return behindNanos() > TOLERATED_NANOS ? WHILE_BEHIND : 1;
    }

    private static long nanosFor(int keys) {
        return keys * 1_000_000_000L / KEYS_PER_SECOND;
    }
}
