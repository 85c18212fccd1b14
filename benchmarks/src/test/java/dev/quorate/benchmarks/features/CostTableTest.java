package dev.quorate.benchmarks.features;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.benchmarks.load.Measurement;
import java.util.List;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class CostTableTest {
    @Test
    void theRatioIsOfProcessorTimeAndLeavesOutATurnWithoutAnAnswer() {
        CostTable table = new CostTable(List.of(new CostTable.Row(
                "put",
                List.of(turn(100, 90), turn(100, 90), turn(0, 0)),
                "plain",
                List.of(turn(400, 60), turn(400, 60), turn(400, 60)))));

        assertThat(table.text()).endsWith("|put|100|90|plain|400|60|1.500 +- 0.000|{STALLED_TURN=1}|\n");
    }

    private static Measurement turn(long operations, double cpuMicros) {
        return new Measurement(operations, 1, new Histogram(2), new Histogram(2), new TreeMap<>(), cpuMicros, 0);
    }
}
