package dev.quorate.benchmarks.faults;

import static dev.quorate.benchmarks.report.Text.format;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.faults.OutageSecond.Stage;
import dev.quorate.benchmarks.load.Failures;
import dev.quorate.benchmarks.load.Recording;
import dev.quorate.benchmarks.report.Latencies;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Table;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.HdrHistogram.Histogram;

/**
 * The effects of one rolling restart on the client.
 *
 * @param worstP99Micros of a single second
 * @param slow operations that took more than twice the p99 before. Unlike a percentile, this number does not improve when a restart lasts longer
 */
record RestartRound(
        String variant,
        OutageRound.Impact impact,
        Latencies before,
        Latencies during,
        double worstP99Micros,
        long slow,
        int seconds) {
    static RestartRound of(String variant, Latencies before, List<OutageSecond> seconds) {
        Histogram all =
                Recording.Interval.sum(seconds.stream().map(OutageSecond::load)).response();
        double worst = seconds.stream()
                .mapToDouble(second -> Latencies.of(second.load().response()).p99Micros())
                .max()
                .orElse(0);
        long fast = all.getCountBetweenValues(0, Math.round(2 * before.p99Micros() * 1000));
        return new RestartRound(
                variant,
                OutageRound.Impact.of(seconds),
                before,
                Latencies.of(all),
                worst,
                all.getTotalCount() - fast,
                seconds.size());
    }

    /** By p99. In the sum of all seconds, one pause before the restarts would make any restart look harmless. */
    static Latencies medianSecond(List<OutageSecond> seconds) {
        return seconds.stream()
                .map(second -> Latencies.of(second.load().response()))
                .sorted(Comparator.comparingDouble(Latencies::p99Micros))
                .toList()
                .get(seconds.size() / 2);
    }

    double ratio() {
        return during.p99Micros() / before.p99Micros();
    }

    long failures() {
        return Failures.total(impact.failedBy());
    }

    private Latencies response(Stage stage) {
        return Objects.requireNonNull(impact.responses().get(stage));
    }

    JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("variant", variant);
        json.add("during", during.json());
        json.addProperty("ratio", ratio());
        json.add("stop", response(Stage.AWAY).json());
        json.add("start", response(Stage.STARTING).json());
        json.add("back", response(Stage.REPLAY).json());
        json.addProperty("worstSecondP99", worstP99Micros);
        json.addProperty("operations", impact.operations());
        json.addProperty("slow", slow);
        json.addProperty("failures", failures());
        json.add("failedBy", Json.numbers(impact.failedBy()));
        json.addProperty("seconds", seconds);
        return json;
    }

    static String table(List<RestartRound> rounds) {
        Table table = new Table(
                "", "P99 BEFORE", "DURING", "RATIO", "STOP", "START", "BACK", "WORST", "SLOW", "FAILED", "TOOK");
        for (RestartRound round : rounds) {
            table.row(
                    round.variant,
                    millis(round.before.p99Micros()),
                    millis(round.during.p99Micros()),
                    format("%.2f", round.ratio()),
                    millis(round.response(Stage.AWAY).p99Micros()),
                    millis(round.response(Stage.STARTING).p99Micros()),
                    millis(round.response(Stage.REPLAY).p99Micros()),
                    millis(round.worstP99Micros),
                    Long.toString(round.slow),
                    round.failures() == 0 ? "0" : round.impact.failedBy().toString(),
                    round.seconds + " s");
        }
        return table.toString();
    }

    private static String millis(double micros) {
        return format("%.1f ms", micros / 1e3);
    }
}
