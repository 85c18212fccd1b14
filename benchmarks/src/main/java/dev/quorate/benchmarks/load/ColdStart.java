package dev.quorate.benchmarks.load;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.report.Latencies;
import dev.quorate.benchmarks.report.Spread;
import dev.quorate.cli.terminal.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/**
 * The figures of one fresh cluster at a fixed rate.
 *
 * @param startSeconds from the start of the nodes to their first answer
 * @param medians of each second, in microseconds; infinite if most operations failed or none was answered
 * @param intervals the same seconds, 15 at a time
 * @param warm the five consecutive seconds with the lowest median
 */
record ColdStart(double startSeconds, List<Double> medians, List<Stretch> intervals, Stretch warm) {
    static final int INTERVAL_SECONDS = 15;
    static final int WINDOW_SECONDS = 5;

    /** What was answered in one second, and the processor time of the nodes in it. */
    record Second(Histogram response, Map<String, Long> failures, long cpuMicros, long compilerMicros) {}

    /** Consecutive seconds as one. */
    record Stretch(
            int seconds,
            long operations,
            SortedMap<String, Long> failures,
            Latencies response,
            long cpuMicros,
            long compilerMicros) {
        static Stretch of(List<Second> seconds) {
            Histogram all = Recording.emptyHistogram();
            seconds.forEach(second -> all.add(second.response));
            return new Stretch(
                    seconds.size(),
                    all.getTotalCount(),
                    Failures.sum(seconds.stream().map(Second::failures)),
                    Latencies.of(all),
                    seconds.stream().mapToLong(Second::cpuMicros).sum(),
                    seconds.stream().mapToLong(Second::compilerMicros).sum());
        }

        long failed() {
            return Failures.total(failures);
        }

        double medianMicros() {
            return operations > failed() ? response.p50Micros() : Double.POSITIVE_INFINITY;
        }

        JsonObject json() {
            JsonObject json = new JsonObject();
            json.addProperty("seconds", seconds);
            json.addProperty("operations", operations);
            json.addProperty("failed", failed());
            json.add("failures", Json.numbers(failures));
            json.add("responseMicros", response.json());
            json.addProperty("serverCpuMicros", cpuMicros);
            json.addProperty("compilerCpuMicros", compilerMicros);
            return json;
        }
    }

    /** @param later seconds at the same rate after a burst, which count only towards the warm median */
    static ColdStart of(double startSeconds, List<Second> first, List<Second> later) {
        List<Stretch> intervals = new ArrayList<>();
        for (int from = 0; from < first.size(); from += INTERVAL_SECONDS) {
            intervals.add(Stretch.of(first.subList(from, Math.min(first.size(), from + INTERVAL_SECONDS))));
        }
        List<Stretch> windows = new ArrayList<>();
        for (List<Second> part : List.of(first, later)) {
            for (int from = 0; from + WINDOW_SECONDS <= part.size(); from++) {
                windows.add(Stretch.of(part.subList(from, from + WINDOW_SECONDS)));
            }
        }
        return new ColdStart(
                startSeconds,
                first.stream()
                        .map(second -> Stretch.of(List.of(second)).medianMicros())
                        .toList(),
                intervals,
                windows.stream()
                        .min(Comparator.comparingDouble(Stretch::medianMicros))
                        .orElseThrow());
    }

    /**
     * The end of the last slow second, and at least 1. A second is slow if most of the five around it have more than twice the warm median, so that
     * a flush or a pause of the machine long after the start does not count.
     */
    int secondsUntilWarm() {
        return IntStream.range(0, medians.size()).filter(this::slow).max().orElse(0) + 1;
    }

    /** Otherwise, {@link #secondsUntilWarm} is only a lower bound. */
    boolean becameWarm() {
        return secondsUntilWarm() < medians.size();
    }

    private boolean slow(int second) {
        int reach = WINDOW_SECONDS / 2;
        double around = Spread.of(
                        medians.subList(Math.max(0, second - reach), Math.min(medians.size(), second + reach + 1)))
                .median();
        return Double.isInfinite(around) || around > 2 * warm.medianMicros();
    }

    double cpuSeconds() {
        return intervals.stream().mapToLong(Stretch::cpuMicros).sum() / 1e6;
    }

    long failed() {
        return intervals.stream().mapToLong(Stretch::failed).sum();
    }

    JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("startSeconds", startSeconds);
        json.addProperty("secondsUntilWarm", secondsUntilWarm());
        json.addProperty("becameWarm", becameWarm());
        json.add("warm", warm.json());
        json.add("intervals", Json.array(intervals, Stretch::json));
        return json;
    }
}
