package dev.quorate.benchmarks.suite;

import static dev.quorate.benchmarks.report.Text.format;
import static dev.quorate.cli.terminal.CommandFailure.require;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.cluster.ClusterShape;
import dev.quorate.benchmarks.cluster.OwnNodesCommand;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.benchmarks.load.Measurement;
import dev.quorate.benchmarks.load.Ratio;
import dev.quorate.benchmarks.load.Turns;
import dev.quorate.benchmarks.report.Spread;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The cases of the suite on the nodes of two builds. They take turns several times a second, because the speed of a shared machine changes by more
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
            "Both have the same TLS and event loops, and each has its latest level. If the other build knows no users, both stay at level 1, in plaintext.",
            "",
            "Example:",
            "  kvctl bench versus ../quorate-before --starts 3"
        })
public final class BenchVersusCommand extends OwnNodesCommand {
    private static final int VALUE_SIZE = 100;
    private static final int IN_FLIGHT = 64;
    private static final Duration SETTLE = Duration.ofMillis(60);
    private static final Duration TURN = Duration.ofMillis(240);

    @Parameters(paramLabel = "FOLDER", description = "The folder with the launcher kvnode of the other build.")
    private Path other;

    @Option(
            names = "--rounds",
            paramLabel = "NUMBER",
            description = "Rounds of 7 s after each start. Default: ${DEFAULT-VALUE}.")
    private int rounds = 16;

    @Option(names = "--warm-up", paramLabel = "NUMBER", description = "Rounds before them. Default: ${DEFAULT-VALUE}.")
    private int warmUpRounds = 12;

    @Option(
            names = "--starts",
            paramLabel = "NUMBER",
            description = "How often to begin with new nodes. Default: ${DEFAULT-VALUE}.")
    private int starts = 1;

    /** One case on the nodes of one build, with its rounds since they started. */
    private record Side(SuiteCase what, SuiteTargets build, List<Measurement> rounds) {
        Side(SuiteCase what, SuiteTargets build) {
            this(what, build, new ArrayList<>());
        }
    }

    private record Pair(Side ours, Side theirs) {}

    private record Turn(Measurement ours, Measurement theirs) {
        double ratio(ToDoubleFunction<Measurement> figure) {
            // A turn may fall into a pause, and count nothing.
            return Math.max(1, figure.applyAsDouble(ours)) / Math.max(1, figure.applyAsDouble(theirs));
        }
    }

    private final Map<SuiteCase, List<Turn>> turns = new LinkedHashMap<>();

    @Override
    protected ExitCode run() throws Exception {
        require(
                rounds >= 1 && starts >= 1 && warmUpRounds >= 0,
                "--rounds and --starts must be at least 1, --warm-up at least 0");
        Path theirs = launcherIn(other);
        SuiteCase.groups(VALUE_SIZE, List.of(IN_FLIGHT), null)
                .forEach(group -> group.forEach(each -> turns.put(each, new ArrayList<>())));
        ClusterShape shape = shapeSharedWith(theirs, directory("versus").resolve("other-one"));
        for (int start = 1; start <= starts; start++) {
            measureNewNodes(theirs, shape, start);
        }
        return report(json(), text());
    }

    private void measureNewNodes(Path theirLauncher, ClusterShape shape, int start)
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
            ours.fill();
            theirs.fill();
            compare(ours, theirs, "start " + start + "/" + starts + ", ");
        }
    }

    private void compare(SuiteTargets ours, SuiteTargets theirs, String progressPrefix) throws InterruptedException {
        List<Pair> pairs = turns.keySet().stream()
                .map(what -> new Pair(new Side(what, ours), new Side(what, theirs)))
                .toList();
        new Turns(warmUpRounds, rounds, line -> say(progressPrefix + line))
                .takeInGroups(
                        pairs.stream()
                                .map(pair -> List.of(pair.theirs, pair.ours))
                                .toList(),
                        (side, round) -> side.build.measure(side.what, SETTLE, TURN, round),
                        (side, measured) -> side.rounds.add(measured));
        for (Pair pair : pairs) {
            List<Turn> ofCase = Objects.requireNonNull(turns.get(pair.ours.what));
            for (int round = 0; round < rounds; round++) {
                ofCase.add(new Turn(pair.ours.rounds.get(round), pair.theirs.rounds.get(round)));
            }
        }
    }

    private static Ratio ratio(List<Turn> ofCase, ToDoubleFunction<Measurement> figure) {
        return Ratio.of(ofCase.stream().map(turn -> turn.ratio(figure)).toList());
    }

    private Ratio overall(ToDoubleFunction<Measurement> figure) {
        return Ratio.of(IntStream.range(0, starts * rounds)
                .mapToObj(round -> ratio(
                                turns.values().stream()
                                        .map(ofCase -> ofCase.get(round))
                                        .toList(),
                                figure)
                        .mean())
                .toList());
    }

    private long failed() {
        return turns.values().stream()
                .flatMap(List::stream)
                .mapToLong(turn -> turn.ours.failed() + turn.theirs.failed())
                .sum();
    }

    /** Of one side, by case and reason. */
    private String failures(Function<Turn, Measurement> side) {
        SortedMap<String, Long> counts = new TreeMap<>();
        turns.forEach((what, ofCase) -> ofCase.forEach(turn -> side.apply(turn)
                .failures()
                .forEach((reason, count) -> counts.merge(what.name() + " " + reason, count, Long::sum))));
        return counts.isEmpty() ? "none" : counts.toString();
    }

    private String text() {
        StringBuilder text = new StringBuilder(
                format("This build, to the other one; geometric means of %d rounds.\n\n", starts * rounds));
        text.append("|Case|Operations/s|Ratio|Nodes' CPU per operation|\n|---|---|---|---|\n");
        turns.forEach((what, ofCase) -> text.append(format(
                "|%s, %s|%,.0f|%s|%s|\n",
                what.subject().text(),
                what.operation(),
                Spread.median(ofCase, turn -> turn.ours.throughput()),
                ratio(ofCase, Measurement::throughput).text(),
                ratio(ofCase, Measurement::serverCpuMicros).text())));
        return text.append(format(
                        "|all| |%s|%s|\n\nFailed operations: %d; this build %s, the other %s\n",
                        overall(Measurement::throughput).text(),
                        overall(Measurement::serverCpuMicros).text(),
                        failed(),
                        failures(Turn::ours),
                        failures(Turn::theirs)))
                .toString();
    }

    private JsonObject json() {
        JsonObject json = document();
        json.addProperty("ratio", overall(Measurement::throughput).mean());
        json.addProperty("error", overall(Measurement::throughput).error());
        json.addProperty("failed", failed());
        json.add("cases", Json.array(turns.entrySet(), each -> {
            JsonObject ofCase = new JsonObject();
            ofCase.addProperty("name", each.getKey().name());
            ofCase.add("ours", Json.array(each.getValue(), turn -> turn.ours.json()));
            ofCase.add("theirs", Json.array(each.getValue(), turn -> turn.theirs.json()));
            return ofCase;
        }));
        return json;
    }
}
