package dev.quorate.benchmarks.scaling;

import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.OwnNodesCommand;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.report.Text.Markdown;
import dev.quorate.benchmarks.scaling.ScaleTarget.ScaleCase;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows whether time and memory grow faster than keys, siblings, clients or buckets. */
@Command(
        name = "scale",
        description = "Compare a node with one that has ten times as many keys, siblings, clients or buckets.",
        footer = {
            "",
            "For each row of the result, a new node is started, filled, restarted, and measured with one"
                    + " operation in flight for each client. Its memory is counted without the pages of its files.",
            "",
            "Examples:",
            "  kvctl bench scale --save scale.json",
            "  kvctl bench scale --keys 1000000 --duration 5s"
        })
public final class BenchScaleCommand extends OwnNodesCommand {
    private static final int VALUE_BYTES = 100;
    private static final int CLIENTS = 64;

    @Option(
            names = "--keys",
            paramLabel = "NUMBER",
            description = "Number of keys of the largest node; the others have a tenth or a hundredth. Default:"
                    + " ${DEFAULT-VALUE}.")
    private long keys = 10_000_000;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            defaultValue = "10s",
            description = "Duration of each measurement; every row has two. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Option(
            names = "--warm-up",
            paramLabel = "DURATION",
            defaultValue = "15s",
            description = "Warm-up of each node. Default: ${DEFAULT-VALUE}.")
    private Duration warmUp;

    @Option(
            names = "--rows",
            paramLabel = "NUMBER",
            split = ",",
            defaultValue = "1,2,3,4,5,6,7,8",
            description = "Rows to measure: 1 and 2 differ in keys, 3 and 4 in siblings, 5 and 6 in clients,"
                    + " 7 and 8 in buckets. Default: all.")
    private List<Integer> rowNumbers;

    private record Row(ScaleCase size, Measurement reads, Measurement writes, long memoryBytes, Duration ready) {}

    private static Markdown<Row> columns() {
        return new Markdown<Row>()
                .column("", "%s", row -> row.size.text())
                .column("GET/s", "%,.0f", row -> row.reads.throughput())
                .column("p99 us", "%.0f", row -> row.reads.p99Micros())
                .column("server CPU us/GET", "%.1f", row -> row.reads.serverCpuMicros())
                .column("PUT/s", "%,.0f", row -> row.writes.throughput())
                .column("p99 us", "%.0f", row -> row.writes.p99Micros())
                .column("server CPU us/PUT", "%.1f", row -> row.writes.serverCpuMicros())
                .column("memory MB", "%,.0f", row -> row.memoryBytes / 1e6)
                .column("restart s", "%.1f", row -> row.ready.toMillis() / 1e3);
    }

    @Override
    protected ExitCode run() throws Exception {
        require(keys >= 1000 && keys <= 1_000_000_000, "--keys must be 1000 to a billion");
        List<ScaleCase> cases = List.of(
                new ScaleCase(keys / 10, 1, CLIENTS, 1),
                new ScaleCase(keys, 1, CLIENTS, 1),
                new ScaleCase(keys / 1000, 3, CLIENTS, 1),
                new ScaleCase(keys / 1000, 32, CLIENTS, 1),
                new ScaleCase(keys / 100, 1, 100, 1),
                new ScaleCase(keys / 100, 1, 1000, 1),
                new ScaleCase(keys / 100, 1, CLIENTS, 10),
                new ScaleCase(keys / 100, 1, CLIENTS, 100));
        require(
                rowNumbers.stream().allMatch(number -> number >= 1 && number <= cases.size()),
                "--rows must be 1 to " + cases.size());
        JsonArray rows = new JsonArray();
        StringBuilder table = new StringBuilder(columns().head());
        for (int number : rowNumbers) {
            Row row = measure(cases.get(number - 1));
            String line = columns().row(row) + failures(row);
            say(line);
            table.append(line).append('\n');
            rows.add(json(row));
            JsonObject json = document();
            json.addProperty("valueSize", VALUE_BYTES);
            json.add("rows", rows);

            // After each row: the larger nodes are more likely to fail.
            save(json);
        }
        print(table + shapesText());
        return ExitCode.OK;
    }

    private Row measure(ScaleCase size) throws IOException, InterruptedException {
        try (RunningCluster running = prepare(1)) {
            running.addBuckets(IntStream.range(0, size.buckets())
                    .mapToObj(number -> "name: " + ScaleCase.bucket(number))
                    .toList());
            startEmpty(running);
            try (Target target = target(running, size)) {
                say("writing " + size.text());
                Loads.fill(target, size.keys());
            }
            running.stop();
            long stoppedNanos = System.nanoTime();
            running.startAgain();
            Duration ready = Duration.ofNanos(System.nanoTime() - stoppedNanos);
            try (Target target = target(running, size)) {
                if (size.clients() > CLIENTS) {
                    connectInTurn(target, size.clients());
                }
                running.measure(size.load(target, Mix.onlyGets()), warmUp);
                Measurement reads = running.measure(size.load(target, Mix.onlyGets()), duration);
                Measurement writes = running.measure(size.load(target, Mix.onlyPuts()), duration);
                ServerProcesses.Memory memory = running.processes().memory();
                return new Row(size, reads, writes, memory.bytes() - memory.ofFiles(), ready);
            }
        }
    }

    /** A thousand TLS handshakes at once can exceed their time limit. Each call takes the next connection. */
    private static void connectInTurn(Target target, int clients) throws InterruptedException {
        for (int client = 0; client < clients; client++) {
            Loads.awaitAnswer(target);
        }
    }

    private Target target(RunningCluster running, ScaleCase size) {
        return new ScaleTarget(running.access(), size, options().timeout(), VALUE_BYTES);
    }

    private static String failures(Row row) {
        return row.reads().failures().isEmpty() && row.writes().failures().isEmpty()
                ? ""
                : " failures " + row.reads().failures() + row.writes().failures();
    }

    private static JsonObject json(Row row) {
        JsonObject json = new JsonObject();
        json.addProperty("keys", row.size().keys());
        json.addProperty("siblings", row.size().siblings());
        json.addProperty("clients", row.size().clients());
        json.addProperty("buckets", row.size().buckets());
        json.add("get", row.reads().json());
        json.add("put", row.writes().json());
        json.addProperty("memoryBytes", row.memoryBytes());
        json.addProperty("restartMillis", row.ready().toMillis());
        return json;
    }
}
