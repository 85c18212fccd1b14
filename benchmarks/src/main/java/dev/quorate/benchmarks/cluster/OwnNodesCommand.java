package dev.quorate.benchmarks.cluster;

import com.google.gson.JsonObject;
import dev.quorate.benchmarks.load.ColdStartResult;
import dev.quorate.benchmarks.load.ColdStartTrial;
import dev.quorate.benchmarks.load.KeyGroups;
import dev.quorate.benchmarks.load.LoadOptions;
import dev.quorate.benchmarks.load.Loads;
import dev.quorate.benchmarks.load.PipelineTarget;
import dev.quorate.benchmarks.load.Target;
import dev.quorate.benchmarks.report.ResultFiles;
import dev.quorate.cli.dev.LocalCluster;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.core.ring.Feature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The base of all commands that start nodes of their own. It has their common options, starts the clusters, and saves and prints the result. */
public abstract class OwnNodesCommand extends KvctlCommand {
    protected static final int MOST_LOOPS = 15;

    private static final int USUAL_LOOPS = 2;

    @Option(names = "--heap", paramLabel = "SIZE", description = "Java heap of each node. Default: ${DEFAULT-VALUE}.")
    private String heap;

    @Option(
            names = "--dir",
            paramLabel = "FOLDER",
            description = "Folder for the data of the nodes, removed afterwards. Default: a new one in .quorate of the"
                    + " current folder.")
    private @Nullable Path directory;

    @Option(names = "--save", paramLabel = "FILE", description = "Write all results to this file, as JSON.")
    private @Nullable Path file;

    @Option(names = "--plaintext", description = "Run the nodes without TLS and users.")
    private boolean plaintext;

    @Option(
            names = "--node-loops",
            paramLabel = "NUMBER",
            description = "Event loops of each node. Default: QUORATE_LOOPS if it is a number, else 2.")
    private @Nullable Integer nodeLoops;

    private final Set<ClusterShape> measured = new LinkedHashSet<>();

    protected OwnNodesCommand() {
        this("512m");
    }

    /** @param usualHeap the default of {@code --heap} */
    protected OwnNodesCommand(String usualHeap) {
        heap = usualHeap;
    }

    /** The cluster that users run, unless options ask for another. */
    protected final ClusterShape shape() {
        String variable = terminal().environment().getOrDefault(RunningCluster.LOOPS_VARIABLE, "");
        int usual = variable.matches("[0-9]{1,9}") ? Integer.parseInt(variable) : USUAL_LOOPS;
        int loops = nodeLoops == null ? usual : nodeLoops;
        CommandFailure.require(
                loops >= 1 && loops <= MOST_LOOPS, "--node-loops must be 1 to " + MOST_LOOPS + ", not " + loops);
        return new ClusterShape(Feature.LATEST_LEVEL, !plaintext, loops);
    }

    /** @param usual the name of the folder, if none was given */
    protected final Path directory(String usual) {
        return path(directory == null ? Path.of(".quorate", usual) : directory);
    }

    /** The folder of one of several clusters: that of this command, with a suffix to its name. */
    protected final Path folder(String suffix) {
        Path folder = directory(spec().name());
        return folder.resolveSibling(folder.getFileName() + suffix);
    }

    protected final Path path(Path given) {
        return terminal().workingDirectory().resolve(given);
    }

    protected final RunningCluster start(int nodes) throws IOException, InterruptedException {
        return start(directory(spec().name()), nodes);
    }

    protected final RunningCluster start(Path folder, int nodes) throws IOException, InterruptedException {
        return start(folder, nodes, shape());
    }

    protected final RunningCluster start(Path folder, int nodes, ClusterShape shape)
            throws IOException, InterruptedException {
        return start(folder, nodes, shape, launcher());
    }

    protected final RunningCluster start(Path folder, int nodes, ClusterShape shape, Path launcher)
            throws IOException, InterruptedException {
        RunningCluster cluster = prepare(folder, nodes, shape, launcher);
        startEmpty(cluster);
        return cluster;
    }

    /** With the proxy between the nodes, for a command whose other clusters have none. */
    protected final RunningCluster startProxied(Path folder, int nodes, Path launcher)
            throws IOException, InterruptedException {
        RunningCluster cluster = prepare(folder, new LocalCluster.Shape(nodes, heap, true), shape(), launcher);
        startEmpty(cluster);
        return cluster;
    }

    /** For a measurement that changes the files of the nodes before {@link #startEmpty}. */
    protected final RunningCluster prepare(int nodes) throws IOException {
        return prepare(directory(spec().name()), nodes, shape(), launcher());
    }

