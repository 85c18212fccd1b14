package dev.quorate.benchmarks.faults;

import static dev.quorate.benchmarks.report.Text.format;
import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.faults.OutageSecond.Stage;
import dev.quorate.benchmarks.load.KeyDistribution;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.OpenLoop;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.Work;
import dev.quorate.benchmarks.report.Latencies;
import dev.quorate.benchmarks.report.ResultFiles;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures how a rolling restart affects a client. */
@Command(
        name = "restart",
        description = "Restart three nodes in turn under load, and compare the client's p99 with that before.",
        footer = {
            "",
            "Starts three nodes, finds their maximum throughput, and applies a third of it at a fixed rate through the Java SDK."
                    + " Then it stops each node with SIGTERM, starts it, and waits until it is ready and has its hints."
                    + " Choose a --warm-up after which the maximum no longer rises.",
            "",
            "STOP, START and BACK are the p99 of these three steps, WORST that of the worst second. SLOW counts the operations"
                    + " above twice the p99 before. All variants share one warm-up and one p99 before, which is that of the median second.",
            "",
            "Examples:",
            "  kvctl bench restart --warm-up 2m",
            "  kvctl bench restart --restarts 1 --variant warm --variant cold:QUORATE_WARM_UP=0s"
        })
public final class BenchRestartCommand extends StressCommand {
    @Option(
            names = "--variant",
            paramLabel = "NAME[:SETTINGS]",
            defaultValue = "restart",
            description =
                    "One round, whose nodes start with these settings: VARIABLE=VALUE for their environment, or build=FOLDER"
                            + " for another build of the same level, with ';' between them. May be repeated.")
    private List<String> variants = new ArrayList<>();

    @Option(
            names = "--restarts",
            paramLabel = "NUMBER",
            description =
                    "Nodes that each round restarts. With 1, the other two stay warm for the next variant. Default: ${DEFAULT-VALUE}.")
    private int restarts = NODES;

    @Option(
            names = "--quiet",
            paramLabel = "DURATION",
            defaultValue = "20s",
            description =
                    "Duration of the measurement before the restarts, and the shortest after each. Default: ${DEFAULT-VALUE}.")
    private Duration quiet;

    @Option(
            names = "--rate",
            paramLabel = "PER_SECOND",
            description = "Operations per second. Default: a third of the measured maximum.")
    private @Nullable Double rate;

    @Option(
            names = "--timeline",
            paramLabel = "FILE",
            description =
                    "Write latencies, failures and the processor time of each node to this CSV file, one line per second.")
    private @Nullable Path timeline;

    @Override
    protected ExitCode run() throws Exception {
        require(restarts >= 1 && restarts <= NODES, "--restarts must be 1 to " + NODES + ", not " + restarts);
        require(keys >= 1, "--key-count must be at least 1");
        require(rate == null || rate > 0, "--rate must be above 0");
        List<RestartVariant> rounds =
                variants.stream().map(RestartVariant::parse).toList();
        rounds.forEach(variant -> variant.build().ifPresent(this::launcherIn));
        if (timeline != null) {
            ResultFiles.write(path(timeline), List.of(OutageSecond.header(NODES)));
        }
        JsonObject json = document();
        List<RestartRound> results;
        try (RunningCluster cluster = start(NODES);
                Target target = pipeline(cluster, valueSize, true)) {
            double offered = warmUpAndChooseRate(cluster, target);
            json.addProperty("rate", Math.round(offered));
            OpenLoop load =
                    new OpenLoop(target, Work.random(Mix.half(), KeyDistribution.uniform.over(keys), 1), offered);
            load.start();
            try {
                results = measure(cluster, new RestartTrial(cluster, load), rounds);
            } finally {
                load.stop();
            }
        }
        json.add("before", results.get(0).before().json());
        json.add("rounds", Json.array(results, RestartRound::json));
        return report(json, RestartRound.table(results));
    }

    private double warmUpAndChooseRate(RunningCluster cluster, Target target) throws InterruptedException {
        if (rate == null) {
            return findMaximum(cluster, target) / 3;
        }
        fill(target, keys);
        cluster.measure(Loads.uniform(target, USERS, Mix.half(), keys), warmUp);
        return rate;
    }

    private List<RestartRound> measure(RunningCluster cluster, RestartTrial trial, List<RestartVariant> rounds)
            throws IOException, InterruptedException {
        // The smaller batches of this rate take other paths, which the JVMs compile first.
        append(0, trial.undisturbed(Stage.BEGIN, quiet));
        List<OutageSecond> calm = trial.undisturbed(Stage.QUIET, quiet);
        append(0, calm);
        Latencies before = RestartRound.medianSecond(calm);
        say("before: " + before.text());
        List<RestartRound> results = new ArrayList<>();
        for (RestartVariant variant : rounds) {
            cluster.cluster()
                    .runAsInstalled(
                            variant.build().map(this::launcherIn).orElseGet(this::launcher), variant.variables());
            List<OutageSecond> seconds = new ArrayList<>();
            for (ClusterFile.Node node : cluster.nodes().subList(NODES - restarts, NODES)) {
                say(variant.name() + ": restarting " + node.id());
                List<OutageSecond> ofNode = trial.restart(node, quiet);
                append(results.size() + 1, ofNode);
                seconds.addAll(ofNode);
            }
            RestartRound round = RestartRound.of(variant.name(), before, seconds);
            say(format(
                    "%s: %s; %d slow, %d failed",
                    variant.name(), round.during().text(), round.slow(), round.failures()));
            results.add(round);
        }
        return results;
    }

    private void append(int round, List<OutageSecond> seconds) throws IOException {
        if (timeline != null) {
            OutageSecond.append(path(timeline), round, seconds);
        }
    }
}
