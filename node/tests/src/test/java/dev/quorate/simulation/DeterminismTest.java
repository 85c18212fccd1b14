package dev.quorate.simulation;

import static dev.quorate.core.Seeds.simulatedSeeds;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One seed gives the same run in this process and in any other. */
class DeterminismTest {
    private static final long[] SEEDS = simulatedSeeds(20);

    /** Both comparisons use it, since each run of the seeds takes several seconds. */
    private static List<String> firstTraces;

    /** Prints the trace of each seed, in another process. */
    static final class Traces {
        private Traces() {}

        public static void main(String[] arguments) {
            traces(Arrays.stream(arguments[0].split(",", -1))
                            .mapToLong(Long::parseLong)
                            .toArray())
                    .forEach(System.out::println);
        }
    }

    private static List<String> traces(long[] seeds) {
        List<String> traces = new ArrayList<>();
        for (long seed : seeds) {
            RunReport report = Simulation.run(seed);
            traces.add(seed + " " + Long.toHexString(report.trace()) + " " + report.events());
        }
        return traces;
    }

    @BeforeAll
    static void runOnce() {
        firstTraces = traces(SEEDS);
    }

    @Test
    void aSeedRunsTheSameWayTwice() {
        assertThat(traces(SEEDS)).isEqualTo(firstTraces);
    }

    @Test
    @Tag("full")
    void aSeedRunsTheSameWayInAnotherProcess() throws IOException, InterruptedException {
        Process other = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        // The process ends before the optimising compiler has paid off.
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Traces.class.getName(),
                        Arrays.stream(SEEDS).mapToObj(Long::toString).collect(Collectors.joining(",")))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        List<String> there = new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .toList();
        assertThat(other.waitFor()).isZero();
        assertThat(there).isEqualTo(firstTraces);
    }

    @Test
    void anotherSeedIsAnotherRun() {
        assertThat(Simulation.run(1).trace()).isNotEqualTo(Simulation.run(2).trace());
    }
}
