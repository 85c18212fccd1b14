package dev.quorate.benchmarks.scaling;

import static dev.quorate.benchmarks.report.Text.format;
import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.NodeMetrics;
import dev.quorate.benchmarks.cluster.OwnNodesCommand;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.KeyDistribution;
import dev.quorate.benchmarks.load.Load;
import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.OpenLoop;
import dev.quorate.benchmarks.load.Ratio;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.load.Turns;
import dev.quorate.benchmarks.load.UnaryTarget;
import dev.quorate.benchmarks.load.Work;
import dev.quorate.benchmarks.report.Spread;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.proto.kv.v1.ReadOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows what more event loops gain. Clusters that differ only in their number of loops take turns under load. */
@Command(
        name = "loops",
        description = "Measure what several event loops cost and give, and compute what larger machines would do.",
        footer = {
            "",
            "Half reads and half writes of 100 B through the Java SDK, with 64 in flight for each loop. Ratios are to the first"
                    + " number of loops. Waits between loops are measured with unary calls. Linux only.",
            "",
            "Example, for a machine with 16 cores:",
            "  kvctl bench loops --nodes 1 --loops 1,4,7 --heap 3g"
        })
public final class BenchLoopsCommand extends OwnNodesCommand {
    private static final long KEYS = 100_000;
    private static final int VALUE_SIZE = 100;
    private static final int IN_FLIGHT = 64;
    private static final Duration SETTLE = Duration.ofMillis(200);
    private static final Duration TURN = Duration.ofMillis(1300);

    @Option(
            names = "--loops",
            split = ",",
            paramLabel = "NUMBER",
            description = "Event loops per node, one cluster for each number. Default: 1,2,4.")
    private List<Integer> loopCounts = List.of(1, 2, 4);

    @Option(names = "--nodes", paramLabel = "NUMBER", description = "Nodes of each cluster. Default: ${DEFAULT-VALUE}.")
    private int nodes = 3;

    @Option(
            names = "--rounds",
            paramLabel = "NUMBER",
            description = "Measured turns of each cluster. Default: ${DEFAULT-VALUE}.")
    private int rounds = 12;

    @Option(
            names = "--warm-up",
            paramLabel = "NUMBER",
            description = "Unmeasured turns of each cluster. Default: ${DEFAULT-VALUE}.")
    private int warmUpRounds = 25;

    /** One cluster, and what was measured on it. */
    private static final class LoopTrial {
        final int loops;
        final RunningCluster cluster;
        final Target target;
        final List<Measurement> turns = new ArrayList<>();
        ThreadTimes perOperation = ThreadTimes.NONE;
        double passedShare;
        double waitedShare;

        LoopTrial(int loops, RunningCluster cluster, Target target) {
            this.loops = loops;
            this.cluster = cluster;
            this.target = target;
        }

        Measurement turn() throws InterruptedException {
            Load load = Loads.uniform(target, IN_FLIGHT * loops, Mix.half(), KEYS);
            return Loads.measured(load, cluster.processes(), SETTLE, TURN);
        }
    }

    @Override
    protected ExitCode run() throws Exception {
        require(
                loopCounts.stream().allMatch(loops -> loops >= 1 && loops <= MOST_LOOPS),
                "--loops must be 1 to " + MOST_LOOPS + ", not " + loopCounts);
        require(
                rounds >= 1 && nodes >= 1 && warmUpRounds >= 0,
                "--rounds and --nodes must be at least 1, --warm-up at least 0");
        require(
                !spec().commandLine().getParseResult().hasMatchedOption("--node-loops"),
                "this measurement takes --loops, not --node-loops");
        List<LoopTrial> trials = new ArrayList<>();
        try {
            for (int loops : loopCounts) {
                RunningCluster cluster =
                        start(directory("loops").resolve("c" + trials.size()), nodes, shape().withLoops(loops));
                LoopTrial trial = new LoopTrial(loops, cluster, pipeline(cluster, VALUE_SIZE, true));
                trials.add(trial);
                fill(trial.target, KEYS);
            }
            measure(trials);
            return report(json(trials), text(trials));
        } finally {
            for (LoopTrial trial : trials) {
                trial.target.close();
                trial.cluster.close();
            }
        }
    }

    private void measure(List<LoopTrial> trials) throws IOException, InterruptedException {
        // The warm-up is apart, because the counters of the nodes must not include it.
        takeTurns(new Turns(warmUpRounds, 0, this::say), trials);
        List<NodeMetrics> metricsBefore = new ArrayList<>();
        List<ThreadTimes> timesBefore = new ArrayList<>();
        for (LoopTrial trial : trials) {
            metricsBefore.add(trial.cluster.metrics());
            timesBefore.add(ThreadTimes.of(trial.cluster.processes()));
        }
        takeTurns(new Turns(0, rounds, this::say), trials);
        for (int i = 0; i < trials.size(); i++) {
            LoopTrial trial = trials.get(i);
            ThreadTimes used = ThreadTimes.of(trial.cluster.processes()).plus(timesBefore.get(i), -1);
            NodeMetrics after = trial.cluster.metrics();
            double operations = growth(metricsBefore.get(i), after, "loop_operations_total");
            trial.perOperation = used.dividedBy(operations * nodes);
            trial.passedShare = growth(metricsBefore.get(i), after, "operations_passed_total") / operations;
        }
        for (LoopTrial trial : trials) {
            trial.waitedShare = trial.loops == 1 ? 0 : waitedAtHalfLoad(trial);
        }
    }

