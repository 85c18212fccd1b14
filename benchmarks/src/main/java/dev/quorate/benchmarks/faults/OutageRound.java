package dev.quorate.benchmarks.faults;

import static dev.quorate.benchmarks.report.Text.format;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.faults.OutageSecond.Stage;
import dev.quorate.benchmarks.load.Failures;
import dev.quorate.benchmarks.load.Recording;
import dev.quorate.benchmarks.report.Latencies;
import dev.quorate.cli.terminal.Json;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Predicate;

/**
 * The effects of one outage. Seconds count from the end of the node, or from when it served clients again.
 *
 * @param caughtUpSeconds until no hint was left and no node was recovering
 * @param equalSeconds until all owners of the sampled keys held the same values, compared only after the load had ended
 * @param replayCpuSeconds of all nodes while it caught up, work for clients included
 */
record OutageRound(
        double rate,
        Impact impact,
        double caughtUpSeconds,
        double equalSeconds,
        long repairBytes,
        double replayCpuSeconds) {

    /**
     * The sum of the seconds of a round, whose histograms are too large to keep for all rounds.
     *
     * @param failedBy requests that failed, by reason
     * @param lastFailureSecond the last second of the outage, or after it, in which a request failed; 0 if none did
     * @param mostHints the most hints at any time, in all nodes together
     */
    record Impact(
            Map<Stage, Latencies> responses,
            long operations,
            SortedMap<String, Long> failedBy,
            int lastFailureSecond,
            long mostHints) {
        static Impact of(List<OutageSecond> seconds) {
            Map<Stage, Latencies> responses = new EnumMap<>(Stage.class);
            for (Stage stage : Stage.values()) {
                responses.put(stage, Latencies.of(sum(seconds, stage::equals).response()));
            }
            Recording.Interval all = sum(seconds, stage -> stage != Stage.BEGIN);
            int number = 0;
            int lastFailure = 0;
            long mostHints = 0;
            for (OutageSecond second : seconds) {
                if (second.stage().compareTo(Stage.AWAY) >= 0) {
                    number++;
                    lastFailure = second.load().failed() > 0 ? number : lastFailure;
                    mostHints = Math.max(mostHints, second.hints());
                }
            }
            return new Impact(responses, all.response().getTotalCount(), all.failures(), lastFailure, mostHints);
        }

        private static Recording.Interval sum(List<OutageSecond> seconds, Predicate<Stage> stages) {
            return Recording.Interval.sum(
                    seconds.stream().filter(each -> stages.test(each.stage())).map(OutageSecond::load));
        }
    }

    private Latencies response(Stage stage) {
        return Objects.requireNonNull(impact.responses.get(stage));
    }

    double p99Millis(Stage stage) {
        return response(stage).p99Micros() / 1e3;
    }

    long failures() {
        return Failures.total(impact.failedBy);
    }

    double replayRatio() {
        return p99Millis(Stage.REPLAY) / p99Millis(Stage.QUIET);
    }

    JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("rate", Math.round(rate));
        json.add("quiet", response(Stage.QUIET).json());
        json.add("outage", response(Stage.AWAY).json());
        json.add("starting", response(Stage.STARTING).json());
        json.add("replay", response(Stage.REPLAY).json());
        json.addProperty("operations", impact.operations);
        json.addProperty("failures", failures());
        json.add("failedBy", Json.numbers(impact.failedBy));
        json.addProperty("lastFailureSecond", impact.lastFailureSecond);
        json.addProperty("mostHints", impact.mostHints);
        json.addProperty("caughtUpSeconds", Math.round(caughtUpSeconds * 10) / 10.0);
        json.addProperty("equalSeconds", Math.round(equalSeconds * 10) / 10.0);
        json.addProperty("repairBytes", repairBytes);
        json.addProperty("replayCpuSeconds", Math.round(replayCpuSeconds * 10) / 10.0);
        return json;
    }

    String text() {
        return format(
                "p99 quiet %.1f ms, in the outage %.1f ms, in the replay %.1f ms (%.2f times quiet); %d of %d failed%s, the last in"
                        + " second %d; at most %d hints, caught up after %.1f s, replicas equal after %.1f s",
                p99Millis(Stage.QUIET),
                p99Millis(Stage.AWAY),
                p99Millis(Stage.REPLAY),
                replayRatio(),
                failures(),
                impact.operations + failures(),
                impact.failedBy.isEmpty() ? "" : " " + impact.failedBy,
                impact.lastFailureSecond,
                impact.mostHints,
                caughtUpSeconds,
                equalSeconds);
    }
}
