package dev.quorate.benchmarks.suite;

import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.ClusterShape;
import dev.quorate.benchmarks.cluster.OwnNodesCommand;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.ColdStartTrial;
import dev.quorate.benchmarks.load.KeyDistribution;
import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.benchmarks.load.Margin;
import dev.quorate.benchmarks.load.Mix;
import dev.quorate.benchmarks.load.PipelineTarget;
import dev.quorate.benchmarks.load.WriteCall;
import dev.quorate.benchmarks.suite.SuiteCase.Subject;
import dev.quorate.benchmarks.suite.VersusResult.Row;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.TypeName;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The cases of the suite, or chosen ones, on the nodes of two builds. They take short turns, because the speed of a shared machine changes by more
 * within a minute than most commits change it.
 */
@Command(
        name = "versus",
        description = "Compare the nodes of this build with those of another one, in the cases of the suite.",
        footer = {
            "",
            "Both get their load from the clients of this build: 100 B, 64 in flight. The margin is two standard errors"
                    + " of the rounds. Two processes of one build differ by a few percent too, so use several --starts.",
            "",
            "At the maximum, it also counts the bytes that three nodes allocate for an operation of the SDK, in one more turn of 2 s for each case."
                    + " It reads them with the JDK's jcmd.",
            "",
            "With --rate, --reads, --in-flight, --type, --keys or --key-count, only three nodes and the SDK are measured, in turns of a second.",
            "",
            "With --rate, the warm-up runs at the maximum. It then goes on at the rate until the compilers use less than 3 %% of the nodes' processor"
                    + " time, for at most as many rounds again. Latency counts from the time at which an operation was due. The idle nodes"
                    + " go on with their background work during the other build's turn, and the report says how much that was.",
            "",
            ColdStartTrial.METHOD,
            "",
            "Both have the same TLS and event loops, and each has its latest level.",
            "",
            "Examples:",
            "  kvctl bench versus ../quorate-before --starts 3",
            "  kvctl bench versus ../quorate-before --reads 50,95,100 --in-flight 64,1024",
            "  kvctl bench versus ../quorate-before --rate 1000 --margin 5%%",
            "  kvctl bench versus ../quorate-before --cold-start 2m --rate 1200 --starts 3"
        })
public final class BenchVersusCommand extends OwnNodesCommand {
    private static final int SET_ITEMS = 100;
    private static final int VALUE_SIZE = 100;
    private static final int IN_FLIGHT = 64;
    private static final Duration SUITE_TURN = Duration.ofMillis(240);

    /** The system counts processor time in steps of 10 ms, and a partial load uses few of them. */
    private static final Duration CHOSEN_TURN = Duration.ofSeconds(1);

    @Parameters(paramLabel = "FOLDER", description = "The folder with the launcher kvnode of the other build.")
    private Path other;

    @Option(
            names = "--rounds",
            paramLabel = "NUMBER",
            description =
                    "Rounds after each start: of 7 s, or of 2.5 s for each chosen case. Default: ${DEFAULT-VALUE}.")
    private int rounds = 16;

    @Option(
            names = "--warm-up",
            paramLabel = "NUMBER",
            description = "Rounds of 7 s before them. Default: ${DEFAULT-VALUE}.")
    private int warmUpRounds = 12;

    @Option(
            names = "--starts",
            paramLabel = "NUMBER",
            description = "How often to begin with new nodes. Default: ${DEFAULT-VALUE}.")
    private int starts = 1;

    @Mixin
    private Margin margin = new Margin();

    @Option(
            names = "--rate",
            paramLabel = "PER_SECOND",
            split = ",",
            description = "Compare processor time and latency at these fixed rates. Default: the maximum.")
    private @Nullable Set<Double> rates;

    @Option(
            names = "--reads",
            paramLabel = "PERCENT",
            split = ",",
            defaultValue = "50",
            description = "Gets among 100 operations; the rest are puts. Default: ${DEFAULT-VALUE}.")
    private Set<Integer> reads;

