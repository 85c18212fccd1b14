package dev.quorate.benchmarks.suite;

import static dev.quorate.benchmarks.report.Text.format;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.ClusterShape;
import dev.quorate.benchmarks.report.Comparison;
import dev.quorate.benchmarks.suite.SuiteResult.Summary;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The suite's ratios beside those of an older run. Only runs with the same options can be compared. */
record SuiteComparison(String file, String when, Map<String, Then> cases) {
    record Then(double ratio, double serverCpuMicros) {}

    static SuiteComparison read(Path file) {
        return Comparison.read(file, "kvctl bench suite", List.of("cases", "surroundings"), json -> {
            Map<String, Then> cases = new LinkedHashMap<>();
            for (JsonElement each : json.getAsJsonArray("cases")) {
                JsonObject entry = each.getAsJsonObject();
                cases.put(
                        key(entry),
                        new Then(
                                entry.get("ratioToEcho").getAsDouble(),
                                entry.get("serverCpuMicrosPerOperation").getAsDouble()));
            }
            JsonObject surroundings = json.getAsJsonObject("surroundings");
            String when = surroundings.get("when").getAsString() + ", "
                    + surroundings.get("git").getAsString();
            if (json.has("shapes")) {
                when += "; "
                        + ClusterShape.of(json.getAsJsonArray("shapes").get(0).getAsJsonObject())
                                .text();
            }
            return new SuiteComparison(file.getFileName().toString(), when, cases);
        });
    }

    private static String key(JsonObject entry) {
        return Stream.of("subject", "operation", "valueSize", "inFlight")
                .map(field -> entry.get(field).getAsString())
                .collect(Collectors.joining(" "));
    }

    /** In Markdown. Cases that only one of both runs has are left out. */
    String markdown(List<Summary> now) {
        StringBuilder text = new StringBuilder();
        text.append(format("Ratios to the echo beside those of %s (%s).%n%n", file, when));
        text.append("| | then | now | change | server CPU us/op then | now |\n|---|---|---|---|---|---|\n");
        for (Summary summary : now) {
            SuiteCase what = summary.what();
            @Nullable Then then = cases.get(key(summary.json()));
            if (then != null && what.subject() != SuiteCase.Subject.ECHO) {
                text.append(format(
                        "| %s | %.2f | %.2f | %+.0f %% | %.1f | %.1f |%n",
                        what.name(),
                        then.ratio(),
                        summary.ratio().median(),
                        (summary.ratio().median() / then.ratio() - 1) * 100,
                        then.serverCpuMicros(),
                        summary.serverCpuMicros().median()));
            }
        }
        return text.toString();
    }
}
