package dev.quorate.benchmarks.features;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.cli.terminal.Json;
import java.util.ArrayList;
import java.util.List;

/** One load on one bucket or on etcd, with its rounds. */
record TypeCase(String name, Target target, ServerProcesses servers, Mix mix, long keys, List<Measurement> rounds) {
    TypeCase(String name, Target target, ServerProcesses servers, Mix mix, long keys) {
        this(name, target, servers, mix, keys, new ArrayList<>());
    }

    long failed() {
        return rounds.stream().mapToLong(Measurement::failed).sum();
    }

    JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("name", name);
        json.addProperty("mix", mix.toString());
        json.addProperty("keys", keys);
        json.add("rounds", Json.array(rounds, Measurement::json));
        return json;
    }
}
