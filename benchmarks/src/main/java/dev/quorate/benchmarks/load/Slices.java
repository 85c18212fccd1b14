package dev.quorate.benchmarks.load;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Records a running load in slices of time, such as seconds. No outcome falls between two slices, and the first one also has those that nothing has taken
 * from the recording before.
 *
 * <p>Slices end at whole multiples of their length, counted from the creation of this object. What the caller does between them, such as asking the nodes
 * for their metrics, therefore does not add up to a drift.
 */
public final class Slices {
    /** What follows when the caller returns after the next slice should have ended. */
    public enum WhenLate {
        /** Slices end at once until they are on time again, so their number gives the time. */
        CATCH_UP,
        /** The missed slices become part of the next one, so none is nearly empty. */
        MERGE
    }

    /** The times are those of {@link System#nanoTime}. */
    public record Slice(Recording.Interval load, long beganNanos, long endedNanos) {
        public double seconds() {
            return secondsAfter(beganNanos);
        }

        /** From that time to the end of the slice. */
        public double secondsAfter(long earlierNanos) {
            return (endedNanos - earlierNanos) / 1e9;
        }
    }

    interface Time {
        long nanos();

        /** Returns at once unless the time is positive. */
        void sleep(long nanos) throws InterruptedException;
    }

    private static final Time SYSTEM = new Time() {
        @Override
        public long nanos() {
            return System.nanoTime();
        }

        @Override
        public void sleep(long nanos) throws InterruptedException {
            TimeUnit.NANOSECONDS.sleep(nanos);
        }
    };

    /** A merging slice does not end within a fifth of its length from now. */
    private static final int SHORTEST_PART = 5;

    private final Recording recording;
    private final long lengthNanos;
    private final WhenLate whenLate;
    private final Time time;
    private final long beganNanos;
    private long lastCutNanos;
    private long endsAwaited;

    public Slices(Load load, Duration length, WhenLate whenLate) {
        this(load.recording(), length, whenLate, SYSTEM);
    }

    Slices(Recording recording, Duration length, WhenLate whenLate, Time time) {
        if (length.isNegative() || length.isZero()) {
            throw new IllegalArgumentException("the length of a slice must be positive, not " + length);
        }
        this.recording = recording;
        this.lengthNanos = length.toNanos();
        this.whenLate = whenLate;
        this.time = time;
        this.beganNanos = time.nanos();
        this.lastCutNanos = beganNanos;
    }

    public static Slices seconds(Load load, WhenLate whenLate) {
        return new Slices(load, Duration.ofSeconds(1), whenLate);
    }

    /** For a counter that is read with each slice. The result tells how much it has grown since the last reading, or since this call. */
    public static LongSupplier growthOf(LongSupplier counter) {
        AtomicLong last = new AtomicLong(counter.getAsLong());
        return () -> {
            long now = counter.getAsLong();
            return now - last.getAndSet(now);
        };
    }

    /** Waits for the end of the current slice, and returns it. */
    public Slice next() throws InterruptedException {
        awaitEnd();
        return cut();
    }

    /** For a caller that has something to do before the {@link #cut}. */
    public void awaitEnd() throws InterruptedException {
        long passedNanos = time.nanos() - beganNanos;
        endsAwaited = switch (whenLate) {
            case CATCH_UP -> endsAwaited + 1;
            case MERGE -> (passedNanos + lengthNanos / SHORTEST_PART) / lengthNanos + 1;
        };
        time.sleep(endsAwaited * lengthNanos - passedNanos);
    }

    /** Ends the current slice now. */
    public Slice cut() {
        Slice slice = new Slice(recording.take(), lastCutNanos, time.nanos());
        lastCutNanos = slice.endedNanos;
        return slice;
    }

    /** The time that the slices so far cover. */
    public Duration recorded() {
        return Duration.ofNanos(lastCutNanos - beganNanos);
    }

    public double secondsSinceStart() {
        return (time.nanos() - beganNanos) / 1e9;
    }
}
