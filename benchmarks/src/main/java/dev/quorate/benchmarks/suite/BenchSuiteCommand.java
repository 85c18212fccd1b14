package dev.quorate.benchmarks.suite;

import static dev.quorate.cli.terminal.CommandFailure.require;

import dev.quorate.benchmarks.cluster.OwnNodesCommand;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.suite.SuiteCase.Subject;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * All figures that the project publishes, as ratios to an echo measured between them. Starts what it needs: an echo
 * server, a cluster of one node and one of three, all in processes of their own, and stops them again.
 */
@Command(
        name = "suite",
        description = "Measure one node and three nodes, with unary calls and the Java SDK, relative to a plain"
                + " gRPC echo.",
        footer = {
            "",
            "Each round measures the echo, then a group of cases, then the echo again, and so on. Figures"
                    + " are medians of the rounds; a ratio is the median of the ratios to the echo of the same"
                    + " round and group.",
            "",
            "Examples:",
            "  kvctl bench suite --save figures.json",
            "  kvctl bench suite --quick --only 'one node, unary'",
            "  kvctl bench suite --short --compare docs/figures-short.json"
        })
public final class BenchSuiteCommand extends OwnNodesCommand {
    private static final int WARM_UP_USERS = 64;

    @Option(names = "--rounds", paramLabel = "NUMBER", description = "Number of rounds. Default: ${DEFAULT-VALUE}.")
    private int rounds = 3;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            defaultValue = "5s",
            description = "Duration of each measurement. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Option(
            names = "--warm-up",
            paramLabel = "DURATION",
            defaultValue = "30s",
            description = "Warm-up of each server before its first measurement. Default: ${DEFAULT-VALUE}.")
    private Duration warmUp;

    @Option(
            names = "--value-sizes",
            paramLabel = "BYTES",
            split = ",",
            defaultValue = "100,1024",
            description = "Value sizes to measure, in bytes. Default: ${DEFAULT-VALUE}.")
    private List<Integer> sizes;

    @Option(
            names = "--in-flight",
            paramLabel = "NUMBER",
            split = ",",
            defaultValue = "1,64",
            description = "Numbers of operations in flight to measure. Default: ${DEFAULT-VALUE}.")
    private List<Integer> inFlight;

    @Option(
            names = "--only",
            paramLabel = "REGEX",
            description = "Measure only cases whose name matches, for example 'three nodes' or 'unary, 50/50'.")
    private @Nullable String only;

    @Option(names = "--quick", description = "Rough figures in a short time: 1 round of 2s, 5s of warm-up, 100 bytes.")
    private boolean quick;

    @Option(
            names = "--short",
            description = "In two minutes, for a comparison before and after a change: 2 rounds of 1s, 8s of warm-up,"
                    + " 100 bytes, 64 in flight.")
    private boolean brief;

    @Option(
            names = "--compare",
            paramLabel = "FILE",
            description = "Print the ratios beside those of a result that --save wrote, best with the same options.")
    private @Nullable Path compare;

    @Option(
            names = "--hdr",
            paramLabel = "FOLDER",
            description = "Write the service times of each case to this folder, as HdrHistogram files (.hgrm).")
    private @Nullable Path hdr;

    @Override
    protected ExitCode run() throws Exception {
        require(!quick || !brief, "give either --quick or --short");
        if (brief) {
            rounds = 2;
            duration = Duration.ofSeconds(1);
            warmUp = Duration.ofSeconds(8);
            sizes = List.of(100);
            inFlight = List.of(64);
        }
        if (quick) {
            rounds = 1;
            duration = Duration.ofSeconds(2);
            warmUp = Duration.ofSeconds(5);
            sizes = List.of(100);
        }
        require(rounds >= 1, "--rounds must be at least 1");
        Pattern wanted = pattern();
        // Read before the measurement: a typo in the name should not cost minutes.
        SuiteComparison before = compare == null ? null : SuiteComparison.read(path(compare));
        Path root = directory("bench");
        SuiteResult result = new SuiteResult(rounds);
        try (EchoProcess echo = EchoProcess.start();
                RunningCluster single = start(root.resolve("one"), 1);
                RunningCluster triple = start(root.resolve("three"), 3)) {
            result.startToReady(single.startToReady());
            result.memory(SuiteTable.IDLE, triple.processes().memory());
            for (int size : sizes) {
                try (SuiteTargets targets = new SuiteTargets(
                                single,
                                triple,
                                LoadOptions.value(size),
                                options().timeout())
                        .with(echo)) {
                    measure(targets, size, wanted, result);
                }
                result.memory(SuiteTable.loadedWith(size), triple.processes().memory());
            }
        }
        report(result.json(), result.markdown() + (before == null ? "" : before.markdown(result.summaries())));
        if (hdr != null) {
            result.writeHistograms(path(hdr));
        }
        return ExitCode.OK;
    }

    private @Nullable Pattern pattern() {
        try {
            return only == null ? null : Pattern.compile(only);
        } catch (PatternSyntaxException e) {
            throw new CommandFailure(ExitCode.USAGE, "--only: " + e.getMessage(), null, e);
        }
    }

    private void measure(SuiteTargets targets, int size, @Nullable Pattern wanted, SuiteResult result)
            throws InterruptedException {
        List<List<SuiteCase>> groups = SuiteCase.groups(size, inFlight, wanted);
        if (groups.isEmpty()) {
            return;
        }
        say("value size " + size + ": writing " + SuiteTargets.KEYS + " keys to each cluster");
        targets.fill();
        for (Subject subject : Subject.values()) {
            boolean used = subject == Subject.ECHO
                    || groups.stream().flatMap(List::stream).anyMatch(each -> each.subject() == subject);
            if (used) {
                say("warming up " + subject.text());
                targets.measure(new SuiteCase(subject, Mix.half(), size, WARM_UP_USERS), warmUp);
            }
        }
        for (int round = 1; round <= rounds; round++) {
            for (List<SuiteCase> group : groups) {
                SuiteCase first = group.get(0);
                SuiteCase echo = new SuiteCase(Subject.ECHO, Mix.onlyGets(), size, first.inFlight());
                Measurement ceiling = targets.measure(echo, duration);
                result.add(echo, ceiling, ceiling);
                say(progress(round, echo, ceiling));
                for (SuiteCase each : group) {
                    Measurement measurement = targets.measure(each, duration);
                    result.add(each, measurement, ceiling);
                    say(progress(round, each, measurement));
                }
            }
        }
    }

    private String progress(int round, SuiteCase what, Measurement measurement) {
        return "round " + round + "/" + rounds + ": " + what.name() + ": " + Math.round(measurement.throughput())
                + " operations/s" + measurement.failureNote();
    }
}
