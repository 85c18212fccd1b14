package dev.quorate.benchmarks.faults;

import static dev.quorate.benchmarks.report.Spread.median;
import static dev.quorate.benchmarks.report.Text.format;
import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.faults.OutageSecond.Stage;
import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.benchmarks.load.PipelineTarget;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.report.ResultFiles;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Table;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.WriteOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures how the outage of a node affects clients, and how the cluster recovers. */
@Command(
        name = "outage",
        description = "Kill one of three nodes under load, start it again, and measure until all replicas are equal.",
        footer = {
            "",
            "Starts three nodes and finds their maximum throughput. Then it applies half of that at a"
                    + " fixed rate: before the outage, during it, and afterwards until no hint is left, no node is"
                    + " recovering and all owners hold the same values. A read that does not find a written key"
                    + " counts as a failure.",
            "",
            "REPLAY is the time after the restart of the node, RATIO its p99 relative to that before the"
                    + " outage, LAST the second of the last failure. CAUGHT UP is when no hint was left, EQUAL when"
                    + " all replicas were equal.",
            "",
            "Examples:",
            "  kvctl bench outage --save outage.json",
            "  kvctl bench outage --fault wipe --key-count 1000000 --away 10s --rounds 1",
            "  kvctl bench outage --quick"
        })
public final class BenchOutageCommand extends StressCommand {

    @Option(
            names = "--fault",
            paramLabel = "HOW",
            description = "kill, or wipe: the node also loses its data. Default: ${DEFAULT-VALUE}.")
    private OutageTrial.Fault fault = OutageTrial.Fault.kill;

    @Option(
            names = "--away",
            paramLabel = "DURATION",
            defaultValue = "2m",
            description = "How long the node is down. Default: ${DEFAULT-VALUE}.")
    private Duration away;

    @Option(
            names = "--quiet",
            paramLabel = "DURATION",
            defaultValue = "30s",
            description = "Duration of the measurement before the outage. Default: ${DEFAULT-VALUE}.")
    private Duration quiet;

    @Option(
            names = "--patience",
            paramLabel = "DURATION",
            defaultValue = "10m",
            description = "Longest wait until all replicas are equal. Default: ${DEFAULT-VALUE}.")
    private Duration patience;

    @Option(names = "--rounds", paramLabel = "NUMBER", description = "Number of rounds. Default: ${DEFAULT-VALUE}.")
    private int rounds = 3;

    @Option(
            names = "--rate",
            paramLabel = "PER_SECOND",
            description = "Operations per second. Default: half of the measured maximum.")
    private @Nullable Double rate;

    @Option(
            names = "--sample",
            paramLabel = "NUMBER",
            description = "Number of keys whose replicas are compared at the end. Default: ${DEFAULT-VALUE}.")
    private int sample = 5_000;

    @Option(
            names = "--quick",
            description = "Rough figures in a short time: 1 round, 5s before the outage, 10s of outage, 20000 keys.")
    private boolean quick;

    @Option(
            names = "--timeline",
            paramLabel = "FILE",
            description = "Write latencies, failures by reason, hints and the processor time of each node to this CSV"
                    + " file, one line per second.")
    private @Nullable Path timeline;

    @Override
    protected ExitCode run() throws Exception {
        if (quick) {
            rounds = 1;
            quiet = Duration.ofSeconds(5);
            away = Duration.ofSeconds(10);
            warmUp = Duration.ofSeconds(10);
            keys = 20_000;
        }
        require(rounds >= 1, "--rounds must be at least 1");
        require(keys >= 1 && sample >= 1, "--key-count and --sample must be at least 1");
        require(rate == null || rate > 0, "--rate must be above 0");
        byte[] value = LoadOptions.value(valueSize);
        List<OutageRound> results = new ArrayList<>();
        try (RunningCluster cluster = start(NODES);
                Target target = new PipelineTarget(
                        cluster.access().sdk(),
                        options().timeout(),
                        "default",
                        key -> value,
                        true,
                        ReadOptions.DEFAULT.withR(2),
                        WriteOptions.DEFAULT.withW(2))) {
            // Also with --rate, since this is the warm-up.
            double maximum = findMaximum(cluster, target);
            double half = rate == null ? maximum / 2 : rate;
            OutageTrial.Plan plan = new OutageTrial.Plan(fault, half, keys, quiet, away, patience, sample);
            if (timeline != null) {
                ResultFiles.write(path(timeline), List.of(OutageSecond.header(NODES)));
            }
            for (int round = 1; round <= rounds; round++) {
                List<OutageSecond> seconds = new ArrayList<>();
                OutageRound result;
                try {
                    result = new OutageTrial(cluster, plan, this::say, seconds).run(target, round);
                } finally {
                    // Also for a round that fails, since its timeline shows why.
                    append(round, seconds);
                }
                say("round " + round + "/" + rounds + ": " + result.text());
                results.add(result);
            }
        }
        return tell(results);
    }

    private void append(int round, List<OutageSecond> seconds) throws IOException {
        if (timeline != null) {
            OutageSecond.append(path(timeline), round, seconds);
        }
    }

    private ExitCode tell(List<OutageRound> results) throws IOException, InterruptedException {
        JsonObject json = document();
        json.addProperty("fault", fault.name());
        json.addProperty("awaySeconds", away.toSeconds());
        json.addProperty("keyCount", keys);
        json.addProperty("valueSize", valueSize);
        json.add("rounds", Json.array(results, result -> result.json()));
        json.addProperty("medianReplayRatio", median(results, OutageRound::replayRatio));

        Table table = new Table(
                "",
                "QUIET P99",
                "OUTAGE P99",
                "REPLAY P99",
                "RATIO",
                "FAILED",
                "LAST",
                "HINTS",
                "CAUGHT UP",
                "EQUAL",
                "CPU");
        for (int i = 0; i < results.size(); i++) {
            row(table, "round " + (i + 1), results.subList(i, i + 1));
        }
        row(table, "median", results);
        return report(json, table.toString());
    }

    private static void row(Table table, String name, List<OutageRound> rounds) {
        table.row(
                name,
                format("%.1f ms", median(rounds, round -> round.p99Millis(Stage.QUIET))),
                format("%.1f ms", median(rounds, round -> round.p99Millis(Stage.AWAY))),
                format("%.1f ms", median(rounds, round -> round.p99Millis(Stage.REPLAY))),
                format("%.2f", median(rounds, OutageRound::replayRatio)),
                format("%.0f", median(rounds, OutageRound::failures)),
                format("%.0f s", median(rounds, round -> round.impact().lastFailureSecond())),
                format("%.0f", median(rounds, round -> round.impact().mostHints())),
                format("%.1f s", median(rounds, OutageRound::caughtUpSeconds)),
                format("%.1f s", median(rounds, OutageRound::equalSeconds)),
                format("%.1f s", median(rounds, OutageRound::replayCpuSeconds)));
    }
}
