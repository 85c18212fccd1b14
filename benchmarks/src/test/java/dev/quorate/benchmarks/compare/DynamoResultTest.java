package dev.quorate.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.benchmarks.compare.DynamoEmulator.Kind;
import dev.quorate.benchmarks.load.Measurement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class DynamoResultTest {
    private final DynamoResult result = new DynamoResult(List.of(Kind.dynalite, Kind.dynoxide));

    private static Measurement turn(long operations, Map<String, Long> failures) {
        Histogram latencies = new Histogram(2);
        return new Measurement(operations, 1.0, latencies, latencies, new TreeMap<>(failures), 100, 10);
    }

    @Test
    void dividesTheProcessorTimeAndComparesWithEachEmulatorThatAnswered() {
        DynamoResult.Row get = result.newRow("GetItem", 100, 64);
        get.addOwn(turn(1000, Map.of()), 600, 400);
        get.add(Kind.dynalite, turn(2000, Map.of()));
        get.add(Kind.dynoxide, turn(250, Map.of()));
        DynamoResult.Row transaction = result.newRow("TransactWriteItems", 400_000, 4);
        transaction.addOwn(turn(10, Map.of("ThrottlingException", 2L)), 100, 400);
        transaction.add(Kind.dynoxide, turn(0, Map.of()));
        result.addCreation(Duration.ofMillis(250));

        assertThat(result.text().lines())
                .contains(
                        "| GetItem | 100 | 64 | 1000 | 0.0 | 60 | 40 | 1.50 | 0.500 +- 0.000 | 4.000 +- 0.000 | 0 |",
                        "| TransactWriteItems | 400,000 | 4 | 10 | 0.0 | 20 | 80 | 0.25 | - | - |"
                                + " Quorate {ThrottlingException=2}, dynoxide {STALLED_TURN=1} |",
                        "A new table answered after 250 (250-250) ms.");
        assertThat(result.json().toString()).contains("\"gatewayCpuToNodes\":1.5", "\"dynalite\":{\"ratio\":0.5,");
    }
}
