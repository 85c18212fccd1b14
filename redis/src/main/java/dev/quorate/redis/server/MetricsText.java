package dev.quorate.redis.server;

import dev.quorate.redis.commands.Refusal;
import dev.quorate.redis.steps.Steps;
import java.util.Locale;

/** The gateway's metrics in the text format of Prometheus. */
final class MetricsText {
    private static final String PREFIX = "quorate_redis_";

    private final StringBuilder text = new StringBuilder();

    private MetricsText() {}

    static String of(Services services, int openConnections, boolean ready) {
        MetricsText metrics = new MetricsText();
        Steps steps = services.steps();
        metrics.add("ready", "1 if a node has answered within ten seconds, and otherwise 0.", ready ? 1 : 0);
        metrics.add("connections", "Open connections of clients.", openConnections);
        metrics.add("connections_total", "Connections that were accepted.", services.counts().connections);
        metrics.add("commands_total", "Commands that were received.", services.counts().commands);
        metrics.add("steps_total", "Steps that have begun.", steps.started());
        metrics.add("steps_running", "Steps that are running.", steps.running());
        metrics.add("keys_waiting", "Keys that wait because the most steps are running.", steps.waitingKeys());
        metrics.add("conflicts_total", "Writes that another write of the key came before.", steps.conflicts());
        metrics.add(
                "repeated_reads_total",
                "Reads that were repeated because the cluster could not serve them.",
                steps.repeatedReads());
        metrics.add(
                "request_bytes",
                "Memory of unanswered commands.",
                services.requests().usedBytes());
        metrics.add(
                "reply_bytes", "Memory of unsent replies.", services.replies().usedBytes());
        metrics.add("value_bytes", "Memory of the values of running steps.", steps.valueBytes());
        metrics.add(
                "reading_pauses_total", "Times that a connection's reading paused.", services.counts().readingPauses);
        metrics.add("scripts", "Scripts in the cache.", services.scripts().count());
        metrics.add(
                "script_evictions_total",
                "Scripts that the full cache has dropped.",
                services.scripts().evictions());
        metrics.describe(
                "refusals_total", "Requests that failed with an error that Redis would not give, or for a password.");
        for (Refusal.Kind kind : Refusal.Kind.values()) {
            String label = kind.name().toLowerCase(Locale.ROOT);
            metrics.sample(
                    "refusals_total{kind=\"" + label + "\"}",
                    services.refusals().total(kind));
        }
        return metrics.text.toString();
    }

    private void add(String name, String help, long value) {
        describe(name, help);
        sample(name, value);
    }

    private void describe(String name, String help) {
        text.append("# HELP " + PREFIX + name + " " + help + "\n");
        text.append("# TYPE " + PREFIX + name + (name.endsWith("_total") ? " counter\n" : " gauge\n"));
    }

    private void sample(String name, long value) {
        text.append(PREFIX + name + " " + value + "\n");
    }
}
