package dev.quorate.benchmarks.compare;

import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.ClusterShape;
import dev.quorate.benchmarks.cluster.OwnNodesCommand;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.KeyDistribution;
import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.benchmarks.load.PipelineTarget;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.report.Comparison;
import dev.quorate.benchmarks.report.Svg;
import dev.quorate.benchmarks.report.Text;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.WriteOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs YCSB's mixes on three nodes of Quorate and on three of each other store. They take turns, so that all meet the same machine. */
@Command(
        name = "compare",
        description = "Compare three nodes with three each of Valkey, etcd and Cassandra, and draw a chart.",
        footer = {
            "",
            "All stores run on loopback, without TLS. The report says what each promises in its setting. It needs Linux, and for Cassandra Java 17 and"
                    + " 12 GB of memory. In a checkout, benchmarks/compare fetches the missing stores and runs this command.",
            "",
            "Examples:",
            "  benchmarks/compare --save comparison.json --svg comparison.svg",
            "  kvctl bench compare --peers valkey --mixes A --keys uniform --value-sizes 100",
            "  kvctl bench compare --from comparison.json --svg comparison.svg",
            "  kvctl bench compare --gateway"
        })
public final class BenchCompareCommand extends OwnNodesCommand {
    enum Peer {
        valkey,
        etcd,
        cassandra
    }

    @Option(
            names = "--peers",
            paramLabel = "STORE",
            split = ",",
            defaultValue = "valkey,etcd,cassandra",
            description = "Stores to compare with. Default: ${DEFAULT-VALUE}.")
    private Set<Peer> peers;

    @Option(
            names = "--mixes",
            paramLabel = "MIX",
            split = ",",
            defaultValue = "A,B,C",
            description = "YCSB's mixes: of 100 operations, A has 50 reads, B 95 and C 100. Default: ${DEFAULT-VALUE}.")
    private Set<Workload.YcsbMix> mixes;

    @Option(
            names = "--keys",
            paramLabel = "KIND",
            split = ",",
            defaultValue = "uniform,zipf",
            description = "Distributions of the keys: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
    private Set<KeyDistribution> distributions;

    @Option(
            names = "--value-sizes",
            paramLabel = "BYTES",
            split = ",",
            defaultValue = "100,1000",
            description = "Sizes of the values. Default: ${DEFAULT-VALUE}.")
    private Set<Integer> valueSizes;

    @Option(
            names = "--key-count",
            paramLabel = "NUMBER",
            description = "Keys for each value size. Default: ${DEFAULT-VALUE}.")
    private long keyCount = 50_000;

    @Option(
            names = "--in-flight",
            paramLabel = "NUMBER",
            description = "Operations in flight. Default: ${DEFAULT-VALUE}.")
    private int inFlight = 64;

    @Option(
            names = "--rounds",
            paramLabel = "NUMBER",
            description = "Turns of each store with each workload. Default: ${DEFAULT-VALUE}.")
    private int rounds = 5;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            defaultValue = "1s",
            description = "Length of a turn. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Option(
            names = "--warm-up",
            paramLabel = "DURATION",
            defaultValue = "2m",
            description =
                    "Load on Quorate and on Cassandra before the first turn. Valkey and etcd get a tenth. Default: ${DEFAULT-VALUE}.")
    private Duration warmUp;

    @Option(
            names = "--valkey",
            paramLabel = "PROGRAM",
            description = "The server of Valkey. Default: ${DEFAULT-VALUE}.")
    private String valkeyProgram = "valkey-server";

    @Option(names = "--etcd", paramLabel = "PROGRAM", description = "The server of etcd. Default: ${DEFAULT-VALUE}.")
    private String etcdProgram = "etcd";

    @Option(
            names = "--cassandra-heap",
            paramLabel = "SIZE",
            description = "Heap of each Cassandra node. Default: ${DEFAULT-VALUE}.")
    private String cassandraHeap = "2g";

    @Option(names = "--svg", paramLabel = "FILE", description = "Write the chart to this file.")
    private @Nullable Path svg;

    @Option(
            names = "--from",
            paramLabel = "FILE",
            description = "Measure nothing: make the report and the chart from this file of --save.")
    private @Nullable Path saved;

    @Option(
            names = "--gateway",
            description = "Start no other store: compare Redis clients behind 'kvctl redis' with the Java SDK on one"
                    + " linearizable bucket, with uniform keys and the first of --value-sizes.")
    private boolean gateway;

    private final List<Contender> contenders = new ArrayList<>();

    private record Outcome(JsonObject json, CompareResult result) {
        Outcome(JsonObject json) {
            this(json, CompareResult.of(json));
        }
    }

    @Override
    protected ExitCode run() throws Exception {
        checkOptions();
        if (gateway) {
            return compareGateway();
        }
        Outcome outcome = saved == null
                ? new Outcome(measure())
                : Comparison.read(path(saved), "kvctl bench compare", List.of("stores", "keys"), Outcome::new);
        print(options().json() ? outcome.json + "\n" : outcome.result.text());
        if (svg != null) {
            Files.writeString(path(svg), CompareChart.svg(outcome.result));
        }
        return ExitCode.OK;
    }

