package dev.quorate.benchmarks.faults;

import static dev.quorate.benchmarks.report.Text.format;
import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.Load;
import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.OpenLoop;
import dev.quorate.benchmarks.load.PipelineTarget;
import dev.quorate.benchmarks.load.Recording;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.Target.TransportKind;
import dev.quorate.benchmarks.load.UnaryTarget;
import dev.quorate.benchmarks.report.Latencies;
import dev.quorate.benchmarks.report.ResultFiles;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Table;
import dev.quorate.proto.kv.v1.ReadOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures a cluster under many times its maximum load. */
@Command(
        name = "overload",
        description = "Offer three nodes many times their maximum load, and measure what they still answer.",
        footer = {
            "",
            "Starts three nodes and finds their maximum throughput. Then it offers a multiple of that at"
                    + " a fixed rate; before and afterwards, half of the maximum. The load generator is this"
                    + " process. Above --max-in-flight, it drops operations instead of starting them, and reports"
                    + " their number.",
            "",
            "With --greedy, it measures a modest client instead, which offers a twentieth of the maximum all the time."
                    + " The overload is a second client that keeps many puts in flight.",
            "",
            "Examples:",
            "  kvctl bench overload --save overload.json",
            "  kvctl bench overload --greedy 4000",
            "  kvctl bench overload --apart --transport unary --connections 7"
        })
public final class BenchOverloadCommand extends StressCommand {

    private static final Duration LEAST_QUIET = Duration.ofSeconds(10);
    private static final double MODEST_SHARE = 0.05;

    @Option(
            names = "--factor",
            paramLabel = "NUMBER",
            defaultValue = "10",
            description = "Offered load, as a multiple of the maximum. Default: ${DEFAULT-VALUE}.")
    private double factor;

