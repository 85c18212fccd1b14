package dev.quorate.benchmarks.faults;

import static dev.quorate.benchmarks.report.Text.format;
import static dev.quorate.benchmarks.report.Text.millis;
import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.ChildJvm;
import dev.quorate.benchmarks.cluster.OwnNodesCommand;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.KeyDistribution;
import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.OpenLoop;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.UnaryTarget;
import dev.quorate.benchmarks.load.Work;
import dev.quorate.benchmarks.report.Latencies;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Table;
import dev.quorate.proto.kv.v1.Mode;
import dev.quorate.proto.kv.v1.ReadOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures nodes whose clients ask for more data than fits into the nodes' memory. */
@Command(
        name = "memory",
        description = "Ask three nodes for more data than fits into their memory, and measure how that affects"
                + " other clients.",
        footer = {
            "",
            "Starts three nodes and writes one key with many large siblings. In the first part, one"
                    + " client keeps thousands of gets of this key in flight. In the second part, idle clients ask"
                    + " for it and never read an answer. Meanwhile, another client makes strict reads of small"
                    + " values. Exits with 1 if a node has ended, or if the p99 of the small reads is above"
                    + " --limit.",
            "",
            "Examples:",
            "  kvctl bench memory --heap 256m --duration 5m",
            "  kvctl bench memory --heap 256m --duration 20s --in-flight 1500"
        })
public final class BenchMemoryCommand extends OwnNodesCommand {
    private static final int NODES = 3;
    private static final int SMALL_KEYS = 1000;
    private static final int SMALL_VALUE = 100;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            defaultValue = "1m",
            description = "Duration of each of the two parts. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Option(
            names = "--siblings",
            paramLabel = "NUMBER",
            description = "Number of siblings of the large key, 1 to 32. Default: ${DEFAULT-VALUE}.")
    private int siblings = 32;

    @Option(
            names = "--value-size",
            paramLabel = "BYTES",
            description = "Size of each sibling, in bytes. Default: ${DEFAULT-VALUE}.")
    private int valueSize = 10_000;

    @Option(
            names = "--in-flight",
            paramLabel = "NUMBER",
            description = "Gets of the large key in flight, in the first part. Default: ${DEFAULT-VALUE}.")
    private int inFlight = 4096;

    @Option(
            names = "--idle",
            paramLabel = "NUMBER",
            description = "Idle connections to each node, in the second part; each has 500 gets in flight. Default:"
                    + " ${DEFAULT-VALUE}.")
    private int idle = 3;

    private static final int GETS_OF_IDLE = 500;

    @Option(
            names = "--rate",
            paramLabel = "NUMBER",
            defaultValue = "200",
            description = "Small reads per second. Default: ${DEFAULT-VALUE}.")
    private double rate;

    @Option(
            names = "--limit",
            paramLabel = "DURATION",
            defaultValue = "100ms",
            description = "Highest allowed p99 of the small reads. Default: ${DEFAULT-VALUE}.")
    private Duration limit;

    /**
     * The measurements of one part.
     *
     * @param small those of the client that reads small values
     */
    private record Part(String name, Measurement small, DemandingClients.Received large) {}

    @Override
    protected ExitCode run() throws Exception {
        require(inFlight >= 1 && inFlight <= 100_000, "--in-flight must be 1 to 100000");
        require(siblings >= 1 && siblings <= 32, "--siblings must be 1 to 32");
        require(
                valueSize >= 1 && valueSize <= LoadOptions.largestValueBytes(),
                "--value-size must be 1 to " + LoadOptions.largestValueBytes());
        require(idle >= 1 && idle <= 1000, "--idle must be 1 to 1000");
        require(rate > 0, "--rate must be above 0");
        ReadOptions strict = ReadOptions.newBuilder().setMode(Mode.MODE_STRICT).build();
        byte[] value = LoadOptions.value(SMALL_VALUE);
        try (RunningCluster cluster = start(NODES);
                Target small = UnaryTarget.plain(cluster.access(), options().timeout(), value, strict)) {
            Loads.fill(small, SMALL_KEYS);
            BigAnswers.write(cluster.access(), siblings, valueSize);
            measured(small, cluster, Duration.ofSeconds(5));
            Part alone = new Part(
                    "alone",
                    measured(small, cluster, Duration.ofSeconds(5)),
                    new DemandingClients.Received(0, new JsonObject()));
            say(inFlight + " gets of " + siblings + " x " + valueSize + " bytes in flight");
            ChildJvm client =
                    DemandingClients.greedy(cluster, inFlight, options().timeout());
            Part greedy = beside("greedy client", client, small, cluster);
            say(idle + " connections to each node take no answers");
            ChildJvm readers = DemandingClients.idle(cluster, idle, GETS_OF_IDLE);
            Part stalled = beside("idle clients", readers, small, cluster);
            return tell(cluster, List.of(alone, greedy, stalled));
        }
    }

    /** Measures the small reads beside these clients, and ends them. */
    private Part beside(String name, ChildJvm clients, Target small, RunningCluster cluster)
            throws IOException, InterruptedException {
        try (clients) {
            Measurement felt = measured(small, cluster, duration);
            clients.end();
            return new Part(name, felt, DemandingClients.Received.parse(clients.line()));
        }
    }

    private Measurement measured(Target small, RunningCluster cluster, Duration time) throws InterruptedException {
        OpenLoop load =
                new OpenLoop(small, Work.random(Mix.onlyGets(), KeyDistribution.uniform.over(SMALL_KEYS), 1), rate);
        return cluster.measure(load, time);
    }

    private ExitCode tell(RunningCluster cluster, List<Part> parts) throws IOException, InterruptedException {
        long alive = cluster.nodes().stream().filter(ClusterFile.Node::alive).count();
        double disconnected = cluster.metrics().sum("clients_disconnected_total");
        JsonObject json = document();
        json.addProperty("nodesAlive", alive);
        json.addProperty("clientsDisconnected", disconnected);
        Table table = new Table("BESIDE", "SMALL GETS/S", "P50", "P99", "MAX", "FAILED", "LARGE ANSWERS", "REFUSED");
        boolean slow = false;
        for (Part part : parts) {
            Latencies response = Latencies.of(part.small().response());
            slow |= response.p99Micros() > limit.toNanos() / 1e3;
            JsonObject each = part.small().json();
            each.addProperty("largeAnswers", part.large().answers());
            json.add(part.name(), each);
            table.row(
                    part.name(),
                    format("%.0f", part.small().throughput()),
                    millis(response.p50Micros()),
                    millis(response.p99Micros()),
                    millis(response.maxMicros()),
                    part.small().failures().isEmpty() ? "none" : part.small().failures(),
                    part.large().answers(),
                    part.large().failures().isEmpty() ? "none" : part.large().failures());
        }

        String summary = format("%d of %d nodes alive, %.0f idle clients disconnected%n", alive, NODES, disconnected);
        report(json, table + summary);
        return alive < NODES || slow ? ExitCode.FAILURE : ExitCode.OK;
    }
}
