package dev.quorate.benchmarks.features;

import static dev.quorate.benchmarks.report.Text.format;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.report.Spread;
import dev.quorate.benchmarks.report.Text.Markdown;
import dev.quorate.cli.terminal.Json;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The measurements of one kind of value, in a bucket with or without compression.
 *
 * @param puts by round
 * @param gets by round
 */
record CompressionFigures(
        SampleValues values, boolean compressed, Bytes bytes, List<Measurement> puts, List<Measurement> gets) {
    /**
     * Bytes that a value takes on its way.
     *
     * @param betweenNodes of requests and answers, for one put
     * @param log of all nodes, for one put
     * @param lmdb of one replica, hash tree included; empty if the system does not report it
     */
    record Bytes(double betweenNodes, double log, Optional<Double> lmdb) {
        private String lmdbText() {
            return lmdb.map(each -> format("%,.0f", each)).orElse("?");
        }
    }

    static String markdown(List<CompressionFigures> all) {
        Markdown<CompressionFigures> table =
                new Markdown<CompressionFigures>().column("", "%s", CompressionFigures::name);
        medians(table, "PUT/s", CompressionFigures::puts);
        medians(table, "GET/s", CompressionFigures::gets);
        return table.column("B between nodes/put", "%,.0f", row -> row.bytes.betweenNodes)
                .column("B of log/put", "%,.0f", row -> row.bytes.log)
                .column("B in LMDB/replica", "%s", row -> row.bytes.lmdbText())
                .column("failures", "%d", row -> failed(row.puts) + failed(row.gets))
                .of(all);
    }

    private static long failed(List<Measurement> rounds) {
        return rounds.stream().mapToLong(Measurement::failed).sum();
    }

    String name() {
        return values.text() + (compressed ? ", compressed" : "");
    }

    private static <T> void medians(Markdown<T> table, String rate, Function<T, List<Measurement>> rounds) {
        table.column(rate, "%,.0f", row -> Spread.median(rounds.apply(row), Measurement::throughput))
                .column("p50 us", "%.0f", row -> Spread.median(rounds.apply(row), Measurement::p50Micros))
                .column("p99 us", "%.0f", row -> Spread.median(rounds.apply(row), Measurement::p99Micros))
                .column(
                        "server CPU us/op",
                        "%.1f",
                        row -> Spread.median(rounds.apply(row), Measurement::serverCpuMicros));
    }

    JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("values", values.id());
        json.addProperty("compressed", compressed);
        json.addProperty("bytesBetweenNodesPerPut", Math.round(bytes.betweenNodes()));
        json.addProperty("logBytesPerPut", Math.round(bytes.log()));
        bytes.lmdb().ifPresent(each -> json.addProperty("lmdbBytesPerReplica", Math.round(each)));
        json.add("puts", Json.array(puts, Measurement::json));
        json.add("gets", Json.array(gets, Measurement::json));
        return json;
    }
}
