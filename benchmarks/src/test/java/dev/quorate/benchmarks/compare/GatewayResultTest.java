package dev.quorate.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.benchmarks.compare.GatewayResult.Case;
import dev.quorate.benchmarks.load.Measurement;
import java.util.Map;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class GatewayResultTest {
    private final GatewayResult result = new GatewayResult();

    private void add(Case measured, long operations, Map<String, Long> failures) {
        Histogram latencies = new Histogram(2);
        result.add(measured, new Measurement(operations, 1.0, latencies, latencies, new TreeMap<>(failures), 10, 10));
    }

    @Test
    void theTableHasRatiosAndOnlyTheJsonJudgesThem() {
        add(Case.SDK_GET, 1000, Map.of());
        add(Case.GET, 600, Map.of());
        add(Case.SDK_PUT, 1000, Map.of());
        add(Case.SET, 300, Map.of());
        add(Case.ONE_GATEWAY, 1000, Map.of());
        add(Case.FOUR_GATEWAYS, 900, Map.of("JedisDataException", 1L));

        assertThat(result.table())
                .contains("|0|Java SDK, get|0.600 +- 0.000|\n")
                .contains("|0|Java SDK, put|0.300 +- 0.000|\n")
                .contains("|1|INCR of one key, one gateway|0.900 +- 0.000|\n");
        assertThat(result.json().toString()).containsOnlyOnce("\"met\":true");
    }
}
