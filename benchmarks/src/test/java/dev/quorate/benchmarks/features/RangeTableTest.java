package dev.quorate.benchmarks.features;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.features.RangeTable.Row;
import dev.quorate.benchmarks.features.TransactionStore.Kind;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RangeTableTest {
    private static final double NONE = Double.NaN;

    @Test
    void aRowHasItsRatiosToTheOtherStoresAndToItsBase() {
        RangeTable table = table(
                row(RangeCase.page, Kind.THIS_BUILD, 100, 500),
                row(RangeCase.deleted, Kind.THIS_BUILD, 300, 1000),
                row(RangeCase.deleted, Kind.OTHER_BUILD, 3000, 4000),
                row(RangeCase.deleted, Kind.ETCD, 600, 500));

        assertThat(table.text().lines())
                .containsExactly(
                        "| Call | Store | Nodes' CPU, us | p50, ms | CPU to the other | p50 to the other | CPU to etcd"
                                + " | p50 to etcd | CPU to the base | Base | Failed |",
                        "|---|---|---|---|---|---|---|---|---|---|---|",
                        "| page of 20 | this build | 100 | 0.50 |  |  |  |  |  |  | 0 |",
                        "| page behind 500 deleted keys | this build | 300 | 1.00 | 0.100 +- 0.000 | 0.250 +- 0.000"
                                + " | 0.500 +- 0.000 | 2.000 +- 0.000 | 3.000 +- 0.000 | page of 20 | 0 |",
                        "| page behind 500 deleted keys | the other | 3000 | 4.00 |  |  | 5.000 +- 0.000"
                                + " | 8.000 +- 0.000 |  |  | 0 |",
                        "| page behind 500 deleted keys | etcd | 600 | 0.50 |  |  |  |  |  |  | 0 |");
        JsonObject deleted = table.json().get(1).getAsJsonObject();
        assertThat(deleted.get("base").getAsString()).isEqualTo("page");
        assertThat(deleted.getAsJsonObject("cpuToEtcd").get("mean").getAsDouble())
                .isCloseTo(0.5, within(1e-9));
    }

    @Test
    void aFigureThatACaseLacksIsLeftOutAndNothingIsDividedByZero() {
        RangeTable table = table(
                row(RangeCase.event, Kind.THIS_BUILD, NONE, 3000),
                row(RangeCase.idle, Kind.THIS_BUILD, 40, NONE),
                row(RangeCase.idle, Kind.ETCD, 0, NONE));

        assertThat(table.text().lines().skip(2))
                .containsExactly(
                        "| from a put to its event | this build |  | 3.00 | 0 |",
                        "| second of an idle watch | this build | 40 |  | 0 |",
                        "| second of an idle watch | etcd | 0 |  | 0 |");
        assertThat(table.json().toString()).doesNotContain("NaN", "cpuToEtcd");
    }

    @Test
    void figuresAreMediansAndFailuresAddUp() {
        List<RangeCost> rounds = List.of(
                new RangeCost(1, 900, 9000, Map.of("DEADLINE", 2L)),
                new RangeCost(1, 10, 1000, Map.of()),
                new RangeCost(1, 20, 2000, Map.of("DEADLINE", 1L)));

        assertThat(table(new Row(RangeCase.count, Kind.THIS_BUILD, rounds)).text())
                .endsWith("| count of 500 keys | this build | 20 | 2.00 | {DEADLINE=3} |\n");
    }

    private static RangeTable table(Row... rows) {
        return new RangeTable(List.of(rows), 500);
    }

    private static Row row(RangeCase rangeCase, Kind store, double cpuMicros, double p50Micros) {
        return new Row(rangeCase, store, List.of(new RangeCost(1, cpuMicros, p50Micros, Map.of())));
    }
}
