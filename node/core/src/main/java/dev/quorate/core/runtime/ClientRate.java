package dev.quorate.core.runtime;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The reads and writes a second that one event loop serves for clients. It needs no timer: a measuring window ends at the first call after
 * {@link #WINDOW}. Confined to the event loop.
 */
final class ClientRate {
    static final Duration WINDOW = Duration.ofMillis(200);

    /** The average of a longer window may be outdated, so it counts only until there is a newer one. */
    private static final Duration LONGEST_REMEMBERED = Duration.ofSeconds(1);

    private final Clock clock;
    private final LongSupplier operations;
    private long windowBeganNanos;
    private long operationsBefore;
    private double remembered;
    private double perSecond;

    /** @param operations counts from the start of the process */
    ClientRate(Clock clock, LongSupplier operations) {
        this.clock = clock;
        this.operations = operations;
        this.windowBeganNanos = clock.nanos();
    }

    /** The higher rate of the last two windows, since a short stall of the clients does not make the node idle. */
    double perSecond() {
        long passedNanos = clock.nanos() - windowBeganNanos;
        if (passedNanos >= WINDOW.toNanos()) {
            double latest = (operations.getAsLong() - operationsBefore) * 1e9 / passedNanos;
            boolean recent = passedNanos <= LONGEST_REMEMBERED.toNanos();
            perSecond = recent ? Math.max(latest, remembered) : latest;
            remembered = recent ? latest : 0;
            operationsBefore = operations.getAsLong();
            windowBeganNanos += passedNanos;
        }
        return perSecond;
    }

    boolean hasClients() {
        return perSecond() > 0 || operations.getAsLong() != operationsBefore;
    }
}
