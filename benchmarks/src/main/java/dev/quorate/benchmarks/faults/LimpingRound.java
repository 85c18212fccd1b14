package dev.quorate.benchmarks.faults;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorate.benchmarks.load.Failures;
import dev.quorate.benchmarks.load.Recording;
import dev.quorate.benchmarks.report.Latencies;
import dev.quorate.benchmarks.report.Text;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.TypeName;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.stream.Stream;

/**
 * What a client noticed of one fault.
 *
 * @param latencies of the successful operations in each bucket, from their intended start
 * @param status the problems that {@code kvctl cluster status} showed
 */
record LimpingRound(
        String fault,
        Map<TypeName, Latencies> latencies,
        long succeeded,
        SortedMap<String, Long> failures,
        String status) {

    static LimpingRound of(
            String fault,
            Map<TypeName, Recording.Interval> during,
            SortedMap<String, Long> failedLater,
            String status) {
        Map<TypeName, Latencies> latencies = new EnumMap<>(TypeName.class);
        during.forEach((type, interval) -> latencies.put(type, Latencies.of(interval.response())));
        Recording.Interval all = Recording.Interval.sum(during.values().stream());
        SortedMap<String, Long> failures = Failures.sum(Stream.of(all.failures(), failedLater));
        return new LimpingRound(fault, latencies, all.response().getTotalCount(), failures, status);
    }

    /** @param status the JSON of {@code kvctl cluster status}; empty if the command reached no node */
    static String problems(String status) {
        if (status.isBlank()) {
            return "no answer";
        }
        StringJoiner problems = new StringJoiner(", ").setEmptyValue("-");
        for (JsonElement element :
                JsonParser.parseString(status).getAsJsonObject().getAsJsonArray("members")) {
            JsonObject member = element.getAsJsonObject();
            String id = member.get("id").getAsString();
            if (member.has("limp")) {
                String cause = member.getAsJsonObject("limp").get("cause").getAsString();
                problems.add(id + " limps: " + cause.toLowerCase(Locale.ROOT).replace('_', ' '));
            } else if (!member.get("problem").getAsString().isEmpty()) {
                problems.add(id + " is unreachable");
            }
        }
        return problems.toString();
    }

    private double slowestMicros() {
        return latencies.values().stream()
                .mapToDouble(Latencies::maxMicros)
                .max()
                .orElse(0);
    }

    static String table(List<LimpingRound> rounds) {
        Text.Markdown<LimpingRound> table =
                new Text.Markdown<LimpingRound>().column("Fault", "%s", LimpingRound::fault);
        for (TypeName type : rounds.get(0).latencies.keySet()) {
            table.column("p99, " + type, "%s", round -> round.p99(type));
        }
        return table.column("Slowest", "%s", round -> Text.millis(round.slowestMicros()))
                .column("Succeeded", "%,d", LimpingRound::succeeded)
                .column("Failed", "%s", round -> round.failures.isEmpty() ? "0" : round.failures)
                .column("Status", "%s", LimpingRound::status)
                .of(rounds);
    }

    private String p99(TypeName type) {
        Latencies ofType = latencies.get(type);
        return ofType == null ? "-" : Text.millis(ofType.p99Micros());
    }

    JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("fault", fault);
        JsonObject byType = new JsonObject();
        latencies.forEach((type, figures) -> byType.add(type.name(), figures.json()));
        json.add("responseMicros", byType);
        json.addProperty("succeeded", succeeded);
        json.add("failures", Json.numbers(failures));
        json.addProperty("status", status);
        return json;
    }
}
