package dev.quorate.benchmarks.suite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.report.Latencies;
import dev.quorate.benchmarks.suite.VersusAllocation.Count;
import dev.quorate.benchmarks.suite.VersusResult.Row;
import dev.quorate.benchmarks.suite.VersusResult.Sample;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class VersusResultTest {
    private static Sample turn(double throughput, double cpuMicros, double p99Micros, double idleCores) {
        Latencies response = new Latencies(1000, 0, p99Micros, 0, 0);
        return new Sample(throughput, cpuMicros, response, Map.of(), 0.01, idleCores, new JsonObject());
    }

    /** This build needs half of the processor time in both rounds. The throughput and the p99 vary. */
    private static VersusResult result(double rate) {
        return new VersusResult(List.of(new Row(
                new SuiteCase(SuiteCase.Subject.THREE_PIPELINE, new Mix(95, 5, 0), 100, 64),
                rate,
                List.of(turn(1000, 200, 2000, 0.3), turn(4000, 400, 8000, 0.3)),
                List.of(turn(1000, 400, 4000, 0.1), turn(1000, 800, 4000, 0.1)))));
    }

    @Test
    void atARateTheReportHasProcessorTimeAndLatencyOfBothBuilds() {
        assertThat(result(1000).text())
                .contains(
                        "95/5, 1000 a second | Nodes' CPU, us/op | 300 | 600 | 0.500 +- 0.000 |",
                        "| Median, us | 1,000 | 1,000 | 1.000 +- 0.000 |",
                        "| p99, us | 5,000 | 4,000 | 1.000 +- 1.386 |",
                        "this build 0.10 cores, the other 0.30");
    }

    @Test
    void aTurnWithoutAnAnswerCountsAsAFailure() {
        VersusResult result = result(1000).emptyCopy();
        result.rows().get(0).ours().add(turn(0, 0, 0, 0));
        result.rows().get(0).theirs().add(turn(1000, 400, 4000, 0));

        assertThat(result.text()).contains("Failed operations: 1;", "STALLED_TURN=1}, the other none");
    }

    /** It has used no processor time for an operation, which would pass for a gain. */
    @Test
    void aTurnWithoutAnAnswerIsInNoRatio() {
        VersusResult result = result(1000).emptyCopy();
        result.add(result(1000));
        result.rows().get(0).ours().add(turn(0, 0, 0, 0));
        result.rows().get(0).theirs().add(turn(1000, 400, 4000, 0));
        JsonObject json = new JsonObject();

        result.addTo(json);

        assertThat(json.get("cpuRatio").getAsDouble()).isCloseTo(0.5, within(1e-9));
        assertThat(result.text()).contains("| 0.500 +- 0.000 |");
    }

    @Test
    void atTheMaximumTheReportHasTheThroughput() {
        assertThat(result(0).text())
                .contains("95/5|2,500|2.000 +- 2.773|0.500 +- 0.000|", "|all| |2.000 +- 2.773|0.500 +- 0.000|");
    }

    @Test
    void allocationsAreTheBytesOfAllStartsByTheirOperations() {
        VersusResult result = result(0).emptyCopy();
        result.add(counted(new Count(3_000_000, 1000), new Count(10_000_000, 1000)));
        result.add(counted(new Count(13_000_000, 3000), new Count(10_000_000, 1000)));
        JsonObject json = new JsonObject();

        result.addTo(json);

        assertThat(result.text())
                .contains("95/5, 100 B, 64 in flight|4,000|10,000|0.400|")
                .doesNotContain("jcmd");
        assertThat(json.getAsJsonArray("cases")
                        .get(0)
                        .getAsJsonObject()
                        .get("allocationRatio")
                        .getAsDouble())
                .isCloseTo(0.4, within(1e-9));
    }

    @Test
    void allocationsThatCouldNotBeReadAreInNoRatio() {
        VersusResult result = counted(Count.NOTHING, new Count(10_000_000, 1000));
        JsonObject json = new JsonObject();

        result.addTo(json);

        assertThat(result.text()).contains("64 in flight|-|-|-|", "jcmd could not read the nodes");
        assertThat(json.toString()).doesNotContain("allocationRatio");
    }

    private static VersusResult counted(Count ours, Count theirs) {
        VersusResult result = result(0);
        result.allocations().put(result.rows().get(0).what(), new VersusAllocation(ours, theirs));
        return result;
    }

    @Test
    void theMarginIsThatOfTheThroughputOnlyAtTheMaximum() {
        assertThat(result(0).widestMargin()).isCloseTo(Math.log(4), within(1e-9));
        assertThat(result(1000).widestMargin()).isCloseTo(0, within(1e-9));
    }
}
