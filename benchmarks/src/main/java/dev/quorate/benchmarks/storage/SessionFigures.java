package dev.quorate.benchmarks.storage;

import static dev.quorate.benchmarks.report.Text.format;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.report.Text.Markdown;
import dev.quorate.cli.terminal.Json;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The result of a {@link SessionTrial}. A session counts for the rate only if the node has also paid for a removal. */
record SessionFigures(List<SessionMinute> minutes) {
    /** Long enough for two collections at a moderate rate. */
    static final int FEWEST_MINUTES = 30;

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

    /** From the end of one collection to that of the next. A collection removes nothing for minutes, so any other span would give a wrong rate. */
    private record CollectionCycle(SessionMinute before, SessionMinute last) {
        double writtenPerSecond() {
            return (last.written - before.written) / seconds();
        }

        double collectedPerSecond() {
            return (last.collected - before.collected) / seconds();
        }

        /** A lower bound: an early collection finds few keys, and puts beyond this rate take time from it. */
        double sessionsPerSecond() {
            return Math.min(writtenPerSecond(), collectedPerSecond());
        }

        private double seconds() {
            return 60.0 * (last.number - before.number);
        }

        String text() {
            return format(
                    "Sustained sessions a second: at least %,.0f\nThe last whole collection took the minutes %d to %d, with %,.0f keys written and %,.0f collected a second.",
                    sessionsPerSecond(), before.number + 1, last.number, writtenPerSecond(), collectedPerSecond());
        }
    }

    private Optional<CollectionCycle> lastCycle() {
        List<SessionMinute> ends = IntStream.range(1, minutes.size() - 1)
                .filter(index -> removesIn(index) && !removesIn(index + 1))
                .mapToObj(minutes::get)
                .toList();
        return ends.size() < 2
                ? Optional.empty()
                : Optional.of(new CollectionCycle(ends.get(ends.size() - 2), ends.get(ends.size() - 1)));
    }

    private boolean removesIn(int index) {
        return minutes.get(index).collected > minutes.get(index - 1).collected;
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
        lastCycle().ifPresent(cycle -> json.addProperty("sessionsPerSecond", cycle.sessionsPerSecond()));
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
                        "\n%s\nExpired keys waited up to %d minutes.\n",
                        lastCycle()
                                .map(CollectionCycle::text)
                                .orElse(
                                        "The sustained rate is unknown until two collections have ended: run for longer, or with --node-loops 1."),
                        longestWaitMinutes());
    }
}
