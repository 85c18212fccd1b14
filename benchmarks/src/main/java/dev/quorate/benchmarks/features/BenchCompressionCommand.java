package dev.quorate.benchmarks.features;

import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.DiskUse;
import dev.quorate.benchmarks.cluster.NodeMetrics;
import dev.quorate.benchmarks.cluster.OwnNodesCommand;
import dev.quorate.benchmarks.cluster.Programs;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.PipelineTarget;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.Turns;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.WriteOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the costs and savings of compression: the same values go into a bucket that compresses and one that does not. */
@Command(
        name = "compression",
        description = "Compare buckets with and without compression.",
        footer = {
            "",
            "Starts three nodes, and writes JSON and random bytes to two buckets each, with R=W=2. The"
                    + " generated values resemble each other more than real ones do; for your own values, see"
                    + " 'kvnode config dictionary'.",
            "",
            "Examples:",
            "  kvctl bench compression --save compression.json",
            "  kvctl bench compression --quick"
        })
public final class BenchCompressionCommand extends OwnNodesCommand {
    private static final int NODES = 3;
    private static final long MOST_KEYS = 100_000_000;

    @Option(
            names = "--key-count",
            paramLabel = "NUMBER",
            description = "Number of keys in each bucket. Default: ${DEFAULT-VALUE}.")
    private long keys = 100_000;

    @Option(
            names = "--in-flight",
            paramLabel = "NUMBER",
            description = "Operations in flight. Default: ${DEFAULT-VALUE}.")
    private int inFlight = 64;