    private void checkOptions() {
        require(rounds >= 1, "--rounds must be at least 1");
        require(
                Stream.of(peers, mixes, distributions, valueSizes).noneMatch(Set::isEmpty),
                "--peers, --mixes, --keys and --value-sizes each need a value");
        LoadOptions.checkKeys("--key-count", keyCount);
        LoadOptions.checkInFlight(inFlight);
        valueSizes.forEach(size -> LoadOptions.checkValueSize("--value-sizes", 1, size));
        require(
                saved == null || spec().findOption("--save").getValue() == null,
                "--save cannot be combined with --from");
        for (String option : List.of("--peers", "--mixes", "--keys", "--svg", "--from")) {
            require(
                    !gateway || !spec().commandLine().getParseResult().hasMatchedOption(option),
                    option + " cannot be combined with --gateway");
        }
        // A wrong name must not show only after the whole run.
        for (String option : List.of("--save", "--svg")) {
            Path given = spec().findOption(option).getValue();
            require(
                    given == null || Svg.canWrite(path(given)),
                    "cannot write " + given + "; name another file with " + option);
        }
    }

    private ExitCode compareGateway() throws IOException, InterruptedException {
        GatewayTrial.Size size = new GatewayTrial.Size(
                keyCount, valueSizes.iterator().next(), inFlight, options().timeout());
        GatewayResult result;
        try (RunningCluster cluster = start(directory("compare"), OtherStore.NODES);
                GatewayTrial trial = new GatewayTrial(cluster, launcher().resolveSibling("kvctl"), size, this::say)) {
            result = trial.run(warmUp, rounds, duration);
        }
        JsonObject json = document();
        json.addProperty("keys", keyCount);
        json.addProperty("valueSize", size.valueBytes());
        json.addProperty("inFlight", inFlight);
        json.add("cases", result.json());
        String method = Text.format(
                "Three nodes, %d keys with %d B, %d in flight or as many connections of Jedis; medians of %d rounds, and the geometric mean of their ratios.\n\n",
                keyCount, size.valueBytes(), inFlight, rounds);
        return report(json, method + result.table());
    }

    private JsonObject measure() throws IOException, InterruptedException {
        Path folder = directory("compare");
        ClusterShape shape = shape().withTls(false);
        Workload.DataSet data = new Workload.DataSet(keyCount, List.copyOf(valueSizes));
        // The constructors find a missing program before any node starts.
        try (ValkeyCluster valkey = peers.contains(Peer.valkey)
                        ? new ValkeyCluster(folder.resolve("valkey"), OtherStore.program(terminal(), valkeyProgram))
                        : null;
                EtcdCluster etcd = peers.contains(Peer.etcd)
                        ? new EtcdCluster(folder.resolve("etcd"), OtherStore.program(terminal(), etcdProgram))
                        : null;
                CassandraCluster cassandra = peers.contains(Peer.cassandra)
                        ? new CassandraCluster(
                                folder.resolve("cassandra"), terminal().environment(), cassandraHeap)
                        : null;
                RunningCluster quorate = start(folder.resolve("quorate"), OtherStore.NODES, shape)) {
            try {
                addQuorate(quorate, data.values());
                if (valkey != null) {
                    addValkey(valkey, data.values());
                }
                if (etcd != null) {
                    addEtcd(etcd, data.values());
                }
                if (cassandra != null) {
                    say("starting Cassandra");
                    cassandra.start();
                    contenders.add(cassandra.connect(data.values()));
                }
                return takeTurns(data);
            } finally {
                contenders.forEach(each -> each.target().close());
            }
        }
    }

    private void addQuorate(RunningCluster quorate, UnaryOperator<byte[]> values) {
        Target sdk = new PipelineTarget(
                quorate.access().sdk(),
                options().timeout(),
                "default",
                values,
                true,
                ReadOptions.DEFAULT,
                WriteOptions.DEFAULT);
        contenders.add(new Contender("Quorate", StoreSetting.QUORATE, sdk, quorate.processes()));
    }

    private void addValkey(ValkeyCluster valkey, UnaryOperator<byte[]> values)
            throws IOException, InterruptedException {
        say("starting " + valkey.version());
        valkey.start();
        Target pooled = JedisTarget.pooled(valkey.address(1), options().timeout(), values, inFlight);
        contenders.add(new Contender(valkey.version(), StoreSetting.VALKEY, pooled, valkey.processes()));
        Target batched = JedisTarget.batched(valkey.address(1), options().timeout(), values);
        contenders.add(new Contender(
                valkey.version() + ", batched", StoreSetting.VALKEY_BATCHED, batched, valkey.processes()));
    }

    private void addEtcd(EtcdCluster etcd, UnaryOperator<byte[]> values) throws IOException, InterruptedException {
        say("starting " + etcd.version());
        etcd.start();
        Target client = new EtcdTarget(etcd.addresses(), options().timeout(), values);
        contenders.add(new Contender(etcd.version(), StoreSetting.ETCD, client, etcd.processes()));
    }

    private JsonObject takeTurns(Workload.DataSet data) throws IOException, InterruptedException {
        StoreTurns turns = new StoreTurns(contenders, data.workloads(mixes, distributions), inFlight, this::say);
        turns.prepare(data.keys(), warmUp);
        turns.measure(rounds, duration);
        JsonObject json = document();
        json.addProperty("keys", keyCount);
        json.addProperty("inFlight", inFlight);
        json.addProperty("warmUpSeconds", warmUp.toSeconds());
        json.add("stores", Json.array(contenders, Contender::json));
        save(json);
        return json;
    }
}
