package dev.quorate.benchmarks.report;

import static dev.quorate.benchmarks.report.Text.format;

import com.google.gson.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.HdrHistogram.Histogram;

/** The points of a distribution that are printed, in microseconds. An average alone hides slow answers. */
public record Latencies(double p50Micros, double p90Micros, double p99Micros, double p999Micros, double maxMicros) {

    public static Latencies of(Histogram nanos) {
        return new Latencies(
                micros(nanos.getValueAtPercentile(50)),
                micros(nanos.getValueAtPercentile(90)),
                micros(nanos.getValueAtPercentile(99)),
                micros(nanos.getValueAtPercentile(99.9)),
                micros(nanos.getMaxValue()));
    }

    private static double micros(long nanos) {
        return Math.round(nanos / 100.0) / 10.0;
    }

    public String text() {
        return format(
                "p50 %.0f us, p90 %.0f us, p99 %.0f us, p99.9 %.0f us, max %.0f us",
                p50Micros, p90Micros, p99Micros, p999Micros, maxMicros);
    }

    public JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("p50", p50Micros);
        json.addProperty("p90", p90Micros);
        json.addProperty("p99", p99Micros);
        json.addProperty("p999", p999Micros);
        json.addProperty("max", maxMicros);
        return json;
    }

    /** In microseconds, in the format that HdrHistogram's plotter reads. */
    public static void writeHistogram(Histogram nanos, Path file) throws IOException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try (PrintStream out = new PrintStream(text, false, StandardCharsets.UTF_8)) {
            nanos.outputPercentileDistribution(out, 1000.0);
        }
        ResultFiles.write(file, text.toString(StandardCharsets.UTF_8));
    }
}