    @Option(
            names = "--in-flight",
            paramLabel = "NUMBER",
            split = ",",
            defaultValue = "" + IN_FLIGHT,
            description = "Operations in flight at the maximum. Default: ${DEFAULT-VALUE}.")
    private Set<Integer> inFlight;

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            description = "Type of the bucket. Counters get increments, and sets get adds of " + SET_ITEMS
                    + " short items in turn. Default: ${DEFAULT-VALUE}.")
    private TypeName type = TypeName.siblings;

    @Option(
            names = "--keys",
            paramLabel = "KIND",
            description = "Distribution of the keys: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
    private KeyDistribution distribution = KeyDistribution.uniform;

    @Option(names = "--key-count", paramLabel = "NUMBER", description = "Number of keys. Default: ${DEFAULT-VALUE}.")
    private long keyCount = SuiteTargets.KEYS;

    @Option(
            names = "--cold-start",
            paramLabel = "DURATION",
            description = "Measure fresh nodes for this time at --rate, and compare how soon they are warm.")
    private @Nullable Duration coldStart;

    @Override
    protected ExitCode run() throws Exception {
        checkOptions();
        if (coldStart != null) {
            return compareColdStarts(coldStart);
        }
        Path theirs = launcherIn(other);
        ClusterShape shape = shape();
        VersusResult result = new VersusResult(cases());
        for (int start = 1; start <= starts; start++) {
            String prefix = "start " + start + "/" + starts + ", ";
            result.add(
                    casesChosen()
                            ? measureChosen(theirs, shape, result, prefix)
                            : measureSuite(theirs, shape, result, prefix));
        }
        JsonObject json = document();
        result.addTo(json);
        margin.addTo(json, result.widestMargin());
        return report(json, result.text() + margin.text(result.widestMargin()));
    }

    private void checkOptions() {
        require(
                rounds >= 1 && starts >= 1 && warmUpRounds >= 0,
                "--rounds and --starts must be at least 1, --warm-up at least 0");
        margin.check(rounds);
        require(
                !reads.isEmpty() && !inFlight.isEmpty() && (rates == null || !rates.isEmpty()),
                "--reads, --in-flight and --rate each need a value");
        reads.forEach(percent -> require(percent >= 0 && percent <= 100, "--reads must be 0 to 100, not " + percent));
        inFlight.forEach(LoadOptions::checkInFlight);
        LoadOptions.checkKeys("--key-count", keyCount);
        if (rates != null) {
            rates.forEach(LoadOptions::checkComparedRate);
        }
        refuseBeside("--rate", "--in-flight");
        refuseBeside("--cold-start", "--rounds", "--warm-up", "--margin", "--reads", "--type", "--keys", "--key-count");
    }

    private ExitCode compareColdStarts(Duration duration) throws IOException, InterruptedException {
        Set<Double> given = rates == null ? Set.of() : rates;
        require(given.size() == 1, "--cold-start needs one --rate, in operations a second");
        ColdStartTrial trial = new ColdStartTrial(duration, given.iterator().next(), starts, this::say);
        Path theirLauncher = launcherIn(other);
        Path root = directory("versus");
        ClusterShape shape = shape();
        ColdStartTrial.Side ours = freshNodes("This build", root.resolve("three"), shape, launcher());
        trial.warmUpClient(ours);
        return report(
                trial.run(List.of(ours, freshNodes("The other", root.resolve("other-three"), shape, theirLauncher))));
    }

    private boolean casesChosen() {
        return Stream.of("--rate", "--reads", "--in-flight", "--type", "--keys", "--key-count")
                .anyMatch(this::hasOption);
    }

    private List<Row> cases() {
        List<Row> rows = new ArrayList<>();
        if (!casesChosen()) {
            SuiteCase.groups(VALUE_SIZE, List.of(IN_FLIGHT), null)
                    .forEach(group -> group.forEach(each -> rows.add(new Row(each, 0))));
            return rows;
        }
        for (int percent : reads) {
            for (int users : inFlight) {
                SuiteCase what =
                        new SuiteCase(Subject.THREE_PIPELINE, new Mix(percent, 100 - percent, 0), VALUE_SIZE, users);
                (rates == null ? Set.of(0.0) : rates).forEach(rate -> rows.add(new Row(what, rate)));
            }
        }
        return rows;
    }

    private VersusResult measureSuite(Path theirLauncher, ClusterShape shape, VersusResult cases, String prefix)
            throws IOException, InterruptedException {
        Path root = directory("versus");
        byte[] value = LoadOptions.value(VALUE_SIZE);
        try (RunningCluster ourOne = start(root.resolve("one"), 1, shape);
                RunningCluster theirOne = start(root.resolve("other-one"), 1, shape, theirLauncher);
                RunningCluster ourThree = start(root.resolve("three"), 3, shape);
                RunningCluster theirThree = start(root.resolve("other-three"), 3, shape, theirLauncher);
                SuiteTargets ours =
                        new SuiteTargets(ourOne, ourThree, value, options().timeout());
                SuiteTargets theirs =
                        new SuiteTargets(theirOne, theirThree, value, options().timeout())) {
            return compare(new VersusTurns(ours, theirs, SUITE_TURN, line -> say(prefix + line)), cases);
        }
    }

    private VersusResult measureChosen(Path theirLauncher, ClusterShape shape, VersusResult cases, String prefix)
            throws IOException, InterruptedException {
        Path root = directory("versus");
        try (RunningCluster ourThree = start(root.resolve("three"), 3, shape);
                RunningCluster theirThree = start(root.resolve("other-three"), 3, shape, theirLauncher);
                SuiteTargets ours = chosenTargets(ourThree);
                SuiteTargets theirs = chosenTargets(theirThree)) {
            return compare(new VersusTurns(ours, theirs, CHOSEN_TURN, line -> say(prefix + line)), cases);
        }
    }

    private SuiteTargets chosenTargets(RunningCluster three) throws InterruptedException {
        String bucket = type == TypeName.siblings ? "default" : type.name();
        if (type != TypeName.siblings) {
            three.administer("bucket", "create", bucket, "--type", type.name());
        }
        byte[] value = LoadOptions.value(VALUE_SIZE);
        return new SuiteTargets(value, options().timeout(), keyCount, distribution)
                .with(
                        Subject.THREE_PIPELINE,
                        three.processes(),
                        PipelineTarget.plain(three.access(), options().timeout(), bucket, value, true)
                                .writing(WriteCall.of(type))
                                .addingInTurn(SET_ITEMS));
    }

    private VersusResult compare(VersusTurns turns, VersusResult cases) throws InterruptedException {
        turns.ours().fill();
        turns.theirs().fill();
        turns.warmUp(cases, warmUpRounds);
        return turns.measure(cases, rounds, margin);
    }
}
