package dev.quorate.benchmarks.features;

import static dev.quorate.benchmarks.report.Text.format;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.quorate.benchmarks.features.TransactionStore.Kind;
import dev.quorate.benchmarks.load.Failures;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Ratio;
import dev.quorate.benchmarks.report.Spread;
import dev.quorate.cli.terminal.Json;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of {@code bench transactions}. A column in which no row has a figure is left out.
 *
 * @param roundTrip between the nodes of the distant rows
 */
record TransactionTable(List<Row> rows, Duration roundTrip) {
    record Row(Kind store, TransactionLoad load, List<Measurement> rounds) {}

    private record Column(String title, Function<Row, String> cell) {}

    String text() {
        List<Column> columns = columns()
                .filter(column ->
                        rows.stream().anyMatch(row -> !column.cell.apply(row).isEmpty()))
                .toList();
        return line(columns, Column::title)
                + line(columns, column -> "---")
                + rows.stream()
                        .map(row -> line(columns, column -> column.cell.apply(row)))
                        .collect(Collectors.joining());
    }

    JsonArray json() {
        return Json.array(rows, row -> {
            JsonObject each = new JsonObject();
            each.addProperty("name", row.load.name());
            each.addProperty("store", row.store.text());
            each.addProperty("inFlight", row.load.inFlight());
            if (row.load.distant()) {
                each.addProperty("roundTripMillis", roundTrip.toMillis());
            }
            each.add("rounds", Json.array(row.rounds, Measurement::json));
            return each;
        });
    }

    private Stream<Column> columns() {
        double roundTripMicros = roundTrip.toNanos() / 1e3;
        return Stream.of(
                new Column("Write", row -> row.load.name()),
                new Column("In flight", row -> Integer.toString(row.load.inFlight())),
                new Column("Store", row -> row.store.text()),
                new Column("Op/s", row -> format("%.0f", Spread.median(row.rounds, Measurement::throughput))),
                new Column("To puts", this::toPuts),
                new Column("To the other", row -> toStore(row, Kind.OTHER_BUILD, Measurement::throughput)),
                new Column("To etcd", row -> toStore(row, Kind.ETCD, Measurement::throughput)),
                new Column("p50, ms", row -> median(row, "%.2f", turn -> turn.p50Micros() / 1000)),
                new Column("p50 to the other", row -> toStore(row, Kind.OTHER_BUILD, Measurement::p50Micros)),
                new Column(
                        "Round trips",
                        row -> row.load.distant()
                                ? median(row, "%.1f", turn -> turn.p50Micros() / roundTripMicros)
                                : ""),
                new Column(
                        "Nodes' CPU, us/op",
                        row -> row.load.distant() ? "" : median(row, "%.0f", Measurement::serverCpuMicros)),
                new Column("Failed", TransactionTable::failures));
    }

    private static String line(List<Column> columns, Function<Column, String> cell) {
        return columns.stream().map(cell).collect(Collectors.joining("|", "|", "|\n"));
    }

    /** Of the turns with an answer, since the others have no such figure. */
    private static String median(Row row, String number, ToDoubleFunction<Measurement> figure) {
        List<Measurement> answered =
                row.rounds.stream().filter(turn -> turn.operations() > 0).toList();
        return answered.isEmpty() ? "" : format(number, Spread.median(answered, figure));
    }

    private static String failures(Row row) {
        SortedMap<String, Long> failures =
                Failures.sum(row.rounds.stream().map(turn -> Failures.ofTurn(turn.failures(), turn.throughput())));
        return failures.isEmpty() ? "0" : failures.toString();
    }

    private String toPuts(Row row) {
        return row.load.size() == 1 ? "" : ratio(row, row.store, row.load.asPuts(), Measurement::throughput);
    }

    private String toStore(Row row, Kind base, ToDoubleFunction<Measurement> figure) {
        return row.store.compareTo(base) < 0 ? ratio(row, base, row.load, figure) : "";
    }

    /** Empty if that store has not run that load. */
    private String ratio(Row row, Kind store, TransactionLoad load, ToDoubleFunction<Measurement> figure) {
        return rows.stream()
                .filter(base -> base.store == store && base.load.equals(load))
                .findFirst()
                .flatMap(base -> Ratio.ofAnsweredTurns(row.rounds, base.rounds, figure))
                .map(Ratio::text)
                .orElse("");
    }
}