    @Option(
            names = "--rounds",
            paramLabel = "NUMBER",
            description = "Number of rounds; the results are medians. Default: ${DEFAULT-VALUE}.")
    private int rounds = 5;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            defaultValue = "5s",
            description = "Duration of each measurement. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Option(
            names = "--warm-up",
            paramLabel = "DURATION",
            defaultValue = "10s",
            description = "Warm-up of each bucket. Default: ${DEFAULT-VALUE}.")
    private Duration warmUp;

    @Option(
            names = "--quick",
            description = "Rough figures in a short time: 10000 keys, one round of 1s, 2s of warm-up.")
    private boolean quick;

    private record PutsAndGets(Measurement puts, Measurement gets) {}

    @Override
    protected ExitCode run() throws Exception {
        if (quick) {
            keys = 10_000;
            rounds = 1;
            duration = Duration.ofSeconds(1);
            warmUp = Duration.ofSeconds(2);
        }
        require(keys >= 1 && keys <= MOST_KEYS, "--key-count must be 1 to " + MOST_KEYS);
        require(rounds >= 1, "--rounds must be at least 1");
        LoadOptions.checkInFlight(inFlight);
        try (RunningCluster running = prepare(NODES)) {
            List<CompressionFigures> figures = compare(running);
            String text = "Three nodes, R=W=2, " + keys + " keys in each bucket, " + inFlight
                    + " in flight; medians of " + rounds + " rounds.\n\n" + CompressionFigures.markdown(figures);
            return report(json(figures), text);
        }
    }

    private JsonObject json(List<CompressionFigures> figures) {
        JsonObject json = document();
        json.addProperty("keyCount", keys);
        json.addProperty("inFlight", inFlight);
        json.addProperty("durationSeconds", duration.toMillis() / 1e3);
        json.addProperty("warmUpSeconds", warmUp.toMillis() / 1e3);
        json.add("cases", Json.array(figures, CompressionFigures::json));
        return json;
    }

    /** The same values in two buckets of one cluster, of which one compresses: nodes, code and disk are equally warm for both. */
    private List<CompressionFigures> compare(RunningCluster running) throws IOException, InterruptedException {
        configure(running);
        List<CompressionFigures> all = new ArrayList<>();
        for (SampleValues values : SampleValues.values()) {
            for (boolean compressed : List.of(false, true)) {
                // A new cluster, so that no bucket uses pages that another one has freed in LMDB's file.
                startEmpty(running);
                CompressionFigures.Bytes bytes = weigh(running, values, bucket(values, compressed));
                all.add(new CompressionFigures(values, compressed, bytes, new ArrayList<>(), new ArrayList<>()));
            }
        }
        startEmpty(running);
        for (CompressionFigures each : all) {
            write(running, each.values(), bucket(each.values(), each.compressed()));
            say("warming up: " + each.name());
            measure(running, each, Mix.half(), warmUp);
        }
        List<List<CompressionFigures>> pairs = Stream.of(SampleValues.values())
                .map(values ->
                        all.stream().filter(each -> each.values() == values).toList())
                .toList();
        new Turns(0, rounds, this::say).takeInGroups(pairs, (each, round) -> turn(running, each), (each, turn) -> {
            each.puts().add(turn.puts);
            each.gets().add(turn.gets);
        });
        return all;
    }

    private PutsAndGets turn(RunningCluster running, CompressionFigures each) throws InterruptedException {
        say("measuring: " + each.name());
        Measurement puts = measure(running, each, Mix.onlyPuts(), duration);
        return new PutsAndGets(puts, measure(running, each, Mix.onlyGets(), duration));
    }

    private static String bucket(SampleValues values, boolean compressed) {
        return values.id() + (compressed ? "-compressed" : "");
    }

    private void configure(RunningCluster running) throws IOException, InterruptedException {
        // Removed with the cluster.
        Path folder = running.data(running.nodes().get(0)).resolveSibling("");
        List<String> buckets = new ArrayList<>();
        for (SampleValues values : SampleValues.values()) {
            String compression = "compression: {dictionary: '" + dictionary(folder, values) + "'}";
            buckets.add("name: " + bucket(values, false));
            buckets.add("name: " + bucket(values, true) + ", " + compression);
        }
        running.addBuckets(buckets);
    }

    private Path dictionary(Path folder, SampleValues values) throws IOException, InterruptedException {
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        for (byte[] sample : values.samples()) {
            lines.writeBytes(sample);
            lines.write('\n');
        }
        Files.write(folder.resolve("samples"), lines.toByteArray());
        String dictionary = values.id() + ".zdict";
        String script = "KVNODE_BUILD=never exec \"$0\" config dictionary --lines --out \"$1\" samples";
        String made = Programs.output(folder, "sh", "-c", script, launcher().toString(), dictionary)
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.FAILURE,
                        "kvnode made no dictionary",
                        "see what it says: kvnode config dictionary --help"));
        say(made);
        return folder.resolve(dictionary);
    }

    /** Every key is written once, so that its bytes are counted exactly. Leaves the nodes stopped. */
    private CompressionFigures.Bytes weigh(RunningCluster running, SampleValues values, String bucket)
            throws IOException, InterruptedException {
        NodeMetrics before = running.metrics();
        write(running, values, bucket);
        NodeMetrics after = running.metrics();
        running.stop();
        Optional<DiskUse> disk = DiskUse.of(running, keys, values.size());
        return new CompressionFigures.Bytes(
                (after.sum("peer_operation_bytes_total") - before.sum("peer_operation_bytes_total")) / keys,
                (after.sum("log_bytes_total") - before.sum("log_bytes_total")) / keys,
                disk.map(use -> (double) use.lmdbBytes()
                        / keys
                        / running.cluster().file().replicas()));
    }

    private void write(RunningCluster running, SampleValues values, String bucket) throws InterruptedException {
        say("writing " + keys + " keys to " + bucket);
        try (Target target = target(running, values, bucket)) {
            Loads.fill(target, keys);
        }
    }

    private Measurement measure(RunningCluster running, CompressionFigures each, Mix mix, Duration duration)
            throws InterruptedException {
        try (Target target = target(running, each.values(), bucket(each.values(), each.compressed()))) {
            Loads.awaitAnswer(target);
            return running.measure(Loads.uniform(target, inFlight, mix, keys), duration);
        }
    }

    private Target target(RunningCluster running, SampleValues values, String bucket) {
        return new PipelineTarget(
                running.access().sdk(),
                options().timeout(),
                bucket,
                values.byKey(),
                true,
                ReadOptions.DEFAULT,
                WriteOptions.DEFAULT);
    }
}
