package dev.quorate.benchmarks;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.Surroundings;
import dev.quorate.benchmarks.compare.BenchCassandraCommand;
import dev.quorate.benchmarks.compare.BenchCompareCommand;
import dev.quorate.benchmarks.faults.BenchLimpingCommand;
import dev.quorate.benchmarks.faults.BenchMemoryCommand;
import dev.quorate.benchmarks.faults.BenchOutageCommand;
import dev.quorate.benchmarks.faults.BenchOverloadCommand;
import dev.quorate.benchmarks.faults.BenchRestartCommand;
import dev.quorate.benchmarks.features.BenchChangesCommand;
import dev.quorate.benchmarks.features.BenchCompressionCommand;
import dev.quorate.benchmarks.features.BenchIndexesCommand;
import dev.quorate.benchmarks.features.BenchRangesCommand;
import dev.quorate.benchmarks.features.BenchTlsCommand;
import dev.quorate.benchmarks.features.BenchTransactionsCommand;
import dev.quorate.benchmarks.features.BenchTypesCommand;
import dev.quorate.benchmarks.load.KeyDistribution;
import dev.quorate.benchmarks.load.Load;
import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.PipelineTarget;
import dev.quorate.benchmarks.load.ServerProcesses;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.Target.TransportKind;
import dev.quorate.benchmarks.load.UnaryClient;
import dev.quorate.benchmarks.load.UnaryTarget;
import dev.quorate.benchmarks.load.Work;
import dev.quorate.benchmarks.load.WriteCall;
import dev.quorate.benchmarks.report.Comparison;
import dev.quorate.benchmarks.report.Latencies;
import dev.quorate.benchmarks.report.ResultFiles;
import dev.quorate.benchmarks.scaling.BenchCurvesCommand;
import dev.quorate.benchmarks.scaling.BenchJoinCommand;
import dev.quorate.benchmarks.scaling.BenchLoopsCommand;
import dev.quorate.benchmarks.scaling.BenchScaleCommand;
import dev.quorate.benchmarks.storage.BenchColdCommand;
import dev.quorate.benchmarks.storage.BenchLoadCommand;
import dev.quorate.benchmarks.storage.BenchStorageCommand;
import dev.quorate.benchmarks.suite.BenchSuiteCommand;
import dev.quorate.benchmarks.suite.BenchVersusCommand;
import dev.quorate.benchmarks.suite.EchoProcess;
import dev.quorate.benchmarks.suite.EchoProcess.EchoTarget;
import dev.quorate.benchmarks.wave.CapacitySearch;
import dev.quorate.benchmarks.wave.CapacityStep;
import dev.quorate.benchmarks.wave.ClusterWatch;
import dev.quorate.benchmarks.wave.LedgerTarget;
import dev.quorate.benchmarks.wave.WaveOptions;
import dev.quorate.benchmarks.wave.WaveResult;
import dev.quorate.benchmarks.wave.WaveTrial;
import dev.quorate.benchmarks.wave.WriteLedger;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.Credentials;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.connect.Stubs;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.DurationConverter;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.proto.kv.v1.Consistency;
import dev.quorate.proto.kv.v1.ReadOptions;
import dev.quorate.proto.kv.v1.Topology;
import dev.quorate.proto.kv.v1.WriteOptions;
import dev.quorate.sdk.QuorateClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kvctl bench}: measures one load on a running cluster, and lists all other measurements as subcommands. kvctl loads it by name. */
@Command(
        name = "bench",
        description =
                "Measure throughput and latency of a running cluster. Most subcommands start nodes of their" + " own.",
        subcommands = {
            BenchCommand.Echo.class,
            BenchSuiteCommand.class,
            BenchVersusCommand.class,
            BenchLoopsCommand.class,
            BenchCompareCommand.class,
            BenchCassandraCommand.class,
            BenchOutageCommand.class,
            BenchLimpingCommand.class,
            BenchRestartCommand.class,
            BenchJoinCommand.class,
            BenchOverloadCommand.class,
            BenchMemoryCommand.class,
            BenchCurvesCommand.class,
            BenchScaleCommand.class,
            BenchColdCommand.class,
            BenchLoadCommand.class,
            BenchStorageCommand.class,
            BenchCompressionCommand.class,
            BenchTlsCommand.class,
            BenchTypesCommand.class,
            BenchTransactionsCommand.class,
            BenchRangesCommand.class,
            BenchIndexesCommand.class,
            BenchChangesCommand.class
        },
        footer = {
            "",
            "Without --rate, each user waits for an answer before its next operation (closed loop): this"
                    + " finds the capacity. With --rate, operations begin at a fixed rate whether or not others"
                    + " were answered, and response times count from the intended start (open loop): this shows the"
                    + " delays that users notice.",
            "",
            "--wave shows how autoscaling follows the traffic. The rate rises from --rate to FACTOR times as"
                    + " much and falls again. Half of the operations are strict gets and half strict puts, through"
                    + " the Java SDK. Each acknowledged write is read back before it is overwritten, or at the end;"
                    + " the exit code is 1 if one is lost.",
            "",
            "--capacity finds the highest rate with 99 %% of the answers within 20 ms, and prints the setting"
                    + " 'capacity' of autoscaling for it. Use the --mix, --value-size and --transport of your"
                    + " application, on a machine that runs no node.",
            "",
            "Writes to keys named k000000000000000 and so on.",
            "",
            "Examples:",
            "  kvctl bench --mix get=95,put=5 --keys zipf",
            "  kvctl bench --rate 5000 --duration 60s --hdr latency.hgrm",
            "  kvctl bench --rate 60 --wave 10 --period 40m --settle 20m",
            "  kvctl bench --capacity --transport pipeline",
            "  kvctl bench --save before.json",
            "  kvctl bench --compare before.json --tolerance 10"
        })