    final RunningCluster prepare(Path folder, int nodes, ClusterShape shape, Path launcher) throws IOException {
        return prepare(folder, new LocalCluster.Shape(nodes, heap, breaksNodes()), shape, launcher);
    }

    private RunningCluster prepare(Path folder, LocalCluster.Shape size, ClusterShape shape, Path launcher)
            throws IOException {
        return RunningCluster.prepare(new ClusterFolder(folder), size, shape, overrides(), launcher, this::say);
    }

    /** Makes a second cluster from the parts of a snapshot of the original, and starts no node. */
    protected final RunningCluster restore(RunningCluster original, List<Path> parts)
            throws IOException, InterruptedException {
        return original.restore(parts, shape(), overrides(), launcher(), this::say);
    }

    /** Starts the nodes without data, and notes their shape for the report. */
    protected final void startEmpty(RunningCluster cluster) throws IOException, InterruptedException {
        cluster.startEmpty();
        measured.add(cluster.shape());
    }

    /** The end of a report in text. Empty if no nodes were started. */
    protected final String shapesText() {
        return measured.isEmpty()
                ? ""
                : measured.stream().map(ClusterShape::text).collect(Collectors.joining("; ", "\nNodes: ", ".\n"));
    }

    /** Settings of all nodes, as variables of their environment. */
    protected Map<String, String> overrides() {
        return Map.of();
    }

    /** Whether the nodes need the proxy and the disks on which the faults of {@code kvctl dev} act. */
    protected boolean breaksNodes() {
        return false;
    }

    protected final String heap() {
        return heap;
    }

    protected final Path launcher() {
        String home = terminal().environment().get(LocalCluster.HOME_VARIABLE);
        if (home == null) {
            throw new CommandFailure(
                    ExitCode.FAILURE, "cannot find the launcher kvnode", "start kvctl with its launcher script");
        }
        return Path.of(home, "kvnode");
    }

    /** The launcher of another build. */
    protected final Path launcherIn(Path folder) {
        Path theirs = path(folder).resolve("kvnode");
        if (!Files.isExecutable(theirs)) {
            throw CommandFailure.usage(
                    "there is no launcher " + theirs, "name a checkout, or the bin folder of an installation");
        }
        return theirs;
    }

    /** The SDK, for the default bucket. */
    protected final Target pipeline(RunningCluster cluster, int valueSize, boolean missingIsFailure) {
        byte[] value = LoadOptions.value(valueSize);
        return PipelineTarget.plain(cluster.access(), options().timeout(), value, missingIsFailure);
    }

    /** Three fresh nodes of this launcher, with the SDK as their client. */
    protected final ColdStartTrial.Side freshNodes(String name, Path folder, ClusterShape shape, Path launcher) {
        return new ColdStartTrial.Side(name, visit -> {
            try (RunningCluster cluster = start(folder, 3, shape, launcher);
                    Target sdk = pipeline(cluster, ColdStartTrial.VALUE_SIZE, false)) {
                visit.accept(sdk, cluster.processes());
            }
        });
    }

    protected final ExitCode report(ColdStartResult result) throws IOException, InterruptedException {
        JsonObject json = document();
        result.addTo(json);
        return report(json, result.text());
    }

    protected final boolean hasOption(String name) {
        return spec().commandLine().getParseResult().hasMatchedOption(name);
    }

    /** Refuses options that would have no effect beside the first one. */
    protected final void refuseBeside(String option, String... others) {
        for (String each : others) {
            CommandFailure.require(!hasOption(option) || !hasOption(each), each + " cannot be combined with " + option);
        }
    }

    /** Checks an option that asks for groups, before any node starts. */
    protected final void requireGroups(String option, long least, long given) {
        CommandFailure.require(
                given >= least && given <= KeyGroups.MOST, option + " must be " + least + " to " + KeyGroups.MOST);
    }

    protected final void fill(Target target, long keys) throws InterruptedException {
        say("writing " + keys + " keys");
        Loads.fill(target, keys);
    }

    /** The beginning of a result. */
    public static JsonObject document() {
        JsonObject json = new JsonObject();
        json.addProperty("format", 1);
        return json;
    }

    /** Adds the shapes of the clusters and the surroundings to a result, and writes it to the file of {@code --save}, if there is one. */
    protected final void save(JsonObject json) throws IOException, InterruptedException {
        json.add("shapes", Json.array(measured, ClusterShape::json));
        json.add("surroundings", Surroundings.json(terminal()));
        if (file != null) {
            ResultFiles.write(path(file), json + "\n");
        }
    }

    /** Saves the result, and prints it in the chosen format. */
    protected final ExitCode report(JsonObject json, String text) throws IOException, InterruptedException {
        save(json);
        print(options().json() ? json + "\n" : text + shapesText());
        return ExitCode.OK;
    }
}
