package dev.quorate.server.metrics;

import dev.quorate.core.runtime.Metrics;
import java.util.Arrays;
import java.util.stream.LongStream;

/** Values counted in buckets. Each holds those above the bound before it, up to its own; the last one has no bound. */
final class LoopHistogram implements Metrics.Histogram {
    private static final long[] POWERS_OF_TWO =
            LongStream.range(0, 39).map(power -> 1L << power).toArray();

    /** In nanoseconds, from 100 µs to 10 s. */
    private static final long[] DURATIONS = LongStream.of(
                    100,
                    250,
                    500,
                    1_000,
                    2_500,
                    5_000,
                    10_000,
                    25_000,
                    50_000,
                    100_000,
                    250_000,
                    500_000,
                    1_000_000,
                    2_500_000,
                    5_000_000,
                    10_000_000)
            .map(micros -> 1000 * micros)
            .toArray();

    private final long[] bounds;
    private final long[] counts;
    private double sum;

    private LoopHistogram(long[] bounds) {
        this.bounds = bounds;
        this.counts = new long[bounds.length + 1];
    }

    /** An empty one with the bounds that suit the metric. */
    static LoopHistogram of(String metric) {
        return new LoopHistogram(isOfDurations(metric) ? DURATIONS : POWERS_OF_TWO);
    }

    /** Durations are recorded in nanoseconds, also those whose name ends in seconds. */
    static boolean isOfDurations(String metric) {
        return metric.endsWith("_nanos") || metric.endsWith("_seconds");
    }

    @Override
    public void record(long value) {
        int bucket = 0;
        while (bucket < bounds.length && value > bounds[bucket]) {
            bucket++;
        }
        counts[bucket]++;
        sum += value;
    }

    int buckets() {
        return counts.length;
    }

    double upperBound(int bucket) {
        return bucket < bounds.length ? (double) bounds[bucket] : Double.POSITIVE_INFINITY;
    }

    long count(int bucket) {
        return counts[bucket];
    }

    long count() {
        return Arrays.stream(counts).sum();
    }

    double sum() {
        return sum;
    }

    LoopHistogram copy() {
        return plus(this, 0);
    }

    /** @param other with the same bounds; its values count {@code factor} times */
    LoopHistogram plus(LoopHistogram other, int factor) {
        LoopHistogram both = new LoopHistogram(bounds);
        Arrays.setAll(both.counts, bucket -> counts[bucket] + factor * other.counts[bucket]);
        both.sum = sum + factor * other.sum;
        return both;
    }

    /** Interpolated within its bucket, as Prometheus does; 0 without values. */
    long quantile(double share) {
        double left = share * count();
        for (int bucket = 0; bucket < bounds.length && left > 0; bucket++) {
            if (left <= counts[bucket]) {
                long lower = bucket == 0 ? 0 : bounds[bucket - 1];
                return lower + Math.round((bounds[bucket] - lower) * left / counts[bucket]);
            }
            left -= counts[bucket];
        }
        return left > 0 ? bounds[bounds.length - 1] : 0;
    }
}