public final class BenchCommand extends KvctlCommand {
    /** The shortest wait for nodes that do not answer. */
    private static final Duration FIRST_ANSWER = Duration.ofSeconds(20);

    private static final List<String> NOT_IN_A_WAVE = List.of(
            "--write",
            "--capacity",
            "--mix",
            "--keys",
            "--transport",
            "--r",
            "--w",
            "--local-quorum",
            "--no-load",
            "--in-flight",
            "--duration",
            "--seed",
            "--hdr",
            "--compare",
            "--tolerance");

    @Mixin
    private LoadOptions load;

    @Mixin
    private WaveOptions wave;

    @Option(
            names = "--capacity",
            description = "Find the units of work per second that a node can do, for 'kvctl autoscale set'. Each rate"
                    + " is tried for --duration.")
    private boolean capacity;

    @Option(
            names = "--write",
            paramLabel = "CALL",
            description = "How the puts of the mix write: put, increment for counters, or add for sets. Default: put.")
    private WriteCall writeCall = WriteCall.put;

    @Option(
            names = "--mix",
            paramLabel = "MIX",
            defaultValue = "get=50,put=50",
            converter = Mix.Converter.class,
            description = "Shares of get, put and del in percent. Default: ${DEFAULT-VALUE}.")
    private Mix mix;

    @Option(names = "--key-count", paramLabel = "NUMBER", description = "Number of keys. Default: ${DEFAULT-VALUE}.")
    private long keyCount = 100_000;

    @Option(
            names = "--keys",
            paramLabel = "HOW",
            description = "Which keys are used: uniform, zipf, or hot (nine of ten operations on a hundredth of the"
                    + " keys). Default: ${DEFAULT-VALUE}.")
    private KeyDistribution distribution = KeyDistribution.uniform;

    @Option(
            names = "--transport",
            paramLabel = "HOW",
            description = "unary: one gRPC call per operation. pipeline: the Java SDK, many operations in one message."
                    + " Default: ${DEFAULT-VALUE}.")
    private TransportKind transport = TransportKind.unary;

