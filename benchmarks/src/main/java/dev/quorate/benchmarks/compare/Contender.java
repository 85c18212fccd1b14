package dev.quorate.benchmarks.compare;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.cli.terminal.Json;
import java.util.ArrayList;
import java.util.List;

/** One store with one client, and its measured turns, without their large histograms. Two contenders may share their nodes. */
record Contender(String name, StoreSetting setting, Target target, ServerProcesses servers, List<JsonObject> turns) {
    /**
     * @param deferredCpuMicros what the store's nodes used after the turn, until they were idle
     * @param othersCpuMicros what the nodes of all other stores used during the turn
     */
    record Turn(
            String workload, Measurement measured, long residentBytes, long deferredCpuMicros, long othersCpuMicros) {
        JsonObject json() {
            JsonObject json = measured.json();
            json.addProperty("workload", workload);
            json.addProperty("residentBytes", residentBytes);
            json.addProperty("deferredCpuMicros", deferredCpuMicros);
            json.addProperty("othersCpuMicros", othersCpuMicros);
            return json;
        }
    }

    Contender(String name, StoreSetting setting, Target target, ServerProcesses servers) {
        this(name, setting, target, servers, new ArrayList<>());
    }

    StoreFigures figures() {
        return StoreFigures.of(json());
    }

    JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("name", name);
        json.addProperty("setting", setting.summary);
        json.addProperty("durability", setting.durability);
        json.addProperty("promise", setting.promise);
        json.addProperty("residentBytes", servers.residentBytes());
        json.add("turns", Json.array(turns, turn -> turn));
        return json;
    }
}
