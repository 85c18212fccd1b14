package dev.quorate.benchmarks;

import static dev.quorate.benchmarks.Text.format;
import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonObject;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.proto.kv.v1.ReadOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The same load on three nodes of Quorate and three of Cassandra, by turns. */
@Command(
        name = "cassandra",
        description = "Compare three nodes with three of Cassandra at QUORUM.",
        footer = {
            "",
            "Half reads and half writes of 100 B, 64 in flight. Cassandra has its defaults, so it answers before its log is synced;"
                    + " Quorate does not. Both run without TLS. Cassandra is paused during Quorate's turns. It needs Linux, Java 17 and 10 GB of memory.",
            "",
            "Start it in a checkout, with the script that fetches Cassandra:",
            "  benchmarks/cassandra/compare"
        })
final class BenchCassandraCommand extends OwnNodesCommand {
    private static final int VALUE_SIZE = 100;
    private static final int IN_FLIGHT = 64;

    private static final Duration AFTER_A_PAUSE = Duration.ofSeconds(2);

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

    /** One store with one client, and its turns. */
    private record Contender(String name, Target target, ServerProcesses servers, List<Measurement> turns) {
        Contender(String name, Target target, ServerProcesses servers) {
            this(name, target, servers, new ArrayList<>());
        }

        Measurement measure(Duration duration) throws InterruptedException {
            return Loads.measured(Loads.uniform(target, IN_FLIGHT, Mix.HALF, SuiteTargets.KEYS), servers, duration);
        }

        Ratio to(Contender other, ToDoubleFunction<Measurement> figure) {
            return Ratio.byTurns(turns, other.turns, figure);
        }
    }

    @Override
    protected ExitCode run() throws Exception {
        require(rounds >= 1, "--rounds must be at least 1");
        String classPath = terminal().environment().getOrDefault("KVCTL_CLASSPATH", "");
        if (!classPath.contains("cassandra-all")) {
            throw CommandFailure.usage(
                    "Cassandra is not in KVCTL_CLASSPATH", "run benchmarks/cassandra/compare in a checkout of Quorate");
        }
        byte[] value = LoadOptions.value(VALUE_SIZE);
        say("starting Cassandra");
        try (CassandraCluster cassandra =
                        CassandraCluster.start(directory("cassandra").resolve("theirs"), classPath, cassandraHeap);
                CassandraTarget driver = new CassandraTarget(cassandra.contactPoint(), value);
                RunningCluster quorate = start(directory("cassandra").resolve("ours"), 3, shape().withTls(false));
                Target sdk = pipeline(quorate, VALUE_SIZE, true);
                Target unary = UnaryTarget.plain(
                        quorate.access(), options().timeout(), value, ReadOptions.getDefaultInstance())) {
            Contender theirs = new Contender("Cassandra " + driver.release(), driver, cassandra.processes());
            List<Contender> all = List.of(
                    theirs,
                    new Contender("Quorate, Java SDK", sdk, quorate.processes()),
                    new Contender("Quorate, unary calls", unary, quorate.processes()));
            // Quorate first: if Cassandra were paused for this long, its driver could mark the nodes down.
            fill(sdk, SuiteTargets.KEYS);
            List<Contender> ours = all.subList(1, all.size());
            for (Contender each : ours) {
                say("warming up " + each.name);
                each.measure(warmUp.dividedBy(ours.size()));
            }
            fill(driver, SuiteTargets.KEYS);
            say("warming up " + theirs.name);
            theirs.measure(warmUp);
            for (int round = 1; round <= rounds; round++) {
                say("round " + round + "/" + rounds);
                quorate.awaitFlush();
                cassandra.resume();
                theirs.measure(AFTER_A_PAUSE);
                theirs.turns.add(theirs.measure(duration));
                cassandra.pause();
                for (Contender each : ours) {
                    each.turns.add(each.measure(duration));
                }
            }
            cassandra.resume();
            return report(json(all), text(all, theirs));
        }
    }

    private static String text(List<Contender> all, Contender theirs) {
        StringBuilder text = new StringBuilder(
                "|Store|Operations/s|To Cassandra|p99 ms|Cassandra's to it|Nodes' CPU us|Memory GB|Failed|\n"
                        + "|---".repeat(8) + "|\n");
        for (Contender each : all) {
            text.append(format(
                    "|%s|%,.0f|%s|%.1f|%s|%.0f|%.2f|%d|\n",
                    each.name,
                    Spread.median(each.turns, Measurement::throughput),
                    each.to(theirs, Measurement::throughput).text(),
                    Spread.median(each.turns, Measurement::p99Micros) / 1000,
                    theirs.to(each, Measurement::p99Micros).text(),
                    Spread.median(each.turns, Measurement::serverCpuMicros),
                    each.servers.residentBytes() / 1e9,
                    each.turns.stream().mapToLong(Measurement::failed).sum()));
        }
        return text.toString();
    }

    private static JsonObject json(List<Contender> all) {
        JsonObject json = document();
        json.add("stores", Json.array(all, each -> {
            JsonObject store = new JsonObject();
            store.addProperty("name", each.name);
            store.addProperty("residentBytes", each.servers.residentBytes());
            store.add("turns", Json.array(each.turns, Measurement::json));
            return store;
        }));
        return json;
    }
}
