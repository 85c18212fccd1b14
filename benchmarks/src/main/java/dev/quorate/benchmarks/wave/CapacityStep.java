package dev.quorate.benchmarks.wave;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.OpenLoop;
import dev.quorate.benchmarks.load.Recording;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.Work;
import dev.quorate.benchmarks.report.Latencies;
import dev.quorate.benchmarks.report.Text;
import dev.quorate.benchmarks.wave.ClusterWatch.WorkDone;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * One rate that {@link CapacitySearch} has tried.
 *
 * @param inTime the part of the operations that succeeded within {@link #LIMIT}
 * @param units per second and weight, of the busiest node
 */
public record CapacityStep(
        double rate, double throughput, double inTime, double p99Micros, String busiest, double units) {
    static final Duration LIMIT = Duration.ofMillis(20);

    private static final Duration SETTLE = Duration.ofSeconds(1);

    public static CapacityStep take(Target target, Work work, double rate, Duration duration, ClusterWatch cluster)
            throws InterruptedException {
        OpenLoop load = new OpenLoop(target, work, rate);
        Map<String, WorkDone> before;
        Map<String, WorkDone> after;
        Measurement measured;
        load.start();
        try {
            TimeUnit.NANOSECONDS.sleep(SETTLE.toNanos());
            before = cluster.workDone();
            measured = Measurement.take(load, ServerProcesses.none(), duration);
            after = cluster.workDone();
        } finally {
            load.stop();
        }
        String busiest = "";
        double most = 0;
        for (Map.Entry<String, WorkDone> node : after.entrySet()) {
            WorkDone start = before.get(node.getKey());
            WorkDone end = node.getValue();
            double units = start == null ? 0 : (end.units() - start.units()) * 1e9 / (end.atNanos() - start.atNanos());
            if (units > most) {
                most = units;
                busiest = node.getKey();
            }
        }
        double inTime =
                new Recording.Interval(measured.service(), measured.response(), measured.failures()).partWithin(LIMIT);
        double p99Micros = Latencies.of(measured.response()).p99Micros();
        return new CapacityStep(rate, measured.throughput(), inTime, p99Micros, busiest, most);
    }

    /** Operations that got no answer at all are in no histogram, so the throughput counts too. */
    boolean holds() {
        return inTime >= 0.99 && throughput >= 0.9 * rate;
    }

    String text() {
        return Text.format(
                "%,.0f operations/s: %.1f %% within %d ms, p99 %s; %s does %,.0f units/s",
                rate, 100 * inTime, LIMIT.toMillis(), Text.millis(p99Micros), busiest, units);
    }

    JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("rate", Math.round(rate));
        json.addProperty("throughput", Math.round(throughput));
        json.addProperty("inTime", Math.round(inTime * 10_000) / 10_000.0);
        json.addProperty("p99Micros", p99Micros);
        json.addProperty("busiest", busiest);
        json.addProperty("units", Math.round(units));
        return json;
    }
}
