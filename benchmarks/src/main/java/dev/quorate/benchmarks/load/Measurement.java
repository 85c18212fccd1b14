package dev.quorate.benchmarks.load;

import static dev.quorate.benchmarks.report.Text.format;

import com.google.gson.JsonObject;
import com.sun.management.OperatingSystemMXBean;
import dev.quorate.benchmarks.report.Latencies;
import dev.quorate.cli.terminal.Json;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * The measurements of one stretch of a load.
 *
 * @param serverCpuMicros of all servers per successful operation; negative when their processes are not known
 * @param response from the intended start, and the same as {@code service} in a closed loop
 */
public record Measurement(
        long operations,
        double seconds,
        Histogram service,
        Histogram response,
        SortedMap<String, Long> failures,
        double serverCpuMicros,
        double clientCpuMicros) {

    private static final long POLL_MILLIS = 10;
    private static final @Nullable OperatingSystemMXBean SYSTEM =
            ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean bean ? bean : null;

    /** Measures a running load for this duration. */
    public static Measurement take(Load load, ServerProcesses servers, Duration duration) throws InterruptedException {
        Begun begun = begin(load, servers);
        TimeUnit.NANOSECONDS.sleep(duration.toNanos());
        return begun.end();
    }

    /** The same, but a stall that covers the whole duration prolongs it until an operation succeeds, by at most {@code patience}. */
    public static Measurement takeWithASuccess(Load load, ServerProcesses servers, Duration duration, Duration patience)
            throws InterruptedException {
        Begun begun = begin(load, servers);
        TimeUnit.NANOSECONDS.sleep(duration.toNanos());
        long dueNanos = System.nanoTime();
        while (!load.recording().hasSuccess() && System.nanoTime() - dueNanos < patience.toNanos()) {
            Thread.sleep(POLL_MILLIS);
        }
        return begun.end();
    }

    /** For several loads at once: all begin before any ends. */
    public static Begun begin(Load load, ServerProcesses servers) {
        load.recording().forget();
        return new Begun(load, servers, servers.cpuMicros(), clientCpuNanos(), System.nanoTime());
    }

    /** A stretch that lasts until it is ended, once. */
    public record Begun(
            Load load, ServerProcesses servers, long serverCpuMicros, long clientCpuNanos, long beganNanos) {

        public Measurement end() {
            Recording.Interval interval = load.recording().take();
            double seconds = (System.nanoTime() - beganNanos) / 1e9;
            long clientNanos = Measurement.clientCpuNanos() - clientCpuNanos;
            long serverMicros = servers.cpuMicros() - serverCpuMicros;
            long operations = interval.service().getTotalCount();
            double each = operations == 0 ? 0 : 1.0 / operations;
            return new Measurement(
                    operations,
                    seconds,
                    interval.service(),
                    interval.response(),
                    interval.failures(),
                    servers.known() ? serverMicros * each : -1,
                    clientNanos / 1e3 * each);
        }
    }

    public static long clientCpuNanos() {
        return SYSTEM == null ? 0 : SYSTEM.getProcessCpuTime();
    }

    public double throughput() {
        return operations / seconds;
    }

    public long failed() {
        return Failures.total(failures);
    }

    /** Of the service time. */
    public double p50Micros() {
        return Latencies.of(service).p50Micros();
    }

    /** Of the service time. */
    public double p99Micros() {
        return Latencies.of(service).p99Micros();
    }

    /** The end of a line of progress; empty without failures. */
    public String failureNote() {
        return failures.isEmpty() ? "" : ", failures " + failures;
    }

    /** The output of {@code bench} and {@code bench echo}. */
    public String text(boolean openLoop) {
        String cpu = format("servers %.1f us, client %.1f us per operation", serverCpuMicros, clientCpuMicros);
        return format("throughput   %,.0f operations/s\n", throughput())
                + (openLoop ? "response     " + Latencies.of(response).text() + "\n" : "")
                + ("service      " + Latencies.of(service).text() + "\n")
                + (serverCpuMicros >= 0 ? "cpu          " + cpu + "\n" : "")
                + ("failures     " + (failures.isEmpty() ? "none" : failures) + "\n");
    }

    public JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("operations", operations);
        json.addProperty("seconds", Math.round(seconds * 1000) / 1000.0);
        json.addProperty("throughput", Math.round(throughput() * 10) / 10.0);
        json.add("failures", Json.numbers(failures));
        json.add("serviceMicros", Latencies.of(service).json());
        json.add("responseMicros", Latencies.of(response).json());
        if (serverCpuMicros >= 0) {
            json.addProperty("serverCpuMicrosPerOperation", Math.round(serverCpuMicros * 10) / 10.0);
        }
        json.addProperty("clientCpuMicrosPerOperation", Math.round(clientCpuMicros * 10) / 10.0);
        return json;
    }
}