    @Option(names = "--bucket", paramLabel = "NAME", description = "Bucket of the keys. Default: ${DEFAULT-VALUE}.")
    private String bucket = "default";

    @Option(names = "--r", paramLabel = "NUMBER", description = "Read quorum. Default: the bucket's.")
    private @Nullable Integer r;

    @Option(names = "--w", paramLabel = "NUMBER", description = "Write quorum. Default: the bucket's.")
    private @Nullable Integer w;

    @Option(
            names = "--local-quorum",
            description = "Read and write with a majority of the replicas in one datacenter: that of the node that is"
                    + " asked, or --datacenter. --r and --w override it.")
    private boolean localQuorum;

    @Option(
            names = "--datacenter",
            paramLabel = "NAME",
            description = "With --transport pipeline: the datacenter of the client, whose nodes it prefers.")
    private @Nullable String datacenter;

    @Option(names = "--no-load", description = "Do not write all keys first. Reads may then find nothing.")
    private boolean noLoad;

    @Option(
            names = "--hdr",
            paramLabel = "FILE",
            description = "Write the response times to this HdrHistogram file (.hgrm).")
    private @Nullable Path hdr;

    @Option(names = "--save", paramLabel = "FILE", description = "Write the result to this file, as JSON.")
    private @Nullable Path save;

    @Option(names = "--compare", paramLabel = "FILE", description = "Compare with a result that --save wrote.")
    private @Nullable Path compare;

    @Option(
            names = "--tolerance",
            paramLabel = "PERCENT",
            defaultValue = "15",
            description = "With --compare: exit with 1 if throughput fell by more than this, or p99 rose by more than"
                    + " twice this. Default: ${DEFAULT-VALUE}.")
    private double tolerance;

    @Override
    protected ExitCode run() throws Exception {
        load.check();
        LoadOptions.checkKeys("--key-count", keyCount);
        if (wave.isWanted()) {
            return wave();
        }
        refuse(WaveOptions.dependentNames(), "needs --wave");
        if (datacenter != null && transport != TransportKind.pipeline) {
            throw CommandFailure.usage(
                    "--datacenter needs --transport pipeline; unary calls go to the nodes that you name");
        }
        CommandFailure.require(
                writeCall == WriteCall.put || transport == TransportKind.pipeline,
                "--write " + writeCall + " needs --transport pipeline");
        if (capacity) {
            return capacity();
        }
        // Read before the measurement: a typo in the name should not cost a minute.
        JsonObject before = compare == null
                ? null
                : Comparison.read(terminal().workingDirectory().resolve(compare));
        Measurement measurement;
        List<Endpoint> endpoints = Endpoint.checked(options());
        List<String> nodes = endpoints.stream().map(Endpoint::toString).toList();
        try (Target target = target(nodes, endpoints.get(0).credentials())) {
            prepare(target);
            Load running = load.load(target, mix, distribution.over(keyCount));
            running.start();
            say("warming up for " + DurationConverter.text(load.warmUp()));
            ServerProcesses servers = servers();
            Measurement.take(running, servers, load.warmUp());
            say("measuring for " + DurationConverter.text(load.duration()));
            measurement = Measurement.takeWithASuccess(
                    running, servers, load.duration(), options().timeout());
            running.stop();
        }
        JsonObject result = result(measurement, nodes);
        if (hdr != null) {
            Latencies.writeHistogram(
                    measurement.response(), terminal().workingDirectory().resolve(hdr));
        }
        report(result, measurement.text(load.openLoop()));
        if (measurement.operations() == 0) {
            throw new CommandFailure(ExitCode.UNAVAILABLE, "no operation succeeded: " + measurement.failures(), null);
        }
        return before == null ? ExitCode.OK : compared(before, result);
    }

    private void refuse(List<String> names, String why) {
        for (String name : names) {
            CommandFailure.require(!spec().commandLine().getParseResult().hasMatchedOption(name), name + " " + why);
        }
    }

