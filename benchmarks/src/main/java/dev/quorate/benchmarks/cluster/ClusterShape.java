package dev.quorate.benchmarks.cluster;

import com.google.gson.JsonObject;
import dev.quorate.core.ring.Feature;

/**
 * The properties of a cluster that change its figures most. Every report states them.
 *
 * @param tls whether nodes require TLS on all connections, and a token from clients
 * @param loops event loops of each node
 */
public record ClusterShape(int level, boolean tls, int loops) {
    public ClusterShape withTls(boolean required) {
        return new ClusterShape(level, required, loops);
    }

    public ClusterShape withLoops(int number) {
        return new ClusterShape(level, tls, number);
    }

    /** The first level has no users, and cannot require TLS. */
    ClusterShape atFirstLevel() {
        return new ClusterShape(Feature.FIRST_LEVEL, false, loops);
    }

    /**
     * The nearest shape that another build has too. An upgrade always goes to the latest level of a build, so each runs at its own. A build that cannot require TLS
     * is met at the first level.
     */
    ClusterShape sharedWith(int theirLatestLevel, int theirLoops) {
        return (theirLatestLevel >= Feature.SECURITY.level() ? this : atFirstLevel())
                .withLoops(Math.min(loops, theirLoops));
    }

    public String text() {
        return "level " + level + ", " + (tls ? "TLS and a token" : "plaintext") + ", " + loops
                + (loops == 1 ? " event loop" : " event loops");
    }

    JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("level", level);
        json.addProperty("tls", tls);
        json.addProperty("loops", loops);
        return json;
    }

    public static ClusterShape of(JsonObject json) {
        return new ClusterShape(
                json.get("level").getAsInt(),
                json.get("tls").getAsBoolean(),
                json.get("loops").getAsInt());
    }
}
