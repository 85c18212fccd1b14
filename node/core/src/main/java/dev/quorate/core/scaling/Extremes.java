package dev.quorate.core.scaling;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.function.LongBinaryOperator;

/**
 * The least or the greatest value within any recent time. It keeps only values that no later one has reached, so at most one entry for each distinct
 * value.
 */
final class Extremes {
    private record Seen(long nanos, long value) {}

    private final LongBinaryOperator extreme;
    private final ArrayDeque<Seen> seen = new ArrayDeque<>();

    /** @param extreme {@code Math::min} or {@code Math::max} */
    Extremes(LongBinaryOperator extreme) {
        this.extreme = extreme;
    }

    void add(long nanos, long value) {
        while (!seen.isEmpty() && extreme.applyAsLong(seen.getLast().value, value) == value) {
            seen.removeLast();
        }
        seen.add(new Seen(nanos, value));
    }

    /** The extreme of the values that were added within this time; at least the last value counts. */
    long within(Duration time, long nowNanos) {
        for (Seen entry : seen) {
            if (nowNanos - entry.nanos <= time.toNanos()) {
                return entry.value;
            }
        }
        return seen.getLast().value;
    }
}
