package dev.quorate.benchmarks.storage;

import static dev.quorate.benchmarks.report.Text.format;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.report.Text.Markdown;
import dev.quorate.cli.terminal.Json;
import dev.quorate.core.node.LifecycleConfig;
import java.util.List;

/** The result of a {@link SessionTrial}. The rate counts only from when the first keys are due, since until then the node has nothing to collect. */
record SessionFigures(List<SessionMinute> minutes) {
    /** Long enough for three collections. */
    static final int FEWEST_MINUTES = 30;

    private static final int MINUTES_UNTIL_DUE =
            1 + (int) LifecycleConfig.DEFAULTS.ripening().toMinutes();

    /** The keys that were written and collected are those since the start. */
    record SessionMinute(
            int number,
            long written,
            long collected,
            long diskBytes,
            double putsPerSecond,
            double cpuMicros,
            double p99Micros,
            long failed) {
        JsonObject json() {
            JsonObject json = new JsonObject();
            json.addProperty("written", written);
            json.addProperty("collected", collected);
            json.addProperty("diskBytes", diskBytes);
            json.addProperty("putsPerSecond", putsPerSecond);
            json.addProperty("serverCpuMicros", cpuMicros);
            json.addProperty("p99Micros", p99Micros);
            json.addProperty("failed", failed);
            return json;
        }
    }

    double rateBesideCollection() {
        return minutes.stream()
                .skip(MINUTES_UNTIL_DUE)
                .mapToDouble(SessionMinute::putsPerSecond)
                .average()
                .orElse(0);
    }

    /** The longest time from the expiry of a key to its removal or the end of the trial, given that the oldest keys go first. */
    long longestWaitMinutes() {
        return minutes.stream()
                .mapToLong(now -> minutes.stream()
                        .filter(then -> then.number < now.number && then.written > now.collected)
                        .count())
                .max()
                .orElse(0);
    }

    void addTo(JsonObject json) {
        json.add("minutes", Json.array(minutes, SessionMinute::json));
        json.addProperty("sessionsPerSecond", rateBesideCollection());
        json.addProperty("longestWaitMinutes", longestWaitMinutes());
    }

    String text() {
        return new Markdown<SessionMinute>()
                        .column("Minute", "%d", SessionMinute::number)
                        .column("Written", "%,d", SessionMinute::written)
                        .column("Collected", "%,d", SessionMinute::collected)
                        .column("Disk, MB", "%,.0f", minute -> minute.diskBytes / 1e6)
                        .column("Node's CPU, us/put", "%.1f", SessionMinute::cpuMicros)
                        .column("p99 ms", "%.1f", minute -> minute.p99Micros / 1e3)
                        .column("Failed", "%,d", SessionMinute::failed)
                        .of(minutes)
                + format(
                        "\nSessions a second beside their collection: %,.0f\nExpired keys waited up to %d minutes.\n",
                        rateBesideCollection(), longestWaitMinutes());
    }
}
