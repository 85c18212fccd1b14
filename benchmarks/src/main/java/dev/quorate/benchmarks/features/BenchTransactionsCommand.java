package dev.quorate.benchmarks.features;

import static dev.quorate.benchmarks.report.Text.format;
import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.OwnNodesCommand;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.compare.EtcdCluster;
import dev.quorate.benchmarks.compare.EtcdTarget;
import dev.quorate.benchmarks.compare.OtherStore;
import dev.quorate.benchmarks.load.BenchKey;
import dev.quorate.benchmarks.load.KeyDistribution;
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
import dev.quorate.benchmarks.report.Spread;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares transactions with linearizable puts in one cluster, and with the transactions of etcd. All take short turns, so that they meet the same machine. */
@Command(
        name = "transactions",
        description = "Compare transactions with linearizable puts on three nodes, and with those of etcd.",
        footer = {"", "Example:", "  kvctl bench transactions --etcd etcd"})
public final class BenchTransactionsCommand extends OwnNodesCommand {
    private static final int NODES = 3;
    private static final String BUCKET = "accounts";
    private static final byte[] VALUE = LoadOptions.value(100);
    private static final Duration SETTLE = Duration.ofMillis(100);
    private static final List<Integer> SIZES = List.of(1, 2, 10);

    @Option(names = "--etcd", paramLabel = "PROGRAM", description = "Also start three nodes of this etcd, on loopback.")
    private @Nullable String etcdProgram;

    @Option(
            names = "--keys",
            paramLabel = "NUMBER",
            description = "Keys from which each transaction draws its own. Default: ${DEFAULT-VALUE}.")
    private long keys = 20_000;

    @Option(
            names = "--in-flight",
            paramLabel = "NUMBER",
            description = "Operations in flight. Default: ${DEFAULT-VALUE}.")
    private int inFlight = 64;

    @Option(names = "--rounds", paramLabel = "NUMBER", description = "Number of rounds. Default: ${DEFAULT-VALUE}.")
    private int rounds = 15;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            defaultValue = "400ms",
            description = "Duration of each measurement. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Option(
            names = "--warm-up",
            paramLabel = "NUMBER",
            description = "Rounds that do not count. Default: ${DEFAULT-VALUE}.")
    private int warmUp = 25;

    /** @param size the keys of a transaction; 1 stands for a plain put */
    private record Case(
            boolean ofEtcd, int size, int inFlight, Target target, ServerProcesses servers, List<Measurement> rounds) {
        boolean hasLoadOf(Case other) {
            return size == other.size && inFlight == other.inFlight;
        }

        String name() {
            return (ofEtcd ? "etcd, " : "") + (size == 1 ? "put" : "transaction of " + size + " keys");
        }
    }

    /** Each operation is a transaction that puts so many keys, which it draws itself. */
    private record Puts(int size, long keys, BiConsumer<List<byte[]>, Target.Completion> transaction)
            implements Target {
        @Override
        public void start(Operation operation, byte[] key, Completion completion) {
            transaction.accept(
                    ThreadLocalRandom.current()
                            .longs(0, keys)
                            .distinct()
                            .limit(size)
                            .mapToObj(BenchKey::of)
                            .toList(),
                    completion);
        }

        @Override
        public void close() {}
    }

    private final List<Case> cases = new ArrayList<>();

    @Override
    protected ExitCode run() throws Exception {
        require(
                rounds >= 1 && keys >= 10 && warmUp >= 0,
                "--rounds must be at least 1, --keys at least 10, and --warm-up at least 0");
        LoadOptions.checkInFlight(inFlight);
        Path folder = directory("transactions");
        try (EtcdCluster etcd = etcdProgram == null
                        ? null
                        : new EtcdCluster(
                                folder.resolveSibling(folder.getFileName() + "-etcd"),
                                OtherStore.program(terminal(), etcdProgram));
                RunningCluster cluster = start(folder, NODES)) {
            cluster.administer("bucket", "create", BUCKET, "--type", "linearizable");
            if (etcd != null) {
                etcd.start();
            }
            try (PipelineTarget own =
                            PipelineTarget.plain(cluster.access(), options().timeout(), BUCKET, VALUE, true);
                    EtcdTarget other = etcd == null
                            ? null
                            : new EtcdTarget(etcd.addresses(), options().timeout(), key -> VALUE)) {
                addCases(false, own, own::putAll, cluster.processes());
                if (etcd != null && other != null) {
                    addCases(true, other, other::putAll, etcd.processes());
                }
                new Turns(warmUp, rounds, this::say)
                        .take(cases, this::measure, (one, measured) -> one.rounds.add(measured));
            }
            return report(etcd == null ? "" : " " + etcd.version() + " runs in plaintext.");
        }
    }

    private void addCases(
            boolean ofEtcd,
            Target plain,
            BiConsumer<List<byte[]>, Target.Completion> transaction,
            ServerProcesses servers)
            throws InterruptedException {
        fill(plain, keys);
        for (int users : ofEtcd || inFlight == 1 ? List.of(inFlight) : List.of(inFlight, 1)) {
            for (int size : users == inFlight ? SIZES : SIZES.subList(0, 2)) {
                cases.add(new Case(
                        ofEtcd,
                        size,
                        users,
                        size == 1 ? plain : new Puts(size, keys, transaction),
                        servers,
                        new ArrayList<>()));
            }
        }
    }

    private Measurement measure(Case one, int round) throws InterruptedException {
        Load load = Loads.closed(one.target, one.inFlight, Mix.onlyPuts(), KeyDistribution.uniform.over(keys), round);
        return Loads.measured(load, one.servers, SETTLE, duration);
    }

    private ExitCode report(String aboutEtcd) throws IOException, InterruptedException {
        StringBuilder text = new StringBuilder(format(
                "Three nodes, %d keys, values of %d B; medians of %d rounds, and the geometric means of their ratios.%s\n\n",
                keys, VALUE.length, rounds, aboutEtcd));
        text.append(
                "|Write|In flight|Op/s|To puts|To etcd|p50, ms|Nodes' CPU, us/op|Failed|\n|---|---|---|---|---|---|---|---|\n");
        for (Case one : cases) {
            text.append(format(
                    "|%s|%d|%.0f|%s|%s|%.2f|%.0f|%d|\n",
                    one.name(),
                    one.inFlight,
                    Spread.median(one.rounds, Measurement::throughput),
                    ratio(
                            one,
                            other -> other.size == 1 && other.ofEtcd == one.ofEtcd && other.inFlight == one.inFlight),
                    ratio(one, other -> other.ofEtcd && other.hasLoadOf(one)),
                    Spread.median(one.rounds, Measurement::p50Micros) / 1000,
                    Spread.median(one.rounds, Measurement::serverCpuMicros),
                    one.rounds.stream().mapToLong(Measurement::failed).sum()));
        }
        JsonObject json = document();
        json.add("cases", Json.array(cases, one -> {
            JsonObject each = new JsonObject();
            each.addProperty("name", one.name());
            each.addProperty("inFlight", one.inFlight);
            each.add("rounds", Json.array(one.rounds, Measurement::json));
            return each;
        }));
        return report(json, text.toString());
    }

    /** Empty if no other case is such a base. */
    private String ratio(Case one, Predicate<Case> isBase) {
        return cases.stream()
                .filter(other -> isBase.test(other) && !other.name().equals(one.name()))
                .map(other -> Ratio.byTurns(one.rounds, other.rounds, Measurement::throughput)
                        .text())
                .findFirst()
                .orElse("");
    }
}
