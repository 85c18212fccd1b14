package dev.quorate.benchmarks.features;

import static dev.quorate.benchmarks.report.Text.format;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.quorate.benchmarks.features.TransactionStore.Kind;
import dev.quorate.benchmarks.load.Failures;
import dev.quorate.benchmarks.load.Ratio;
import dev.quorate.benchmarks.report.Spread;
import dev.quorate.benchmarks.report.Text;
import dev.quorate.cli.terminal.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** The result of {@code bench ranges}. The text leaves out a column in which no row has a figure. */
record RangeTable(List<Row> rows, int keys) {
    record Row(RangeCase rangeCase, Kind store, List<RangeCost> rounds) {}

    /** @param name in JSON */
    private record RatioColumn(String title, String name, Function<Row, Optional<Ratio>> ratio) {}

    String text() {
        Text.Markdown<Row> table = new Text.Markdown<Row>()
                .column("Call", "%s", row -> row.rangeCase.title(keys))
                .column("Store", "%s", row -> row.store.text());
        add(table, "Nodes' CPU, us", row -> median(row, RangeCost::cpuMicros).map(micros -> format("%.0f", micros)));
        add(table, "p50, ms", row -> median(row, RangeCost::p50Micros).map(micros -> format("%.2f", micros / 1000)));
        for (RatioColumn column : ratios()) {
            add(table, column.title, row -> column.ratio.apply(row).map(Ratio::text));
        }
        add(
                table,
                "Base",
                row -> toBase(row).flatMap(ratio -> row.rangeCase.base()).map(base -> base.title(keys)));
        return table.column("Failed", "%s", row -> failures(row).isEmpty() ? "0" : failures(row))
                .of(rows);
    }

    JsonArray json() {
        return Json.array(rows, row -> {
            JsonObject each = new JsonObject();
            each.addProperty("name", row.rangeCase.name());
            each.addProperty("store", row.store.text());
            row.rangeCase.base().ifPresent(base -> each.addProperty("base", base.name()));
            median(row, RangeCost::cpuMicros).ifPresent(micros -> each.addProperty("cpuMicros", micros));
            median(row, RangeCost::p50Micros).ifPresent(micros -> each.addProperty("p50Micros", micros));
            for (RatioColumn column : ratios()) {
                column.ratio.apply(row).ifPresent(ratio -> each.add(column.name, json(ratio)));
            }
            each.add("rounds", Json.array(row.rounds, RangeCost::json));
            return each;
        });
    }

    private static JsonObject json(Ratio ratio) {
        JsonObject json = new JsonObject();
        json.addProperty("mean", ratio.mean());
        json.addProperty("error", ratio.error());
        return json;
    }

    private List<RatioColumn> ratios() {
        return List.of(
                new RatioColumn("CPU to the other", "cpuToOther", to(Kind.OTHER_BUILD, RangeCost::cpuMicros)),
                new RatioColumn("p50 to the other", "p50ToOther", to(Kind.OTHER_BUILD, RangeCost::p50Micros)),
                new RatioColumn("CPU to etcd", "cpuToEtcd", to(Kind.ETCD, RangeCost::cpuMicros)),
                new RatioColumn("p50 to etcd", "p50ToEtcd", to(Kind.ETCD, RangeCost::p50Micros)),
                new RatioColumn("CPU to the base", "cpuToBase", this::toBase));
    }

    private void add(Text.Markdown<Row> table, String title, Function<Row, Optional<String>> cell) {
        if (rows.stream().map(cell).anyMatch(Optional::isPresent)) {
            table.column(title, "%s", row -> cell.apply(row).orElse(""));
        }
    }

    private static Optional<Double> median(Row row, ToDoubleFunction<RangeCost> figure) {
        return Optional.of(Spread.median(row.rounds, figure)).filter(median -> !median.isNaN());
    }

    private static Map<String, Long> failures(Row row) {
        return Failures.sum(row.rounds.stream().map(RangeCost::failures));
    }

    private Function<Row, Optional<Ratio>> to(Kind store, ToDoubleFunction<RangeCost> figure) {
        return row -> row.store.compareTo(store) < 0 ? ratio(row, row.rangeCase, store, figure) : Optional.empty();
    }

    private Optional<Ratio> toBase(Row row) {
        return row.rangeCase.base().flatMap(base -> ratio(row, base, row.store, RangeCost::cpuMicros));
    }

    /** Empty if that store has not run that case, or if no round has a figure above 0 on both sides. */
    private Optional<Ratio> ratio(Row row, RangeCase rangeCase, Kind store, ToDoubleFunction<RangeCost> figure) {
        return rows.stream()
                .filter(other -> other.rangeCase == rangeCase && other.store == store)
                .findFirst()
                .flatMap(other -> Ratio.ofAnsweredTurns(row.rounds, other.rounds, figure));
    }
}
