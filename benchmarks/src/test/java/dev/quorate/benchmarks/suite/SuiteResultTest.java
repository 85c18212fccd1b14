package dev.quorate.benchmarks.suite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.ServerProcesses;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class SuiteResultTest {
    private static Measurement measurement(long operations, long micros) {
        Histogram histogram = new Histogram(3);
        histogram.recordValueWithCount(micros * 1000, operations);
        return new Measurement(operations, 2.0, histogram, histogram, new TreeMap<>(), 12.34, 5.67);
    }

    @Test
    void suiteComparesEachRoundWithTheEchoOfItsOwnGroup() {
        SuiteResult result = new SuiteResult(3);
        result.startToReady(Duration.ofMillis(900));
        result.memory(SuiteTable.IDLE, new ServerProcesses.Memory(400_000_000, 50_000_000));
        result.memory(SuiteTable.loadedWith(100), new ServerProcesses.Memory(1_000_000_000, 200_000_000));
        result.memory(SuiteTable.loadedWith(1024), new ServerProcesses.Memory(2_000_000_000, 900_000_000));
        SuiteCase reads = new SuiteCase(SuiteCase.Subject.ONE_UNARY, Mix.onlyGets(), 100, 64);
        result.add(reads, measurement(800, 100), measurement(1000, 100));
        result.add(reads, measurement(100, 100), measurement(200, 100));
        result.add(reads, measurement(900, 100), measurement(1000, 100));
        assertThat(result.markdown())
                .contains("| one node, unary, GET, 100 B, 64 in flight | 400 (50-450) | 0.80 (0.50-0.90) | 100 | 100 |")
                .contains("One node was ready 0.90 s after its start.")
                .doesNotContain("must", "goal")
                .contains("| idle | 0.40 | 0.05 |", "| loaded with values of 100 B | 1.00 | 0.20 |")
                .contains("| loaded with values of 1024 B | 2.00 | 0.90 |");
        assertThat(result.json()
                        .getAsJsonArray("cases")
                        .get(0)
                        .getAsJsonObject()
                        .get("ratioToEcho")
                        .getAsDouble())
                .isEqualTo(0.8);
    }

    @Test
    void suiteRunsOnlySelectedCases() {
        assertThat(SuiteCase.groups(100, List.of(1, 64), null)).hasSize(8);
        assertThat(SuiteCase.groups(100, List.of(1, 64), Pattern.compile("three nodes.*50/50.*64")))
                .hasSize(2)
                .allSatisfy(group -> assertThat(group).hasSize(1));
    }
}
