package dev.quorate.benchmarks.compare;

import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.ClusterShape;
import dev.quorate.benchmarks.cluster.OwnNodesCommand;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.ColdStartTrial;
import dev.quorate.benchmarks.load.KeyDistribution;
import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.benchmarks.load.Margin;
import dev.quorate.benchmarks.load.PipelineTarget;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.report.Comparison;
import dev.quorate.benchmarks.report.ResultFiles;
import dev.quorate.benchmarks.report.Svg;
import dev.quorate.benchmarks.report.Text;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.WriteOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs YCSB's mixes on three nodes of Quorate and on three of each other store. They take turns, so that all meet the same machine. */
@Command(
        name = "compare",
        description = "Compare three nodes with three each of Valkey, etcd and Cassandra, and draw a chart.",
        footer = {
            "",
            "All stores run on loopback, without TLS. The report says what each promises in its setting. Quorate runs with its default quorums, and"
                    + " again with R=1. It needs Linux, and for Cassandra Java 17 and"
                    + " 12 GB of memory. In a checkout, benchmarks/compare fetches the missing stores and runs this command.",
            "",
            "With --rate, the defaults are Valkey and etcd, mix A, uniform keys, 100 B and turns of 2 s. Latency counts from the time at which an"
                    + " operation was due.",
            "",
            ColdStartTrial.METHOD,
            "",
            "Examples:",
            "  benchmarks/compare --save comparison.json",
            "  kvctl bench compare --peers valkey --mixes A --keys uniform --value-sizes 100",
            "  kvctl bench compare --peers valkey --mixes A,B --value-sizes 100 --margin 10%%",
            "  kvctl bench compare --rate 1000,5%%,25%%",
            "  kvctl bench compare --cold-start 2m --rate 1200",
            "  kvctl bench compare --from comparison.json --peers valkey,etcd --svg comparison.svg",
            "  kvctl bench compare --gateway redis",
            "  benchmarks/compare --gateway dynamodb --peers dynalite"
        })
public final class BenchCompareCommand extends OwnNodesCommand {
    enum Peer {
        valkey,
        etcd,
        cassandra,
        dynalite,
        dynoxide;

        boolean emulatesDynamoDb() {
            return this == dynalite || this == dynoxide;
        }
    }

    enum Api {
        redis,
        dynamodb,
        both
    }

