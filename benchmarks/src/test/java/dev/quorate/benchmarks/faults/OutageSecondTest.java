package dev.quorate.benchmarks.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.benchmarks.faults.OutageSecond.Stage;
import dev.quorate.benchmarks.load.Recording;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class OutageSecondTest {
    private static OutageSecond second(SortedMap<String, Long> failures, Long... cpuMicros) {
        Histogram response = new Histogram(3);
        response.recordValueWithCount(2_000_000, 50);
        return new OutageSecond(
                OutageSecond.Stage.REPLAY,
                12.04,
                new Recording.Interval(response, response, failures),
                7,
                List.of(cpuMicros));
    }

    @Test
    void lineMatchesTheHeaderAndHasTheProcessorTimeOfOneSecond() {
        SortedMap<String, Long> failures = new TreeMap<>(Map.of("DEADLINE", 2L, "OVERLOADED", 1L));
        OutageSecond before = second(new TreeMap<>(), 1_000_000L, 5_000_000L);
        String line = second(failures, 1_300_000L, 40_000L).csv(1, before);
        assertThat(line).isEqualTo("1,12.0,replay,50,2.0,2.0,2.0,3,7,300,40,DEADLINE=2 OVERLOADED=1");
        assertThat(line.split(",", -1)).hasSameSizeAs(OutageSecond.header(2).split(",", -1));
    }

    @Test
    void failuresOfAllSecondsAreAddedUpByReason() {
        assertThat(Recording.Interval.sum(Stream.of(Map.of("DEADLINE", 2L), Map.of("DEADLINE", 3L, "MISSING", 1L))
                                .map(failures -> second(new TreeMap<>(failures)).load()))
                        .failures())
                .isEqualTo(Map.of("DEADLINE", 5L, "MISSING", 1L));
    }

    @Test
    void aRoundLeavesOutItsBeginningAndCountsSecondsFromTheOutage() {
        Recording.Interval good = second(new TreeMap<>()).load();
        Recording.Interval bad = second(new TreeMap<>(Map.of("DEADLINE", 2L))).load();
        OutageRound.Impact impact = OutageRound.Impact.of(List.of(
                new OutageSecond(Stage.BEGIN, 1, bad, 0, List.of()),
                new OutageSecond(Stage.QUIET, 2, bad, 99, List.of()),
                new OutageSecond(Stage.AWAY, 3, good, 5, List.of()),
                new OutageSecond(Stage.STARTING, 4, bad, 7, List.of()),
                new OutageSecond(Stage.REPLAY, 5, good, 0, List.of())));
        assertThat(impact.operations()).isEqualTo(200);
        assertThat(impact.failedBy()).isEqualTo(Map.of("DEADLINE", 4L));
        assertThat(impact.lastFailureSecond()).isEqualTo(2);
        assertThat(impact.mostHints()).isEqualTo(7);
    }
}