    @Option(
            names = "--greedy",
            paramLabel = "NUMBER",
            description =
                    "Measure a modest client beside one that keeps this many puts in flight. --factor has no effect then.")
    private int greedy;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            defaultValue = "30s",
            description = "Duration of the overload. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Option(
            names = "--quiet",
            paramLabel = "DURATION",
            defaultValue = "20s",
            description = "Duration of the usual load before the overload, and again after it. Default:"
                    + " ${DEFAULT-VALUE}.")
    private Duration quiet;

    @Option(
            names = "--max-in-flight",
            paramLabel = "NUMBER",
            defaultValue = "20000",
            description = "Operations in flight above which the generator drops new ones. Default: ${DEFAULT-VALUE}.")
    private int mostInFlight = OpenLoop.usualMostInFlight();

    @Option(
            names = "--transport",
            paramLabel = "HOW",
            description = "unary: one gRPC call per operation, without retries. pipeline: the Java SDK, many operations"
                    + " in one message. Default: ${DEFAULT-VALUE}.")
    private TransportKind transport = TransportKind.pipeline;

    @Option(
            names = "--connections",
            paramLabel = "NUMBER",
            description = "With --transport unary: connections to each node. A node handles at most 1024 calls of one"
                    + " connection at a time; others wait in the generator. Default: ${DEFAULT-VALUE}.")
    private int connections = 1;

    @Option(
            names = "--apart",
            description =
                    "Run the nodes on one half of the processors and the generator on the other (Linux, taskset).")
    private boolean apart;

    @Option(
            names = "--timeline",
            paramLabel = "FILE",
            description = "Write the figures to this CSV file, one line per second.")
    private @Nullable Path timeline;

    @Override
    protected ExitCode run() throws Exception {
        require(factor > 0, "--factor must be above 0");
        require(
                greedy >= 0 && greedy <= PipelineTarget.mostInFlight(),
                "--greedy must be 0 to " + PipelineTarget.mostInFlight());
        require(
                mostInFlight >= 1 && mostInFlight <= PipelineTarget.mostInFlight(),
                "--max-in-flight must be 1 to " + PipelineTarget.mostInFlight());
        require(
                connections == 1 || transport == TransportKind.unary && connections >= 1 && connections <= 100,
                "--connections must be 1 to 100, and needs --transport unary");
        require(
                valueSize >= 0 && valueSize <= LoadOptions.largestValueBytes(),
                "--value-size must be 0 to " + LoadOptions.largestValueBytes());
        require(keys >= 1, "--key-count must be at least 1");
        require(
                quiet.compareTo(LEAST_QUIET) >= 0,
                "--quiet must be at least " + LEAST_QUIET.toSeconds()
                        + "s: five good seconds in a row end an overload");
        try (RunningCluster cluster = start(NODES);
                Target target = target(cluster)) {
            if (apart) {
                ProcessorShares.divide(cluster.processes());
            }
            double maximum = findMaximum(cluster, target);
            OverloadTrial trial = new OverloadTrial(cluster.processes(), target, keys, mostInFlight);
            double usual = greedy > 0 ? maximum * MODEST_SHARE : maximum / 2;
            trial.offer(OverloadTrial.Phase.BEFORE, usual, quiet);
            long retriesBefore = target.retries();
            @Nullable Neighbour neighbour = null;
            if (greedy > 0) {
                neighbour = offerBesideGreedyClient(cluster, trial, usual);
            } else {
                trial.offer(OverloadTrial.Phase.OVERLOAD, maximum * factor, duration);
            }
            long retries = target.retries() - retriesBefore;
            trial.offer(OverloadTrial.Phase.AFTER, usual, quiet);
            return tell(maximum, trial.outcome(), retries, neighbour);
        }
    }

    /** What the greedy client achieved. */
    private record Neighbour(double putsPerSecond, SortedMap<String, Long> failures) {}

    private Neighbour offerBesideGreedyClient(RunningCluster cluster, OverloadTrial trial, double operationsPerSecond)
            throws InterruptedException {
        try (Target own = target(cluster)) {
            Load load = Loads.uniform(own, greedy, Mix.onlyPuts(), keys);
            long beganNanos = System.nanoTime();
            load.start();
            try {
                trial.offer(OverloadTrial.Phase.OVERLOAD, operationsPerSecond, duration);
                Recording.Interval puts = load.recording().take();
                return new Neighbour(
                        puts.response().getTotalCount() * 1e9 / (System.nanoTime() - beganNanos), puts.failures());
            } finally {
                load.stop();
            }
        }
    }

    private Target target(RunningCluster cluster) {
        if (transport == TransportKind.pipeline) {
            return pipeline(cluster, valueSize, true);
        }
        return UnaryTarget.plain(
                cluster.access().times(connections),
                options().timeout(),
                LoadOptions.value(valueSize),
                ReadOptions.getDefaultInstance());
    }

    private ExitCode tell(double maximum, OverloadTrial.Outcome outcome, long retries, @Nullable Neighbour neighbour)
            throws IOException, InterruptedException {
        if (timeline != null) {
            List<String> lines = new ArrayList<>();
            lines.add(OverloadSecond.HEADER);
            outcome.seconds().forEach(second -> lines.add(second.csv()));
            ResultFiles.write(path(timeline), lines);
        }
        JsonObject json = outcome.json();
        json.addProperty("format", 1);
        json.addProperty("maximum", Math.round(maximum));
        json.addProperty("factor", factor);
        json.addProperty("mostInFlight", mostInFlight);
        json.addProperty("transport", transport.name());
        json.addProperty("connections", connections);
        json.addProperty("apart", apart);
        json.addProperty("retries", retries);
        json.addProperty("keyCount", keys);
        json.addProperty("valueSize", valueSize);

        Table table = new Table("", "ANSWERED/S", "OF MAXIMUM", "P50", "P99", "DROPPED/S", "MEMORY", "FAILED");
        for (OverloadTrial.Phase phase : OverloadTrial.Phase.values()) {
            Latencies response = outcome.response(phase);
            SortedMap<String, Long> failures = outcome.failures(phase);
            failures.remove(OpenLoop.droppedReason());
            table.row(
                    phase.name().toLowerCase(Locale.ROOT),
                    format("%,.0f", outcome.goodput(phase)),
                    format("%.0f %%", 100 * outcome.goodput(phase) / maximum),
                    format("%.1f ms", response.p50Micros() / 1e3),
                    format("%.1f ms", response.p99Micros() / 1e3),
                    format("%,.0f", outcome.dropped(phase)),
                    format("%.2f GB", outcome.mostResidentBytes(phase) / 1e9),
                    failures.isEmpty() ? "none" : failures.toString());
        }
        double recoveredSeconds = outcome.recoveredAfterSeconds();
        String recovery = recoveredSeconds < 0
                ? "p99 and failures were not back to normal in the time given\n"
                : format("p99 and failures back to normal %.0f s after the overload%n", recoveredSeconds);
        String retryLine =
                format("%,d retries for %,d operations of the overload%n", retries, outcome.begunInOverload());
        if (neighbour == null) {
            return report(json, table + retryLine + recovery);
        }
        JsonObject ofGreedy = new JsonObject();
        ofGreedy.addProperty("inFlight", greedy);
        ofGreedy.addProperty("goodput", Math.round(neighbour.putsPerSecond));
        ofGreedy.add("failures", Json.numbers(neighbour.failures));
        json.add("greedy", ofGreedy);
        String greedyLine = format(
                "the greedy client stored %,.0f puts/s; failed: %s%n",
                neighbour.putsPerSecond, neighbour.failures.isEmpty() ? "none" : neighbour.failures);
        return report(json, table + retryLine + greedyLine + recovery);
    }
}