    @Option(
            names = "--peers",
            paramLabel = "STORE",
            split = ",",
            defaultValue = "valkey,etcd,cassandra",
            description = "Stores to compare with. Default: ${DEFAULT-VALUE}; with --gateway, dynalite,dynoxide.")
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
            description =
                    "Measure nothing: make the report and the chart from this file of --save. --peers chooses among its stores.")
    private @Nullable Path saved;

    @Option(
            names = "--gateway",
            paramLabel = "API",
            arity = "0..1",
            fallbackValue = "both",
            description =
                    "Measure gateways, with uniform keys and the first of --value-sizes: redis beside the Java SDK,"
                            + " dynamodb beside two emulators, or without a value both.")
    private @Nullable Api gateway;

    @Option(names = "--dynalite", paramLabel = "PROGRAM", description = "That emulator. Default: ${DEFAULT-VALUE}.")
    private String dynaliteProgram = "dynalite";

    @Option(names = "--dynoxide", paramLabel = "PROGRAM", description = "That emulator. Default: ${DEFAULT-VALUE}.")
    private String dynoxideProgram = "dynoxide";

    @Option(
            names = "--rate",
            paramLabel = "RATE",
            split = ",",
            converter = Rate.Converter.class,
            description = "Give all stores these fixed rates: operations a second, or a part of Quorate's maximum such"
                    + " as 5%%. Default: each store's maximum.")
    private Set<Rate> rates = new LinkedHashSet<>();

    @Mixin
    private Margin margin = new Margin();

    @Option(
            names = "--cold-start",
            paramLabel = "DURATION",
            description = "Measure fresh nodes of Quorate, Valkey and etcd for this time at --rate.")
    private @Nullable Duration coldStart;

    @Option(
            names = "--starts",
            paramLabel = "NUMBER",
            description = "With --cold-start: how often each store starts. Default: ${DEFAULT-VALUE}.")
    private int starts = 1;

    private final List<Contender> contenders = new ArrayList<>();

    private record Outcome(JsonObject json, CompareResult result) {
        Outcome(JsonObject json) {
            this(json, CompareResult.of(json));
        }
    }

    @Override
    protected ExitCode run() throws Exception {
        if (hasOption("--rate")) {
            useDefaultsOfRates();
        }
        checkOptions();
        if (coldStart != null) {
            return compareColdStarts(coldStart);
        }
        if (gateway != null) {
            return compareGateways(gateway);
        }
        Outcome outcome = saved == null
                ? new Outcome(measure())
                : Comparison.read(path(saved), "kvctl bench compare", List.of("stores", "keys"), Outcome::new);
        require(svg == null || !outcome.result.atRate(), "--svg cannot draw a run with --rate");
        CompareResult shown = saved != null && hasOption("--peers")
                ? outcome.result.withPeers(peers.stream().map(Peer::name).toList())
                : outcome.result;
        print(options().json() ? outcome.json + "\n" : shown.text() + margin.text(widestMargin(shown.stores())));
        if (svg != null) {
            ResultFiles.write(path(svg), CompareChart.svg(shown));
        }
        return ExitCode.OK;
    }

    private void useDefaultsOfRates() {
        peers = hasOption("--peers") ? peers : Set.of(Peer.valkey, Peer.etcd);
        mixes = hasOption("--mixes") ? mixes : Set.of(Workload.YcsbMix.A);
        distributions = hasOption("--keys") ? distributions : Set.of(KeyDistribution.uniform);
        valueSizes = hasOption("--value-sizes") ? valueSizes : Set.of(100);
        // The system counts processor time in steps of 10 ms, and a partial load uses few of them.
        duration = hasOption("--duration") ? duration : Duration.ofSeconds(2);
    }

    private double widestMargin(List<StoreFigures> stores) {
        return StoreFigures.widestMargin(stores, !rates.isEmpty());
    }

    private void checkOptions() {
        margin.check(rounds);
        require(!hasOption("--rate") || !rates.isEmpty(), "--rate needs a value");
        rates.stream().filter(rate -> !rate.relative()).forEach(rate -> LoadOptions.checkComparedRate(rate.value()));
        require(coldStart != null || !hasOption("--starts"), "--starts needs --cold-start");
        require(rounds >= 1, "--rounds must be at least 1");
        require(
                Stream.of(peers, mixes, distributions, valueSizes).noneMatch(Set::isEmpty),
                "--peers, --mixes, --keys and --value-sizes each need a value");
        LoadOptions.checkKeys("--key-count", keyCount);
        LoadOptions.checkInFlight(inFlight);
        valueSizes.forEach(size -> LoadOptions.checkValueSize("--value-sizes", 1, size));
        refuseBeside("--from", "--save", "--rate", "--margin");
        refuseBeside("--gateway", "--mixes", "--keys", "--svg", "--from", "--rate", "--margin");
        require(gateway != Api.redis || !hasOption("--peers"), "--peers cannot be combined with --gateway redis");
        require(
                !hasOption("--peers") || peers.stream().allMatch(peer -> peer.emulatesDynamoDb() == (gateway != null)),
                "--peers takes dynalite and dynoxide with --gateway, and the other stores without it");
        refuseBeside("--rate", "--svg", "--in-flight");
        refuseBeside("--cold-start", "--mixes", "--keys", "--value-sizes", "--key-count");
        refuseBeside("--cold-start", "--rounds", "--duration", "--warm-up", "--margin");
        // A wrong name must not show only after the whole run.
        for (String option : List.of("--save", "--svg")) {
            Path given = spec().findOption(option).getValue();
            require(
                    given == null || Svg.canWrite(path(given)),
                    "cannot write " + given + "; name another file with " + option);
        }
    }

    private ExitCode compareColdStarts(Duration length) throws IOException, InterruptedException {
        require(
                rates.size() == 1 && !rates.iterator().next().relative(),
                "--cold-start needs one --rate, in operations a second");
        require(!peers.contains(Peer.cassandra), "--cold-start compares only with valkey and etcd");
        ColdStartTrial trial =
                new ColdStartTrial(length, rates.iterator().next().value(), starts, this::say);
        Path folder = directory("compare");
        Duration timeout = options().timeout();
        byte[] value = LoadOptions.value(ColdStartTrial.VALUE_SIZE);
        List<ColdStartTrial.Side> sides = new ArrayList<>();
        if (peers.contains(Peer.valkey)) {
            ValkeyCluster valkey = valkey(folder);
            sides.add(valkey.fresh(
                    valkey.version() + ", batched",
                    () -> JedisTarget.batched(valkey.address(1), timeout, key -> value)));
        }
        if (peers.contains(Peer.etcd)) {
            EtcdCluster etcd = etcd(folder);
            sides.add(etcd.fresh(etcd.version(), () -> new EtcdTarget(etcd.addresses(), timeout, key -> value)));
        }
        sides.add(0, freshNodes("Quorate", folder.resolve("quorate"), shape().withTls(false), launcher()));
        for (ColdStartTrial.Side side : sides) {
            trial.warmUpClient(side);
        }
        return report(trial.run(sides));
    }

    private ValkeyCluster valkey(Path folder) throws InterruptedException {
        return new ValkeyCluster(folder.resolve("valkey"), OtherStore.program(terminal(), valkeyProgram));
    }

    private EtcdCluster etcd(Path folder) throws InterruptedException {
        return new EtcdCluster(folder.resolve("etcd"), OtherStore.program(terminal(), etcdProgram));
    }

    private ExitCode compareGateways(Api api) throws IOException, InterruptedException {
        GatewayTrial.Size size = new GatewayTrial.Size(
                keyCount, valueSizes.iterator().next(), inFlight, options().timeout());
        List<DynamoEmulator> emulators = api == Api.redis ? List.of() : emulators();
        JsonObject json = document();
        json.addProperty("keys", keyCount);
        json.addProperty("valueSize", size.valueBytes());
        json.addProperty("inFlight", inFlight);
        List<String> reports = new ArrayList<>();
        Path kvctl = launcher().resolveSibling("kvctl");
        try (RunningCluster cluster = start(directory("compare"), OtherStore.NODES)) {
            if (api != Api.dynamodb) {
                try (GatewayTrial trial = new GatewayTrial(cluster, kvctl, size, this::say)) {
                    GatewayResult result = trial.run(warmUp, rounds, duration);
                    json.add("cases", result.json());
                    reports.add(Text.format(
                            "Redis: %d keys with %d B, %d in flight or as many connections of Jedis.\n\n%s",
                            keyCount, size.valueBytes(), inFlight, result.table()));
                }
            }
            if (api != Api.redis) {
                try (DynamoTrial trial = new DynamoTrial(cluster, kvctl, emulators, size, this::say)) {
                    DynamoResult result = trial.run(warmUp, rounds, duration);
                    json.add("dynamodb", result.json());
                    reports.add(Text.format(
                            "DynamoDB: %d small items, signed requests and one gateway. Each emulator is one process with one copy of the data.\n\n%s",
                            keyCount, result.text()));
                }
            }
        }
        String method = "Three nodes; medians of " + rounds + " rounds, and the geometric mean of their ratios.\n\n";
        return report(json, method + String.join("\n", reports));
    }

    /** One that no option names is left out if it is not installed. */
    private List<DynamoEmulator> emulators() throws InterruptedException {
        List<DynamoEmulator> emulators = new ArrayList<>();
        for (DynamoEmulator.Kind kind : DynamoEmulator.Kind.values()) {
            if (hasOption("--peers") && !peers.contains(Peer.valueOf(kind.name()))) {
                continue;
            }
            String program = OtherStore.program(
                    terminal(), kind == DynamoEmulator.Kind.dynalite ? dynaliteProgram : dynoxideProgram);
            if (DynamoEmulator.runs(program)) {
                emulators.add(new DynamoEmulator(kind, folder("-" + kind), program));
            } else if (hasOption("--peers") || hasOption("--" + kind)) {
                throw CommandFailure.usage("cannot run " + program + "; nothing was measured", kind.advice());
            } else {
                say("warning: " + kind + " is not installed, and is left out; " + kind.advice());
            }
        }
        return emulators;
    }

    /** The large items of the DynamoDB gateway need that. */
    @Override
    protected Map<String, String> overrides() {
        return gateway == null ? Map.of() : Map.of("QUORATE_REPLICATION_MAX_RECORD", "1MiB");
    }

    private JsonObject measure() throws IOException, InterruptedException {
        Path folder = directory("compare");
        ClusterShape shape = shape().withTls(false);
        Workload.DataSet data = new Workload.DataSet(keyCount, List.copyOf(valueSizes));
        // The constructors find a missing program before any node starts.
        try (ValkeyCluster valkey = peers.contains(Peer.valkey) ? valkey(folder) : null;
                EtcdCluster etcd = peers.contains(Peer.etcd) ? etcd(folder) : null;
                CassandraCluster cassandra = peers.contains(Peer.cassandra)
                        ? new CassandraCluster(
                                folder.resolve("cassandra"), terminal().environment(), cassandraHeap)
                        : null;
                RunningCluster quorate = start(folder.resolve("quorate"), OtherStore.NODES, shape)) {
            try {
                PipelineTarget sdk = sdk(quorate, data.values());
                contenders.add(new Contender("Quorate", StoreSetting.QUORATE, sdk, quorate.processes()));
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
                // Last, so that the other stores keep their places in a saved result.
                Target oneReplica = sdk.reading(ReadOptions.DEFAULT.withR(1));
                contenders.add(new Contender("Quorate, R=1", StoreSetting.QUORATE_R1, oneReplica, quorate.processes()));
                return takeTurns(data);
            } finally {
                contenders.forEach(each -> each.target().close());
            }
        }
    }

    private PipelineTarget sdk(RunningCluster quorate, UnaryOperator<byte[]> values) {
        return new PipelineTarget(
                quorate.access().sdk(),
                options().timeout(),
                "default",
                values,
                true,
                ReadOptions.DEFAULT,
                WriteOptions.DEFAULT);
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
        (rates.isEmpty() ? turns : turns.at(rates, duration)).measure(rounds, duration, margin);
        JsonObject json = document();
        if (!rates.isEmpty()) {
            json.addProperty("atRate", true);
        }
        margin.addTo(
                json, widestMargin(contenders.stream().map(Contender::figures).toList()));
        json.addProperty("keys", keyCount);
        json.addProperty("inFlight", inFlight);
        json.addProperty("warmUpSeconds", warmUp.toSeconds());
        json.add("stores", Json.array(contenders, Contender::json));
        save(json);
        return json;
    }
}
