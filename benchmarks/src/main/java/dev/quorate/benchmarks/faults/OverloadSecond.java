package dev.quorate.benchmarks.faults;

import static dev.quorate.benchmarks.report.Text.format;

import dev.quorate.benchmarks.load.OpenLoop;
import dev.quorate.benchmarks.load.Recording;
import java.util.Locale;

/**
 * One second of an overload.
 *
 * @param atSeconds when it ended, in seconds since the first phase began
 * @param seconds how long it was
 * @param residentBytes of all nodes together, when it ended
 * @param serverCpuMicros of all nodes, in it
 */
record OverloadSecond(
        OverloadTrial.Phase phase,
        double atSeconds,
        double seconds,
        Recording.Interval load,
        long residentBytes,
        long serverCpuMicros,
        long clientCpuMicros) {

    static final String HEADER =
            "second,phase,answered_per_s,p50_ms,p99_ms,dropped_per_s,failed_per_s,resident_mb,server_cpu,client_cpu,reasons";

    /** Successful operations per second. */
    long answered() {
        return load.response().getTotalCount();
    }

    /** Operations that the generator did not start, because too many were in flight. */
    long left() {
        return load.failures().getOrDefault(OpenLoop.droppedReason(), 0L);
    }

    /** Operations that were started and failed. */
    long failed() {
        return load.failed() - left();
    }

    double p99Millis() {
        return load.response().getValueAtPercentile(99) / 1e6;
    }

    String csv() {
        return format(
                "%.1f,%s,%.0f,%.1f,%.1f,%.0f,%.0f,%d,%.2f,%.2f,%s",
                atSeconds,
                phase.name().toLowerCase(Locale.ROOT),
                answered() / seconds,
                load.response().getValueAtPercentile(50) / 1e6,
                p99Millis(),
                left() / seconds,
                failed() / seconds,
                residentBytes / 1_000_000,
                serverCpuMicros / 1e6 / seconds,
                clientCpuMicros / 1e6 / seconds,
                load.reasons());
    }
}
