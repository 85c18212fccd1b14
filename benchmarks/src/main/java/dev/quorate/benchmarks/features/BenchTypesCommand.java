package dev.quorate.benchmarks.features;

import static dev.quorate.benchmarks.report.Text.format;
import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.OwnNodesCommand;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.compare.EtcdCluster;
import dev.quorate.benchmarks.compare.EtcdTarget;
import dev.quorate.benchmarks.compare.OtherStore;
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
import dev.quorate.benchmarks.load.WriteCall;
import dev.quorate.benchmarks.report.Spread;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.TypeName;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.WriteOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Compares the throughput of the bucket types, as buckets of one cluster. They take short turns with each other and with etcd, so that all meet the
 * same machine.
 */
@Command(
        name = "types",
        description = "Compare the throughput of the bucket types on three nodes, and that of etcd.",
        footer = {
            "",
            "With --partition-size, it measures a bucket with a separator instead. It compares gets and overwrites with those of an ordinary bucket, a query for"
                    + " the newest 20 of 100 keys with a set and gets, and that query in one large partition with the same in a small one.",
            "",
            "Examples:",
            "  kvctl bench types --etcd etcd",
            "  kvctl bench types --partition-size 1000000"
        })
public final class BenchTypesCommand extends OwnNodesCommand {
    private static final int NODES = 3;
    private static final byte[] VALUE = LoadOptions.value(100);
    private static final Duration SETTLE = Duration.ofMillis(60);

    @Option(names = "--etcd", paramLabel = "PROGRAM", description = "Also start three nodes of this etcd, on loopback.")
    private @Nullable String etcdProgram;

    @Option(names = "--keys", paramLabel = "NUMBER", description = "Keys of each bucket. Default: ${DEFAULT-VALUE}.")
    private long keys = 20_000;

    @Option(
            names = "--partition-size",
            paramLabel = "NUMBER",
            description = "Measure partitions and queries, with so many keys in the large partition.")
    private @Nullable Long groupKeys;

    @Option(
            names = "--in-flight",
            paramLabel = "NUMBER",
            description = "Operations in flight. Default: ${DEFAULT-VALUE}.")
    private int inFlight = 64;

