package dev.quorate.benchmarks.storage;

import static dev.quorate.benchmarks.report.Text.format;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.report.Latencies;
import dev.quorate.benchmarks.report.Text.Markdown;
import dev.quorate.cli.terminal.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The measurements of one phase.
 *
 * @param reads where the node read its data files
 * @param warmRecent of the stream of reads of keys in memory tables
 * @param warmStored of the stream of reads of keys that were in the page cache
 * @param majorFaults of the node
 * @param diskReadBytes of the node, read-ahead included
 */
record ColdFigures(
        ColdPhase phase,
        ReadsMode reads,
        Measurement main,
        Measurement warmRecent,
        Measurement warmStored,
        long majorFaults,
        long diskReadBytes,
        Resident resident) {

    /** Bytes of LMDB's file in memory; empty if the system does not report them. */
    record Resident(Optional<Long> before, Optional<Long> after) {}

    /** Where a node reads its data files: its setting {@code storage.reads}. */
    enum ReadsMode {
        auto,
        loop,
        pool
    }

    private double perOperation(double sum) {
        return main.operations() == 0 ? 0 : sum / main.operations();
    }

    /** Per operation of any kind: beside a few cold reads, the streams of warm ones matter. */
    double serverCpuMicros() {
        long all = main.operations() + warmRecent.operations() + warmStored.operations();
        return all == 0 ? 0 : main.serverCpuMicros() * main.operations() / all;
    }

    long failed() {
        return main.failed() + warmRecent.failed() + warmStored.failed();
    }

    String name() {
        return "reads " + reads + ", " + phase.text();
    }

    String text() {
        return format(
                "%s: %,.0f operations/s, %.2f major faults each%s",
                name(), main.throughput(), perOperation(majorFaults), main.failureNote());
    }

    static String markdown(List<ColdFigures> all, long fileBytes) {
        return new Markdown<ColdFigures>()
                .column("", "%s", ColdFigures::name)
                .column("operations/s", "%,.0f", row -> row.main.throughput())
                .column("p50 us", "%.0f", row -> row.main.p50Micros())
                .column("p99 us", "%.0f", row -> row.main.p99Micros())
                .column(
                        "p99.9 us",
                        "%.0f",
                        row -> Latencies.of(row.main.service()).p999Micros())
                .column("major faults/op", "%.2f", row -> row.perOperation(row.majorFaults))
                .column("disk KiB/op", "%,.1f", row -> row.perOperation(row.diskReadBytes) / 1024)
                .column("server CPU us/op", "%.1f", ColdFigures::serverCpuMicros)
                .column("file in memory", "%s", row -> row.inMemory(fileBytes))
                .column("p99 us of warm keys, memory tables", "%.0f", row -> responseP99Micros(row.warmRecent))
                .column("of warm keys, LMDB", "%.0f", row -> responseP99Micros(row.warmStored))
                .column("failures", "%d", ColdFigures::failed)
                .of(all);
    }

    private static double responseP99Micros(Measurement stream) {
        return Latencies.of(stream.response()).p99Micros();
    }

    private String inMemory(long fileBytes) {
        return percent(resident.before, fileBytes) + " to " + percent(resident.after, fileBytes);
    }

    static String percent(Optional<Long> resident, long fileBytes) {
        return resident.map(bytes -> Math.min(100, Math.round(100.0 * bytes / Math.max(1, fileBytes))) + " %")
                .orElse("?");
    }

    static JsonArray json(List<ColdFigures> all) {
        return Json.array(all, each -> each.json());
    }

    private JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("reads", reads.name());
        json.addProperty("state", phase.state().name());
        json.addProperty("keys", phase.keys().name());
        json.addProperty("inFlight", phase.inFlight());
        json.add("main", main.json());
        json.add("warmInMemoryTables", warmRecent.json());
        json.add("warmInLmdb", warmStored.json());
        json.addProperty("majorFaults", majorFaults);
        json.addProperty("diskReadBytes", diskReadBytes);
        json.addProperty("serverCpuMicrosPerOperationOfAnyKind", Math.round(serverCpuMicros() * 10) / 10.0);
        resident.before.ifPresent(bytes -> json.addProperty("residentBytesBefore", bytes));
        resident.after.ifPresent(bytes -> json.addProperty("residentBytesAfter", bytes));
        return json;
    }

    /** One row of what {@code bench cold} measures. */
    record ColdPhase(State state, Keys keys, int inFlight) {
        enum State {
            /** Only those pages of LMDB's file are in memory that a few warm keys need. */
            COLD,
            /** The whole file has been read once. */
            WARM
        }

        /** Which keys are read, each equally often. */
        enum Keys {
            STORED("GET"),
            ABSENT("GET of absent keys"),
            RECENT("GET of keys in memory tables");

            private final String text;

            Keys(String text) {
                this.text = text;
            }
        }

        boolean cold() {
            return state == State.COLD;
        }

        String text() {
            return (cold() ? "cold, " : "warm, ") + keys.text + ", " + inFlight + " in flight";
        }

        /** Cold phases come first: from the first warm one on, the whole file is in memory. */
        static List<ColdPhase> all(List<Integer> inFlight) {
            List<ColdPhase> phases = new ArrayList<>();
            int most = Collections.max(inFlight);
            for (State state : State.values()) {
                for (int users : inFlight) {
                    phases.add(new ColdPhase(state, Keys.STORED, users));
                }
                phases.add(new ColdPhase(state, Keys.ABSENT, most));
            }
            // The upper limit for any cache of records.
            phases.add(new ColdPhase(State.WARM, Keys.RECENT, most));
            return phases;
        }
    }
}
