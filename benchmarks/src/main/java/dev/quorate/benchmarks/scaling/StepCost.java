package dev.quorate.benchmarks.scaling;

import com.google.gson.JsonObject;
import java.util.Comparator;
import java.util.List;

/**
 * What a step has cost while no clients ran.
 *
 * @param keys that it has moved, or that each node holds if it moves files
 * @param cpuMicros of all nodes, including the flushes and merges that follow the step
 * @param compilerMicros the part of that which the compilers of the JVMs used
 * @param peerBytes sent between the nodes, without gossip
 */
record StepCost(long keys, double seconds, long cpuMicros, long compilerMicros, long peerBytes) {
    double keysPerSecond() {
        return keys / seconds;
    }

    double cpuMicrosPerKey() {
        return perKey(cpuMicros);
    }

    double perKey(long amount) {
        return (double) amount / Math.max(1, keys);
    }

    StepCost withKeys(long count) {
        return new StepCost(count, seconds, cpuMicros, compilerMicros, peerBytes);
    }

    /** This step, followed by another one on the same keys. */
    StepCost then(StepCost next) {
        return new StepCost(
                keys,
                seconds + next.seconds,
                cpuMicros + next.cpuMicros,
                compilerMicros + next.compilerMicros,
                peerBytes + next.peerBytes);
    }

    /** The round with the median time. */
    static StepCost median(List<StepCost> rounds) {
        return rounds.stream()
                .sorted(Comparator.comparingDouble(StepCost::seconds))
                .toList()
                .get(rounds.size() / 2);
    }

    JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("keys", keys);
        json.addProperty("seconds", seconds);
        json.addProperty("cpuMicros", cpuMicros);
        json.addProperty("compilerMicros", compilerMicros);
        json.addProperty("peerBytes", peerBytes);
        return json;
    }
}
