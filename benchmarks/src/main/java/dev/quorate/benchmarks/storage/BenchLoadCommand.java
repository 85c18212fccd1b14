package dev.quorate.benchmarks.storage;

import static dev.quorate.benchmarks.report.Text.format;
import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.ClusterShape;
import dev.quorate.benchmarks.cluster.OwnNodesCommand;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.KeyDistribution;
import dev.quorate.benchmarks.load.KeyGroups;
import dev.quorate.benchmarks.load.Load;
import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.PipelineTarget;
import dev.quorate.benchmarks.load.Ratio;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.Turns;
import dev.quorate.benchmarks.report.Text.Markdown;
import dev.quorate.benchmarks.storage.StorageNode.Until;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows whether a node slows down as it fills. */
@Command(
        name = "load",
        description = "Fill one node with new keys, and measure each tenth of the load.",
        footer = {
            "",
            "Values are random, and 128 puts are in flight. The load has no pause between its tenths. When the merges have ended, the command scans a bucket"
                    + " of 1000 keys, kills the node, drops its files from the page cache, starts it, and reads random keys. Needs Linux and GNU dd.",
            "",
            "With --versus, a node of another build takes turns with this one, and only the load is measured. A turn includes its flushes and merges.",
            "",
            "With --partitions, two nodes take such turns with the same keys. Only the bucket of the first has a separator, so the ratio is the cost of the index"
                    + " of sort keys. Each new key goes to the next partition.",
            "",
            "With --sessions, the node gets new keys that live for a minute. The report shows for each minute how many it has collected, and how long"
                    + " they waited. If a longer run has a longer wait, collection does not keep up.",
            "",
            "Examples:",
            "  kvctl bench load --keys 100000000",
            "  kvctl bench load --keys 500000 --value-size 4000 --versus ../quorate-before",
            "  kvctl bench load --sessions 60m",
            "  kvctl bench load --keys 2000000 --partitions 10000"
        })
public final class BenchLoadCommand extends OwnNodesCommand {
    private static final int PARTS = 10;
    private static final String SMALL_BUCKET = "small";
    private static final String GROUPED_BUCKET = "grouped";
    private static final int SMALL_KEYS = 1_000;
    private static final List<Integer> COLD_IN_FLIGHT = List.of(1, 64);