    private void prepare(Target target) throws InterruptedException {
        Loads.awaitAnswer(
                target, Collections.max(List.of(FIRST_ANSWER, options().timeout())));
        if (mix.reads() && !noLoad) {
            say("writing " + keyCount + " keys");
            Loads.fill(target, keyCount);
        }
    }

    /** Prints first, so that a file that cannot be written does not cost the result. */
    private void report(JsonObject result, String text) throws IOException {
        print(options().json() ? result + "\n" : text);
        if (save != null) {
            ResultFiles.write(terminal().workingDirectory().resolve(save), result + "\n");
        }
    }

    private ExitCode wave() throws IOException, InterruptedException {
        refuse(NOT_IN_A_WAVE, "cannot be combined with --wave");
        WaveTrial.Plan plan = wave.plan(load, keyCount, terminal().workingDirectory());
        List<Endpoint> endpoints = Endpoint.checked(options());
        QuorateClient.Builder client = endpoints
                .get(0)
                .credentials()
                .configure(QuorateClient.builder()
                        .seeds(endpoints.stream().map(Endpoint::toString).toList()))
                .requestTimeout(PipelineTarget.bounded(options().timeout()));
        WriteLedger ledger = new WriteLedger((int) keyCount);
        WaveResult result;
        try (ClusterWatch cluster = new ClusterWatch(endpoints, options().timeout(), this::say);
                Target target = new LedgerTarget(
                        datacenter == null ? client : client.datacenter(datacenter), bucket, load.value(), ledger)) {
            result = new WaveTrial(plan, target, ledger, cluster::look, this::say).run();
        }
        JsonObject json = result.json();
        json.add("surroundings", Surroundings.json(terminal()));
        report(json, result.text());
        say("picture: " + plan.picture());
        if (result.operations() == 0) {
            throw new CommandFailure(ExitCode.UNAVAILABLE, "no operation succeeded: " + result.failures(), null);
        }
        return result.writes().lost() == 0 ? ExitCode.OK : ExitCode.FAILURE;
    }

    private ExitCode capacity() throws IOException, InterruptedException {
        refuse(List.of("--rate", "--hdr", "--compare", "--tolerance"), "cannot be combined with --capacity");
        List<Endpoint> endpoints = Endpoint.checked(options());
        List<String> nodes = endpoints.stream().map(Endpoint::toString).toList();
        CapacitySearch search;
        try (ClusterWatch cluster = new ClusterWatch(endpoints, options().timeout(), this::say);
                Target target = target(nodes, endpoints.get(0).credentials())) {
            // Fails now, and not after the warm-up, if the nodes do not count their work.
            cluster.workDone();
            prepare(target);
            KeyDistribution.Chooser keys = distribution.over(keyCount);
            say("warming up for " + DurationConverter.text(load.warmUp()));
            double maximum = Loads.measured(load.load(target, mix, keys), ServerProcesses.none(), load.warmUp())
                    .throughput();
            Work work = Work.random(mix, keys, load.seed());
            search = CapacitySearch.from(
                    maximum / 2, rate -> CapacityStep.take(target, work, rate, load.duration(), cluster), this::say);
        }
        JsonObject json = search.json();
        json.add("surroundings", Surroundings.json(terminal()));
        report(json, search.text(options()::inSameCluster));
        return ExitCode.OK;
    }

    private ExitCode compared(JsonObject before, JsonObject result) {
        Comparison comparison = Comparison.of(before, result);
        say(comparison.text());
        return comparison.worseThan(tolerance) ? ExitCode.FAILURE : ExitCode.OK;
    }

