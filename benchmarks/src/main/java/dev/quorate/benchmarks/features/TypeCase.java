package dev.quorate.benchmarks.features;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.load.Failures;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.cli.terminal.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** One load on one bucket or on etcd, with its rounds. */
record TypeCase(String name, Target target, ServerProcesses servers, Mix mix, long keys, List<Measurement> rounds) {
    TypeCase(String name, Target target, ServerProcesses servers, Mix mix, long keys) {
        this(name, target, servers, mix, keys, new ArrayList<>());
    }

    /** The failed operations of these cases by reason, or 0. */
    static String failuresOf(List<TypeCase> cases) {
        Map<String, Long> failures =
                Failures.sum(cases.stream().flatMap(one -> one.rounds.stream()).map(Measurement::failures));
        return failures.isEmpty() ? "0" : failures.toString();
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
