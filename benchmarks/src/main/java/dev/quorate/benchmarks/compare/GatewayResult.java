package dev.quorate.benchmarks.compare;

import static dev.quorate.benchmarks.report.Text.format;
import static java.util.Objects.requireNonNull;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Ratio;
import dev.quorate.benchmarks.report.Spread;
import dev.quorate.cli.terminal.Json;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The turns of {@link GatewayTrial}, and how the rate of each case relates to that of its base. */
final class GatewayResult {
    enum Case {
        SDK_GET("Java SDK, get", null, 0),
        SDK_PUT("Java SDK, put", null, 0),
        GET("GET", SDK_GET, 0.5),
        SET("SET", SDK_PUT, 0.4),
        LIMITER("A limiter's script", SET, 0.7),
        ONE_GATEWAY("INCR of one key, one gateway", null, 0),
        FOUR_GATEWAYS("INCR of one key, four gateways", ONE_GATEWAY, 0.25);

        private final String title;
        private final @Nullable Case base;
        private final double aim;

        Case(String title, @Nullable Case base, double aim) {
            this.title = title;
            this.base = base;
            this.aim = aim;
        }
    }

    private final Map<Case, List<Measurement>> turns = new EnumMap<>(Case.class);

    void add(Case measured, Measurement turn) {
        turns.computeIfAbsent(measured, first -> new ArrayList<>()).add(turn);
    }

    String table() {
        StringBuilder text = new StringBuilder("|Case|op/s|p99, ms|Servers' CPU, us/op|Failed|Compared with|Ratio|\n");
        text.append("|---|---|---|---|---|---|---|\n");
        turns.forEach((each, own) -> text.append(format(
                "|%s|%.0f|%.1f|%.1f|%d|%s|\n",
                each.title,
                Spread.median(own, Measurement::throughput),
                Spread.median(own, Measurement::p99Micros) / 1000,
                Spread.median(own, Measurement::serverCpuMicros),
                failed(each),
                each.base == null
                        ? "|"
                        : each.base.title + "|" + ratio(each, each.base).text())));
        return text.toString();
    }

    JsonArray json() {
        return Json.array(List.copyOf(turns.keySet()), each -> {
            JsonObject json = new JsonObject();
            json.addProperty("name", each.title);
            if (each.base != null) {
                json.addProperty("comparedWith", each.base.title);
                json.addProperty("ratio", ratio(each, each.base).mean());
                json.addProperty("aim", each.aim);
                json.addProperty("met", isMet(each, each.base));
            }
            json.add("turns", Json.array(turnsOf(each), Measurement::json));
            return json;
        });
    }

    /** A rate does not count if commands have failed or timed out for it, nor does a base that was slowed by failures. */
    private boolean isMet(Case each, Case base) {
        return failed(each) + failed(base) == 0 && ratio(each, base).mean() >= each.aim;
    }

    private Ratio ratio(Case each, Case base) {
        return Ratio.byTurns(turnsOf(each), turnsOf(base), Measurement::throughput);
    }

    private long failed(Case each) {
        return turnsOf(each).stream().mapToLong(Measurement::failed).sum();
    }

    private List<Measurement> turnsOf(Case each) {
        return requireNonNull(turns.get(each), "every case takes its turns");
    }
}
