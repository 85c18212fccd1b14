package dev.quorate.benchmarks.wave;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.load.Failures;
import dev.quorate.benchmarks.load.Recording;
import dev.quorate.benchmarks.report.Latencies;
import dev.quorate.benchmarks.report.Text;
import java.time.Duration;
import java.util.SortedMap;

/**
 * One stretch of a wave.
 *
 * @param from seconds since the wave began
 * @param operations that succeeded
 * @param slow whether more than 1 % of the operations failed or took longer than {@link #SLOW}
 * @param size at its end
 */
record WaveSample(
        double from,
        double to,
        long operations,
        SortedMap<String, Long> failures,
        Latencies response,
        boolean slow,
        ClusterSize size) {
    static final Duration SLOW = Duration.ofMillis(100);

    static WaveSample of(double from, double to, Recording.Interval load, ClusterSize size) {
        return new WaveSample(
                from,
                to,
                load.response().getTotalCount(),
                load.failures(),
                Latencies.of(load.response()),
                load.partWithin(SLOW) < 0.99,
                size);
    }

    double seconds() {
        return to - from;
    }

    double throughput() {
        return operations / seconds();
    }

    String text() {
        long whole = Math.round(to);
        return Text.format(
                "%3d:%02d  %,7.0f operations/s, p50 %s, p99 %s; %s%s",
                whole / 60,
                whole % 60,
                throughput(),
                Text.millis(response.p50Micros()),
                Text.millis(response.p99Micros()),
                size.text(),
                failures.isEmpty() ? "" : "; failures " + failures);
    }

    JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("second", Math.round(to));
        json.addProperty("throughput", Math.round(throughput() * 10) / 10.0);
        json.addProperty("failed", Failures.total(failures));
        json.add("responseMicros", response.json());
        size.addTo(json);
        return json;
    }
}
