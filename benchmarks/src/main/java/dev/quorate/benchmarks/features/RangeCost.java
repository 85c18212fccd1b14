package dev.quorate.benchmarks.features;

import com.google.gson.JsonObject;
import dev.quorate.cli.terminal.Json;
import java.util.Map;

/**
 * One turn of a case on one store. A figure that the case does not have is NaN.
 *
 * @param cpuMicros of all nodes for one call, without the compilers of their JVMs
 * @param failures the attempts that were repeated, by reason
 */
record RangeCost(int calls, double cpuMicros, double p50Micros, Map<String, Long> failures) {
    JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("calls", calls);
        if (!Double.isNaN(cpuMicros)) {
            json.addProperty("cpuMicros", cpuMicros);
        }
        if (!Double.isNaN(p50Micros)) {
            json.addProperty("p50Micros", p50Micros);
        }
        json.add("failures", Json.numbers(failures));
        return json;
    }
}
