package dev.quorate.benchmarks.compare;

import static dev.quorate.benchmarks.report.Text.format;
import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.OwnNodesCommand;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.compare.StoreFigures.Sample;
import dev.quorate.benchmarks.load.KeyDistribution;
import dev.quorate.benchmarks.load.KeyGroups;
import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.benchmarks.load.Margin;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.NewestTarget;
import dev.quorate.benchmarks.load.Ratio;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.UnaryTarget;
import dev.quorate.benchmarks.report.Spread;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.proto.kv.v1.ReadOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs one workload of {@link BenchCompareCommand} against Cassandra alone, and measures unary calls beside the SDK. */
@Command(
        name = "cassandra",
        description = "Compare three nodes with three of Cassandra at QUORUM.",
        footer = {
            "",
            "Half reads and half writes of 100 B, 64 in flight. Cassandra has its defaults, so it answers before its log is synced;"
                    + " Quorate does not. Both run without TLS. Cassandra is paused during Quorate's turns. It needs Linux, Java 17 and 10 GB of memory.",
            "",
            "With --partitions, each operation reads the newest 20 values of a partition that has 100.",
            "",
            "Start it in a checkout, with the script that fetches Cassandra:",
            "  benchmarks/cassandra/compare",
            "  benchmarks/cassandra/compare --partitions 1000"
        })
public final class BenchCassandraCommand extends OwnNodesCommand {
    private static final long KEYS = 100_000;
    private static final int GROUP_KEYS = 100;
    private static final String GROUPED_BUCKET = "grouped";
    private static final int VALUE_SIZE = 100;
    private static final int IN_FLIGHT = 64;

    @Option(
            names = "--rounds",
            paramLabel = "NUMBER",
            description = "Measured turns of each store. Default: ${DEFAULT-VALUE}.")
    private int rounds = 5;

    @Option(names = "--duration", paramLabel = "DURATION", description = "Length of a turn. Default: 5s.")
    private Duration duration = Duration.ofSeconds(5);

    @Option(
            names = "--warm-up",
            paramLabel = "DURATION",
            description = "Load on each store before the first turn. Default: 3m.")
    private Duration warmUp = Duration.ofMinutes(3);

    @Option(
            names = "--cassandra-heap",
            paramLabel = "SIZE",
            description = "Heap of each Cassandra node. Default: ${DEFAULT-VALUE}.")
    private String cassandraHeap = "2g";

    @Option(
            names = "--partitions",
            paramLabel = "NUMBER",
            description = "Compare queries in so many partitions, instead of single keys.")
    private @Nullable Long groups;

    @Override
    protected ExitCode run() throws Exception {
        require(rounds >= 1, "--rounds must be at least 1");
        if (groups != null) {
            requireGroups("--partitions", 1, groups);
        }
        Path folder = directory("cassandra");
        try (CassandraCluster cassandra = new CassandraCluster(
                        folder.resolve("theirs"), terminal().environment(), cassandraHeap);
                RunningCluster quorate = start(folder.resolve("ours"), OtherStore.NODES, shape().withTls(false))) {
            say("starting Cassandra");
            cassandra.start();
            return groups == null
                    ? compareSingleKeys(cassandra, quorate)
                    : compareQueries(cassandra, quorate, KeyGroups.of(groups));
        }
    }

    private ExitCode compareSingleKeys(CassandraCluster cassandra, RunningCluster quorate)
            throws IOException, InterruptedException {
        byte[] value = LoadOptions.value(VALUE_SIZE);
        Workload.DataSet data = new Workload.DataSet(KEYS, List.of(VALUE_SIZE));
        try (Target sdk = pipeline(quorate, VALUE_SIZE, true);
                Target unary = UnaryTarget.plain(
                        quorate.access(), options().timeout(), value, ReadOptions.getDefaultInstance())) {
            return compare(
                    cassandra.connect(key -> value),
                    List.of(
                            new Contender("Quorate, Java SDK", StoreSetting.QUORATE, sdk, quorate.processes()),
                            new Contender("Quorate, unary calls", StoreSetting.QUORATE, unary, quorate.processes())),
                    data.workloads(List.of(Workload.YcsbMix.A), List.of(KeyDistribution.uniform)),
                    data.keys());
        }
    }

    private ExitCode compareQueries(CassandraCluster cassandra, RunningCluster quorate, KeyGroups partitions)
            throws IOException, InterruptedException {
        byte[] value = LoadOptions.value(VALUE_SIZE);
        quorate.createLatest(GROUPED_BUCKET, true);
        try (Target sdk =
                new NewestTarget(quorate.access(), options().timeout(), GROUPED_BUCKET, null, partitions, value)) {
            return compare(
                    cassandra.connect(key -> value, partitions),
                    List.of(new Contender("Quorate, Java SDK", StoreSetting.QUORATE, sdk, quorate.processes())),
                    List.of(new Workload(
                            "the newest " + KeyGroups.NEWEST,
                            Mix.onlyGets(),
                            KeyDistribution.uniform.over(partitions.count()))),
                    partitions.count() * GROUP_KEYS);
        }
    }

    /** Closes the target of Cassandra. */
    private ExitCode compare(Contender theirs, List<Contender> ours, List<Workload> workload, long keys)
            throws IOException, InterruptedException {
        // Cassandra warms up last, since its compilers would slow the others' warm-up.
        List<Contender> inTurn = Stream.concat(ours.stream(), Stream.of(theirs)).toList();
        try {
            StoreTurns turns = new StoreTurns(inTurn, workload, IN_FLIGHT, this::say);
            turns.prepare(keys, warmUp);
            turns.measure(rounds, duration, new Margin());
        } finally {
            theirs.target().close();
        }
        List<Contender> all = Stream.concat(Stream.of(theirs), ours.stream()).toList();
        JsonObject json = document();
        json.add("stores", Json.array(all, Contender::json));
        return report(json, text(all, theirs.figures().turns()));
    }

    private static String text(List<Contender> all, List<Sample> theirs) {
        StringBuilder text = new StringBuilder(
                "|Store|Operations/s|To Cassandra|p99 ms|Cassandra's to it|Nodes' CPU us|Memory GB|Failed|\n"
                        + "|---".repeat(8) + "|\n");
        for (Contender each : all) {
            List<Sample> turns = each.figures().turns();
            text.append(format(
                    "|%s|%,.0f|%s|%.1f|%s|%.0f|%.2f|%d|\n",
                    each.name(),
                    Spread.median(turns, Sample::throughput),
                    Ratio.byTurns(turns, theirs, Sample::throughput).text(),
                    Spread.median(turns, Sample::p99Micros) / 1000,
                    Ratio.byTurns(theirs, turns, Sample::p99Micros).text(),
                    Spread.median(turns, Sample::nodesCpu),
                    each.servers().residentBytes() / 1e9,
                    each.figures().failed()));
        }
        return text.toString();
    }
}