    private static void takeTurns(Turns turns, List<LoopTrial> trials) throws InterruptedException {
        turns.take(trials, (trial, round) -> trial.turn(), (trial, measured) -> trial.turns.add(measured));
    }

    /**
     * The share of the batches between loops that waited for more than a millisecond. With unary calls, since the SDK's operations go to
     * the right loop, and leave only a few tasks of the node itself to count.
     */
    private double waitedAtHalfLoad(LoopTrial trial) throws InterruptedException {
        RunningCluster cluster = trial.cluster;
        NodeMetrics before;
        try (Target unary = UnaryTarget.plain(
                cluster.access(),
                options().timeout(),
                LoadOptions.value(VALUE_SIZE),
                ReadOptions.getDefaultInstance())) {
            Load full = Loads.uniform(unary, IN_FLIGHT * trial.loops, Mix.half(), KEYS);
            double maximum = Loads.measured(full, cluster.processes(), TURN.multipliedBy(warmUpRounds), TURN)
                    .throughput();
            Work work = Work.random(Mix.half(), KeyDistribution.uniform.over(KEYS), 1);
            Supplier<Load> half =
                    () -> new OpenLoop(unary, work, Math.max(1, maximum / 2), 4 * IN_FLIGHT * trial.loops).inBatches();
            // Unmeasured: the compilers work on the new load, and the writes of the full load are flushed.
            cluster.measure(half.get(), TURN.multipliedBy(1 + warmUpRounds / 2));
            before = cluster.metrics();
            cluster.measure(half.get(), TURN.multipliedBy(rounds));
        }
        NodeMetrics after = cluster.metrics();
        double all = growth(before, after, "loop_wait_seconds_count");
        return all == 0 ? 0 : 1 - growth(before, after, "loop_wait_seconds_bucket{le=\"0.001\"}") / all;
    }

    private static double growth(NodeMetrics before, NodeMetrics after, String name) {
        return after.sum(name) - before.sum(name);
    }

    private static String text(List<LoopTrial> trials) {
        LoopTrial first = trials.get(0);
        StringBuilder text = new StringBuilder(
                "|Loops|Operations/s|Ratio|Nodes' CPU us|Ratio|Passed on|Waits over 1 ms at half load|Failed|\n"
                        + "|---".repeat(8) + "|\n");
        for (LoopTrial trial : trials) {
            text.append(format(
                    "|%d|%,.0f|%s|%.1f|%s|%.2f %%|%.1f %%|%d|\n",
                    trial.loops,
                    Spread.median(trial.turns, Measurement::throughput),
                    Ratio.byTurns(trial.turns, first.turns, Measurement::throughput)
                            .text(),
                    Spread.median(trial.turns, Measurement::serverCpuMicros),
                    Ratio.byTurns(trial.turns, first.turns, Measurement::serverCpuMicros)
                            .text(),
                    100 * trial.passedShare,
                    100 * trial.waitedShare,
                    trial.turns.stream().mapToLong(Measurement::failed).sum()));
        }
        ThreadTimes each = trials.get(trials.size() - 1).perOperation;
        text.append(format(
                "\nComputed, not measured, for nodes on machines of their own. For an operation each needs %.1f us: its loops %.1f, the log %.1f,"
                        + " the flush %.1f.\n\n|Cores|Operations/s|To one loop|Full first|\n|---|---|---|---|\n",
                each.all(), each.loops(), each.log(), each.flush()));
        for (int cores : List.of(4, 8, 16)) {
            ThreadTimes.Ceiling ceiling = each.ceiling(cores - 1, cores);
            double times =
                    ceiling.throughput() / first.perOperation.ceiling(1, cores).throughput();
            text.append(format("|%d|%,.0f|%.1f|%s|\n", cores, ceiling.throughput(), times, ceiling.fullFirst()));
        }
        return text.toString();
    }

    private static JsonObject json(List<LoopTrial> trials) {
        JsonObject json = document();
        json.add("clusters", Json.array(trials, trial -> {
            JsonObject cluster = new JsonObject();
            cluster.addProperty("loops", trial.loops);
            cluster.addProperty("passedShare", trial.passedShare);
            cluster.addProperty("waitedShare", trial.waitedShare);
            cluster.addProperty("loopMicros", trial.perOperation.loops());
            cluster.addProperty("logMicros", trial.perOperation.log());
            cluster.addProperty("flushMicros", trial.perOperation.flush());
            cluster.add("turns", Json.array(trial.turns, Measurement::json));
            return cluster;
        }));
        return json;
    }
}