    @Option(names = "--keys", paramLabel = "NUMBER", description = "Number of keys. Default: ${DEFAULT-VALUE}.")
    private long keys = 10_000_000;

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            description = "Size of each value, in bytes. Default: ${DEFAULT-VALUE}.")
    private int valueSize = 100;

    @Option(
            names = "--versus",
            paramLabel = "FOLDER",
            description = "The folder with the launcher kvnode of another build.")
    private @Nullable Path other;

    @Option(
            names = "--partitions",
            paramLabel = "NUMBER",
            description = "Compare a bucket with so many partition keys with an ordinary one.")
    private @Nullable Long groups;

    @Option(
            names = "--memory-table",
            paramLabel = "SIZE",
            description =
                    "storage.memoryTable of the nodes. With a tenth of it, a tenth of the keys needs as many flushes. Default: that of a node.")
    private @Nullable String memoryTable;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            defaultValue = "10s",
            description = "Duration of each warm-up, and of each measurement of gets. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Option(
            names = "--sessions",
            paramLabel = "DURATION",
            description = "Write short-lived keys for this long, at least 30m.")
    private @Nullable Duration sessions;

    @Option(
            names = "--rate",
            paramLabel = "NUMBER",
            description = "With --sessions: puts a second. Default: as many as the node takes.")
    private int rate;

    private final JsonObject json = document();
    private final StringBuilder text = new StringBuilder();

    /** One of two nodes that are compared, with the tenths that it has taken. */
    private record Side(String title, StorageNode node, List<Measurement> tenths) {
        Side(String title, StorageNode node) {
            this(title, node, new ArrayList<>());
        }
    }

    public BenchLoadCommand() {
        super(StorageNode.HEAP);
    }

    @Override
    protected ExitCode run() throws Exception {
        require(keys >= PARTS, "--keys must be at least " + PARTS + ", not " + keys);
        LoadOptions.checkValueSize("--value-size", 0, valueSize);
        json.addProperty("valueSize", valueSize);
        if (sessions != null) {
            return measureSessions(sessions.toMinutes());
        }
        require(!hasOption("--rate"), "--rate needs --sessions");
        json.addProperty("keys", keys);
        text.append(format("One node, %,d keys with values of %,d B, heap %s.\n\n", keys, valueSize, heap()));
        if (groups != null) {
            compareWithOrdinaryBucket(groups);
        } else if (other == null) {
            measureAlone();
        } else {
            compareWith(launcherIn(other));
        }
        return report(json, text.toString());
    }

    @Override
    protected Map<String, String> overrides() {
        return memoryTable == null ? Map.of() : Map.of("QUORATE_STORAGE_MEMORY_TABLE", memoryTable);
    }

    private ExitCode measureSessions(long minutes) throws IOException, InterruptedException {
        refuseBeside("--sessions", "--keys", "--versus", "--partitions", "--duration");
        require(
                minutes >= SessionFigures.FEWEST_MINUTES,
                "--sessions must be at least " + SessionFigures.FEWEST_MINUTES
                        + "m, since the first keys are collected after about 15m");
        require(rate > 0 || !hasOption("--rate"), "--rate must be at least 1, not " + rate);
        SessionFigures figures;
        try (StorageNode node = new StorageNode(start(1), valueSize, options().timeout())) {
            figures = SessionTrial.run(node, minutes, rate, this::say);
        }
        figures.addTo(json);
        return report(
                json,
                format("One node, sessions with values of %,d B, heap %s.\n\n", valueSize, heap()) + figures.text());
    }

    private void measureAlone() throws IOException, InterruptedException {
        try (StorageNode node = new StorageNode(start(1), valueSize, options().timeout())) {
            PageCache.requireDrop(node.tables());
            node.cluster().administer("bucket", "create", SMALL_BUCKET);
            List<Measurement> tenths = new ArrayList<>();
            for (int part = 0; part < PARTS; part++) {
                // So that runs of every age hold some.
                node.put(
                        SMALL_BUCKET,
                        (long) SMALL_KEYS * part / PARTS,
                        SMALL_KEYS * (part + 1L) / PARTS,
                        Until.ANSWERED);
                tenths.add(putPart(node, StorageNode.DEFAULT_BUCKET, part, Until.ANSWERED));
            }
            long loadedNanos = System.nanoTime();
            node.settle();
            double mergeSeconds = (System.nanoTime() - loadedNanos) / 1e9;
            describe("ours", node, tenths);
            note("mergeSeconds", "Merges after the last put: %.0f s", mergeSeconds);
            scan(node);
            restartCold(node);
            getCold(node);
        }
    }

    private void compareWith(Path theirLauncher) throws IOException, InterruptedException {
        Path root = directory("load");
        ClusterShape shape = shape();
        try (StorageNode ours = new StorageNode(
                        start(root.resolve("this"), 1, shape),
                        valueSize,
                        options().timeout());
                StorageNode theirs = new StorageNode(
                        start(root.resolve("other"), 1, shape, theirLauncher),
                        valueSize,
                        options().timeout())) {
            Ratio ratio = takeTurns(
                    new Side("This build", ours), new Side("The other build", theirs), StorageNode.DEFAULT_BUCKET);
            text.append("\nPuts a second of this build, to the other one: " + ratio.text() + "\n");
        }
    }

    private void compareWithOrdinaryBucket(long count) throws IOException, InterruptedException {
        require(other == null, "--partitions cannot be combined with --versus");
        requireGroups("--partitions", 1, count);
        require(
                keys <= count * KeyGroups.MOST,
                "a partition takes at most " + KeyGroups.MOST + " keys: raise --partitions");
        json.addProperty("groups", count);
        Path root = directory("load");
        Duration timeout = options().timeout();
        try (StorageNode grouped = new StorageNode(start(root.resolve("this"), 1), valueSize, timeout);
                StorageNode ordinary = new StorageNode(start(root.resolve("other"), 1), valueSize, timeout)) {
            grouped.createBucket(GROUPED_BUCKET, KeyGroups.of(count), true);
            ordinary.createBucket(GROUPED_BUCKET, KeyGroups.of(count), false);
            Ratio ratio = takeTurns(
                    new Side(format("In %,d partitions", Math.min(count, keys)), grouped),
                    new Side("In an ordinary bucket", ordinary),
                    GROUPED_BUCKET);
            text.append("\nPuts a second in partitions, to those in an ordinary bucket: " + ratio.text() + "\n");
        }
    }

    /** Returns our rate as a ratio to theirs. */
    private Ratio takeTurns(Side ours, Side theirs, String bucket) throws InterruptedException {
        for (Side side : List.of(ours, theirs)) {
            warmUp(side.node, bucket, Mix.onlyPuts());
        }
        // Each round writes one tenth of the keys, and putPart reports the progress.
        new Turns(0, PARTS, line -> {})
                .take(
                        List.of(ours, theirs),
                        (side, round) -> putPart(side.node, bucket, round - 1, Until.SETTLED),
                        (side, tenth) -> side.tenths.add(tenth));
        text.append(ours.title + ":\n\n");
        describe("ours", ours.node, ours.tenths);
        text.append("\n" + theirs.title + ":\n\n");
        describe("theirs", theirs.node, theirs.tenths);
        Ratio ratio = Ratio.byTurns(ours.tenths, theirs.tenths, Measurement::throughput);
        json.addProperty("ratio", ratio.mean());
        return ratio;
    }

    /** With few keys, so that the node compiles its code without filling its disk or the page cache. */
    private void warmUp(StorageNode node, String bucket, Mix mix) throws InterruptedException {
        Target target = node.bucket(bucket);
        Loads.awaitAnswer(target);
        node.cluster().measure(Loads.uniform(target, 64, mix, Math.min(keys, SMALL_KEYS)), duration);
    }

    private Measurement putPart(StorageNode node, String bucket, int part, Until until) throws InterruptedException {
        Measurement tenth = node.put(bucket, keys * part / PARTS, keys * (part + 1) / PARTS, until);
        say(format("tenth %d: %,.0f puts/s, p99 %.1f ms", part + 1, tenth.throughput(), tenth.p99Micros() / 1e3));
        return tenth;
    }

    private void describe(String name, StorageNode node, List<Measurement> tenths) throws InterruptedException {
        json.add(name, Json.array(tenths, Measurement::json));
        text.append(new Markdown<Measurement>()
                        .column("Tenth", "%d", tenth -> tenths.indexOf(tenth) + 1)
                        .column("Puts/s", "%,.0f", Measurement::throughput)
                        .column("p99 ms", "%.1f", tenth -> tenth.p99Micros() / 1e3)
                        .column("Node's CPU, us/put", "%.1f", Measurement::serverCpuMicros)
                        .of(tenths))
                .append('\n');
        ServerProcesses.Memory memory = node.cluster().processes().memory();
        note(
                name + "LastToSecond",
                "The last tenth, to the second: %.2f",
                tenths.get(PARTS - 1).throughput() / tenths.get(1).throughput());
        note(name + "Space", "Disk for each byte of keys and values: %.2f", node.space(keys));
        note(name + "MemoryMb", "Memory without mapped files: %,.0f MB", (memory.bytes() - memory.ofFiles()) / 1e6);
    }

    private void scan(StorageNode node) {
        try (QuorateClient client = node.cluster()
                .access()
                .sdk()
                .requestTimeout(PipelineTarget.bounded(options().timeout()))
                .build()) {
            long beganNanos = System.nanoTime();
            long found = client.bucket(SMALL_BUCKET, Codec.of(value -> value, bytes -> bytes)).scan().stream()
                    .count();
            if (found != SMALL_KEYS) {
                throw new CommandFailure(
                        ExitCode.FAILURE,
                        "a scan found " + found + " of " + SMALL_KEYS + " keys",
                        "report this as a bug");
            }
            note(
                    "scanSeconds",
                    "Scan of a bucket of " + SMALL_KEYS + " keys: %.2f s",
                    (System.nanoTime() - beganNanos) / 1e9);
        }
    }

    private void restartCold(StorageNode node) throws IOException, InterruptedException {
        RunningCluster running = node.cluster();
        running.cluster().kill(running.nodes().get(0));
        PageCache.requireDrop(running.data(running.nodes().get(0)));
        long beganNanos = System.nanoTime();
        running.startAgain();
        note(
                "restartSeconds",
                "Start after a kill, with no data in the page cache: %.1f s",
                (System.nanoTime() - beganNanos) / 1e9);
    }

    private void getCold(StorageNode node) throws InterruptedException {
        warmUp(node, StorageNode.DEFAULT_BUCKET, Mix.onlyGets());
        ServerProcesses process = node.cluster().processes();
        for (int inFlight : COLD_IN_FLIGHT) {
            PageCache.requireDrop(node.tables());
            long diskBytes = process.diskReadBytes();
            Load load = Loads.closed(
                    node.bucket(StorageNode.DEFAULT_BUCKET),
                    inFlight,
                    Mix.onlyGets(),
                    KeyDistribution.uniform.over(keys),
                    inFlight);
            Measurement gets = Loads.measured(load, process, Duration.ZERO, duration);
            double kibPerGet = (process.diskReadBytes() - diskBytes) / 1024.0 / Math.max(1, gets.operations());
            json.add("coldGets" + inFlight, gets.json());
            text.append(format(
                    "Cold gets, %d in flight: %,.0f a second, p50 %.2f ms, p99 %.2f ms, %.1f KiB from disk for each%s\n",
                    inFlight,
                    gets.throughput(),
                    gets.p50Micros() / 1e3,
                    gets.p99Micros() / 1e3,
                    kibPerGet,
                    gets.failureNote()));
        }
    }

    private void note(String field, String line, double value) {
        json.addProperty(field, value);
        text.append(String.format(Locale.ROOT, line, value)).append('\n');
    }
}
