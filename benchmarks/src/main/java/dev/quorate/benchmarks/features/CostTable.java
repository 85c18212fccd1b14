package dev.quorate.benchmarks.features;

import static dev.quorate.benchmarks.report.Text.format;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.quorate.benchmarks.load.Failures;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Ratio;
import dev.quorate.benchmarks.report.Spread;
import dev.quorate.cli.terminal.Json;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/** Compares loads by the processor time that the nodes spend on each call. */
record CostTable(List<Row> rows) {
    /** The turns of both sides, by round. */
    record Row(String name, List<Measurement> turns, String baseName, List<Measurement> baseTurns) {
        Optional<Ratio> ratio() {
            return Ratio.ofAnsweredTurns(turns, baseTurns, Measurement::serverCpuMicros);
        }
    }

    String text() {
        StringBuilder text = new StringBuilder(
                "|Call|Op/s|Nodes' CPU, us/op|Compared with|Op/s|Nodes' CPU, us/op|Ratio of CPU|Failed|\n"
                        + "|---".repeat(8) + "|\n");
        for (Row row : rows) {
            SortedMap<String, Long> failures = Failures.sum(Stream.concat(row.turns.stream(), row.baseTurns.stream())
                    .map(turn -> Failures.ofTurn(turn.failures(), turn.throughput())));
            text.append(format(
                    "|%s|%s|%s|%s|%s|%s|\n",
                    row.name,
                    cells(row.turns),
                    row.baseName,
                    cells(row.baseTurns),
                    row.ratio().map(Ratio::text).orElse(""),
                    failures.isEmpty() ? "0" : failures));
        }
        return text.toString();
    }

    private static String cells(List<Measurement> turns) {
        List<Measurement> answered =
                turns.stream().filter(turn -> turn.operations() > 0).toList();
        return format("%.0f|", Spread.median(turns, Measurement::throughput))
                + (answered.isEmpty() ? "" : format("%.0f", Spread.median(answered, Measurement::serverCpuMicros)));
    }

    JsonArray json() {
        return Json.array(rows, row -> {
            JsonObject json = new JsonObject();
            json.addProperty("name", row.name);
            json.addProperty("comparedWith", row.baseName);
            row.ratio().ifPresent(ratio -> json.addProperty("cpuRatio", ratio.mean()));
            json.add("rounds", Json.array(row.turns, Measurement::json));
            json.add("baseRounds", Json.array(row.baseTurns, Measurement::json));
            return json;
        });
    }
}