    @Option(names = "--rounds", paramLabel = "NUMBER", description = "Number of rounds. Default: ${DEFAULT-VALUE}.")
    private int rounds = 20;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            defaultValue = "240ms",
            description = "Duration of each measurement. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Option(
            names = "--warm-up",
            paramLabel = "NUMBER",
            description = "Rounds that do not count. Default: ${DEFAULT-VALUE}.")
    private int warmUp = 15;

    private final List<Target> targets = new ArrayList<>();
    private final List<TypeCase> cases = new ArrayList<>();

    @Override
    protected ExitCode run() throws Exception {
        require(
                rounds >= 1 && keys >= 1 && warmUp >= 0,
                "--rounds and --keys must be at least 1, and --warm-up at least 0");
        LoadOptions.checkInFlight(inFlight);
        if (groupKeys != null) {
            return measureGroups(groupKeys);
        }
        try (EtcdCluster etcd = etcd();
                RunningCluster cluster = start(NODES)) {
            try {
                addCases(cluster, etcd);
                takeTurns(List.of(cases));
            } finally {
                targets.forEach(Target::close);
            }
            return report(etcd == null ? null : etcd.version());
        }
    }

    private ExitCode measureGroups(long keysOfLargeGroup) throws IOException, InterruptedException {
        require(etcdProgram == null, "--partition-size cannot be combined with --etcd");
        requireGroups("--partition-size", KeyGroups.NEWEST, keysOfLargeGroup);
        requireGroups("--keys", GroupTrial.SMALL, keys);
        try (RunningCluster cluster = start(NODES);
                GroupTrial trial = new GroupTrial(cluster, options().timeout(), VALUE, this::say)) {
            takeTurns(trial.prepare(keys, keysOfLargeGroup));
            JsonObject json = document();
            json.addProperty("inFlight", inFlight);
            json.add("pairs", trial.json());
            return report(json, heading() + "\n" + trial.text());
        }
    }

    private String heading() {
        return format(
                "Three nodes, %d keys, values of %d B, %d in flight; medians of %d rounds, and the geometric means of their ratios.\n",
                keys, VALUE.length, inFlight, rounds);
    }

    private @Nullable EtcdCluster etcd() throws InterruptedException {
        if (etcdProgram == null) {
            return null;
        }
        Path folder = directory("types");
        return new EtcdCluster(
                folder.resolveSibling(folder.getFileName() + "-etcd"), OtherStore.program(terminal(), etcdProgram));
    }

    private void addCases(RunningCluster cluster, @Nullable EtcdCluster etcd) throws IOException, InterruptedException {
        for (TypeName type : TypeName.values()) {
            addMixes(type.name(), bucket(cluster, type.name(), type).writing(WriteCall.of(type)), cluster.processes());
        }
        Target hot = bucket(cluster, "hot", TypeName.linearizable).writing(WriteCall.increment);
        cases.add(new TypeCase("linearizable, increments of one key", hot, cluster.processes(), Mix.onlyPuts(), 1));
        if (etcd != null) {
            etcd.start();
            Target target = new EtcdTarget(etcd.addresses(), options().timeout(), key -> VALUE);
            targets.add(target);
            addMixes(etcd.version(), target, etcd.processes());
        }
    }

    private PipelineTarget bucket(RunningCluster cluster, String name, TypeName type) throws InterruptedException {
        cluster.administer("bucket", "create", name, "--type", type.name());
        PipelineTarget target = new PipelineTarget(
                cluster.access().sdk(),
                options().timeout(),
                name,
                key -> VALUE,
                true,
                ReadOptions.DEFAULT,
                WriteOptions.DEFAULT);
        targets.add(target);
        return target;
    }

    private void addMixes(String name, Target target, ServerProcesses servers) throws InterruptedException {
        fill(target, keys);
        for (Mix mix : List.of(Mix.onlyGets(), Mix.onlyPuts(), Mix.half())) {
            cases.add(new TypeCase(name, target, servers, mix, keys));
        }
    }

    private void takeTurns(List<List<TypeCase>> compared) throws InterruptedException {
        Random seeds = new Random(1);
        new Turns(warmUp, rounds, this::say)
                .takeInGroups(
                        compared,
                        (one, round) -> measure(one, seeds.nextLong()),
                        (one, measured) -> one.rounds().add(measured));
    }

    private Measurement measure(TypeCase one, long seed) throws InterruptedException {
        Load load = Loads.closed(one.target(), inFlight, one.mix(), KeyDistribution.uniform.over(one.keys()), seed);
        return Loads.measured(load, one.servers(), SETTLE, duration);
    }

    private ExitCode report(@Nullable String etcd) throws IOException, InterruptedException {
        JsonObject json = document();
        json.addProperty("inFlight", inFlight);
        json.add("cases", Json.array(cases, TypeCase::json));
        StringBuilder text = new StringBuilder(heading());
        text.append("A write of a counter is an increment, and one of a set adds its only item again.\n\n");
        text.append(
                "|Bucket|Reads|Op/s|To siblings|To etcd|Nodes' CPU, us/op|Failed|\n|---|---|---|---|---|---|---|\n");
        for (TypeCase one : cases) {
            text.append(format(
                    "|%s|%d %%|%.0f|%s|%s|%.1f|%s|\n",
                    one.name(),
                    one.mix().getPercent(),
                    Spread.median(one.rounds(), Measurement::throughput),
                    ratio(one, TypeName.siblings.name()),
                    ratio(one, etcd),
                    Spread.median(one.rounds(), Measurement::serverCpuMicros),
                    TypeCase.failuresOf(List.of(one))));
        }
        return report(json, text.toString());
    }

    /** Empty if no other case of that name has the same load. */
    private String ratio(TypeCase one, @Nullable String base) {
        return cases.stream()
                .filter(other -> other.name().equals(base)
                        && !one.name().equals(base)
                        && other.mix().equals(one.mix())
                        && other.keys() == one.keys())
                .map(other -> Ratio.byTurns(one.rounds(), other.rounds(), Measurement::throughput)
                        .text())
                .findFirst()
                .orElse("");
    }
}