    private Target target(List<String> nodes, Credentials credentials) {
        boolean missingIsFailure = !noLoad && mix.deletePercent() == 0;
        byte[] value = load.value();
        if (transport == TransportKind.pipeline) {
            dev.quorate.sdk.ReadOptions reads = dev.quorate.sdk.ReadOptions.DEFAULT;
            dev.quorate.sdk.WriteOptions writes = dev.quorate.sdk.WriteOptions.DEFAULT;
            if (localQuorum) {
                reads = reads.withConsistency(dev.quorate.sdk.Consistency.LOCAL_QUORUM);
                writes = writes.withConsistency(dev.quorate.sdk.Consistency.LOCAL_QUORUM);
            }
            QuorateClient.Builder cluster =
                    credentials.configure(QuorateClient.builder().seeds(nodes));
            return new PipelineTarget(
                            datacenter == null ? cluster : cluster.datacenter(datacenter),
                            options().timeout(),
                            bucket,
                            key -> value,
                            missingIsFailure,
                            r == null ? reads : reads.withR(r),
                            w == null ? writes : writes.withW(w))
                    .writing(writeCall);
        }
        ReadOptions.Builder reads = ReadOptions.newBuilder();
        WriteOptions.Builder writes = WriteOptions.newBuilder();
        if (localQuorum) {
            reads.setConsistency(Consistency.CONSISTENCY_LOCAL_QUORUM);
            writes.setConsistency(Consistency.CONSISTENCY_LOCAL_QUORUM);
        }
        if (r != null) {
            reads.setR(r);
        }
        if (w != null) {
            writes.setW(w);
        }
        return new UnaryTarget(
                new UnaryClient(nodes, credentials, options().timeout()),
                bucket,
                value,
                missingIsFailure,
                reads.build(),
                writes.build());
    }

    /** The processes of the nodes if they run on this machine; else none. */
    private ServerProcesses servers() {
        List<Long> pids = new ArrayList<>();
        try (AdminConnection admin = AdminConnection.of(options())) {
            for (Topology.Node node : admin.topology().getNodesList()) {
                String host = Endpoint.parse(node.getClientAddress()).host();
                if (!InetAddress.getByName(host).isLoopbackAddress()) {
                    return ServerProcesses.none();
                }
                pids.add(admin.callAt(node.getAdminAddress(), Stubs::getNodeStatus)
                        .getPid());
            }
            return new ServerProcesses(pids);
        } catch (CommandFailure | UnknownHostException e) {
            say("the processor time of the nodes is not measured: " + e.getMessage());
            return ServerProcesses.none();
        }
    }

    private JsonObject result(Measurement measurement, List<String> nodes) throws InterruptedException {
        JsonObject result = new JsonObject();
        result.addProperty("format", 1);
        JsonObject settings = load.json();
        settings.addProperty("mix", mix.toString());
        settings.addProperty("keys", distribution.name());
        settings.addProperty("keyCount", keyCount);
        settings.addProperty("transport", transport.name());
        settings.addProperty("nodes", String.join(",", nodes));
        if (localQuorum) {
            settings.addProperty("consistency", "local-quorum");
        }
        result.add("settings", settings);
        measurement.json().asMap().forEach(result::add);
        result.add("surroundings", Surroundings.json(terminal()));
        return result;
    }

    /** Finds the upper limit of this machine: the client of {@code bench} with a server that only echoes. */
    @Command(
            name = "echo",
            description = "Measure a plain gRPC echo server: the upper limit for unary calls on this machine.")
    static final class Echo extends KvctlCommand {
        @Mixin
        private LoadOptions load;

        @Override
        protected ExitCode run() throws Exception {
            load.check();
            Measurement measurement;
            try (EchoProcess echo = EchoProcess.start();
                    Target target = new EchoTarget(echo.address(), options().timeout(), load.value())) {
                Loads.awaitAnswer(target);
                Load running = load.load(target, Mix.onlyGets(), KeyDistribution.uniform.over(1));
                measurement = Loads.measured(running, echo.processes(), load.warmUp(), load.duration());
            }
            if (options().json()) {
                JsonObject result = measurement.json();
                result.add("settings", load.json());
                result.add("surroundings", Surroundings.json(terminal()));
                printJson(result);
            } else {
                print(measurement.text(load.openLoop()));
            }
            return ExitCode.OK;
        }
    }
}
