package dev.quorate.integration.sdk;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A line with a speed in each direction and a round trip, which all connections of a situation's clients share. It loses nothing. Thread-safe. */
final class SlowLine {
    /** A sender may be this far ahead of the line, so that a late thread leaves no gap on it. */
    private static final long BUFFER_NANOS = MILLISECONDS.toNanos(20);

    final Direction toNodes = new Direction();
    final Direction toClients = new Direction();

    private final long bytesPerSecond;
    private final Duration roundTrip;

    SlowLine(long bytesPerSecond, Duration roundTrip) {
        this.bytesPerSecond = bytesPerSecond;
        this.roundTrip = roundTrip;
    }

    final class Direction {
        private long freeAtNanos = System.nanoTime();
        private long carriedBytes;

        /** Returns when the line can take more. The result completes when these bytes arrive. */
        CompletableFuture<Void> carry(int bytes) {
            long sentAtNanos = reserve(bytes);
            CompletableFuture<Void> arrived = at(sentAtNanos + roundTrip.toNanos() / 2);
            at(sentAtNanos - BUFFER_NANOS).join();
            return arrived;
        }

        private synchronized long reserve(int bytes) {
            carriedBytes += bytes;
            freeAtNanos = Math.max(freeAtNanos, System.nanoTime()) + bytes * 1_000_000_000L / bytesPerSecond;
            return freeAtNanos;
        }

        /** Since the last call. */
        synchronized long takeCarriedBytes() {
            long bytes = carriedBytes;
            carriedBytes = 0;
            return bytes;
        }
    }

    private static CompletableFuture<Void> at(long nanos) {
        return new CompletableFuture<Void>().completeOnTimeout(null, nanos - System.nanoTime(), NANOSECONDS);
    }
}
