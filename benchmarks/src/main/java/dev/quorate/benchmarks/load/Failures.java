package dev.quorate.benchmarks.load;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Adds up failed operations, which are counted by reason. */
public final class Failures {
    private Failures() {}

    public static void add(Map<String, Long> sum, Map<String, Long> more) {
        more.forEach((reason, count) -> sum.merge(reason, count, Long::sum));
    }

    public static SortedMap<String, Long> sum(Stream<? extends Map<String, Long>> parts) {
        SortedMap<String, Long> sum = new TreeMap<>();
        parts.forEach(part -> add(sum, part));
        return sum;
    }

    public static long total(Map<String, Long> failures) {
        return failures.values().stream().mapToLong(Long::longValue).sum();
    }

    /** A turn without any answer counts as one more, since {@link Ratio#ofAnsweredTurns} leaves it out. */
    public static Map<String, Long> ofTurn(Map<String, Long> failures, double throughput) {
        return throughput > 0 ? failures : sum(Stream.of(failures, Map.of("STALLED_TURN", 1L)));
    }
}
