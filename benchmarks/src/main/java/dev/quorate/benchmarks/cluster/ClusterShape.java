package dev.quorate.benchmarks.cluster;

import com.google.gson.JsonObject;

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
