package dev.quorate.benchmarks.load;

import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** The measurements of a running load since the last call. Written by the client's thread, read by another. */
public final class Recording {
    private static final long LONGEST_NANOS = Duration.ofMinutes(2).toNanos();
    /** Significant digits of every histogram here: 0.1 %. */
    private static final int DIGITS = 3;

    private final Recorder service = new Recorder(LONGEST_NANOS, DIGITS);
    private final Recorder response = new Recorder(LONGEST_NANOS, DIGITS);
    private final ConcurrentHashMap<String, LongAdder> failures = new ConcurrentHashMap<>();
    private final LongAdder started = new LongAdder();
    private final LongAdder ended = new LongAdder();
    private volatile boolean hasSuccess;

    /** Has the precision of the recorded times, so they can be added to it. */
    public static Histogram emptyHistogram() {
        return new Histogram(DIGITS);
    }

    void start() {
        started.increment();
    }

    /** @param intendedNanos before {@code startNanos} when the generator or the system was late */
    public void success(long intendedNanos, long startNanos, long endNanos) {
        ended.increment();
        service.recordValue(Math.min(LONGEST_NANOS, endNanos - startNanos));
        response.recordValue(Math.min(LONGEST_NANOS, endNanos - intendedNanos));
        if (!hasSuccess) {
            hasSuccess = true;
        }
    }

    /** Since the last call of {@link #take}. */
    boolean hasSuccess() {
        return hasSuccess;
    }

    public void failure(String reason) {
        ended.increment();
        failures.computeIfAbsent(reason, any -> new LongAdder()).increment();
    }

    /** Operations without an outcome so far; exact once nothing starts any more. */
    long inFlight() {
        return started.sum() - ended.sum();
    }

    /** A failure of the generator itself, which never started the operation. */
    void notStarted(String reason) {
        failures.computeIfAbsent(reason, any -> new LongAdder()).increment();
    }

    public record Interval(Histogram service, Histogram response, SortedMap<String, Long> failures) {
        /** Consecutive intervals as one. */
        public static Interval sum(Stream<Interval> intervals) {
            Interval sum = new Interval(emptyHistogram(), emptyHistogram(), new TreeMap<>());
            intervals.forEach(each -> {
                sum.service.add(each.service);
                sum.response.add(each.response);
                Failures.add(sum.failures, each.failures);
            });
            return sum;
        }

        public long failed() {
            return Failures.total(failures);
        }

        /** The part of the operations that succeeded within this time from their intended start; 0 without operations. */
        public double partWithin(Duration limit) {
            long all = response.getTotalCount() + failed();
            return all == 0 ? 0 : (double) response.getCountBetweenValues(0, limit.toNanos()) / all;
        }

        /** The failures as one cell of a CSV file. */
        public String reasons() {
            return failures.entrySet().stream().map(Object::toString).collect(Collectors.joining(" "));
        }
    }

    /** Starts a new interval for the next call of {@link #take}. */
    public void forget() {
        Interval unused = take();
    }

    /** Returns the measurements since the last call, and clears them. */
    public Interval take() {
        SortedMap<String, Long> taken = new TreeMap<>();
        for (Map.Entry<String, LongAdder> entry : failures.entrySet()) {
            long count = entry.getValue().sumThenReset();
            if (count > 0) {
                taken.put(entry.getKey(), count);
            }
        }
        Interval interval = new Interval(service.getIntervalHistogram(), response.getIntervalHistogram(), taken);
        hasSuccess = false;
        return interval;
    }
}
