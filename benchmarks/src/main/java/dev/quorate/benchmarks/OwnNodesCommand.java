package dev.quorate.benchmarks;

import com.google.gson.JsonObject;
import dev.quorate.cli.dev.LocalCluster;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.KvctlCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Set-up and report of all measurements that start nodes of their own. */
abstract class OwnNodesCommand extends KvctlCommand {
    @Option(names = "--heap", paramLabel = "SIZE", description = "Java heap of each node. Default: ${DEFAULT-VALUE}.")
    private String heap = "512m";

    @Option(
            names = "--dir",
            paramLabel = "FOLDER",
            description = "Folder for the data of the nodes, removed afterwards. Default: a new one in .quorate of the"
                    + " current folder.")
    private @Nullable Path directory;

    @Option(names = "--save", paramLabel = "FILE", description = "Write all results to this file, as JSON.")
    private @Nullable Path file;

    /** @param usual the name of the folder, if none was given */
    final Path directory(String usual) {
        return path(directory == null ? Path.of(".quorate", usual) : directory);
    }

    final Path path(Path given) {
        return terminal().workingDirectory().resolve(given);
    }

    final RunningCluster start(int nodes) throws IOException, InterruptedException {
        return start(directory(spec().name()), nodes);
    }

    final RunningCluster start(Path folder, int nodes) throws IOException, InterruptedException {
        return start(folder, nodes, launcher());
    }

    final RunningCluster start(Path folder, int nodes, Path launcher) throws IOException, InterruptedException {
        LocalCluster.Shape shape = new LocalCluster.Shape(nodes, heap, false);
        return RunningCluster.start(new ClusterFolder(folder), shape, overrides(), launcher, this::say);
    }

    /** Settings of all nodes, as variables of their environment. */
    Map<String, String> overrides() {
        return Map.of();
    }

    final String heap() {
        return heap;
    }

    final Path launcher() {
        String home = terminal().environment().get(LocalCluster.HOME_VARIABLE);
        if (home == null) {
            throw new CommandFailure(
                    ExitCode.FAILURE, "cannot find the launcher kvnode", "start kvctl with its launcher script");
        }
        return Path.of(home, "kvnode");
    }

    /** The SDK, for the default bucket. */
    final Target pipeline(RunningCluster cluster, int valueSize, boolean missingIsFailure) {
        byte[] value = LoadOptions.value(valueSize);
        return PipelineTarget.plain(cluster.addresses(), options().timeout(), value, missingIsFailure);
    }

    final void fill(Target target, long keys) throws InterruptedException {
        say("writing " + keys + " keys");
        Loads.fill(target, keys);
    }

    /** The beginning of a result. */
    static JsonObject document() {
        JsonObject json = new JsonObject();
        json.addProperty("format", 1);
        return json;
    }

    /** Adds the surroundings to a result, and writes it to the file of {@code --save}, if there is one. */
    final void save(JsonObject json) throws IOException, InterruptedException {
        json.add("surroundings", Surroundings.json(terminal()));
        if (file != null) {
            Files.writeString(path(file), json + "\n");
        }
    }

    /** Saves the result, and prints it in the chosen format. */
    final ExitCode report(JsonObject json, String text) throws IOException, InterruptedException {
        save(json);
        print(options().json() ? json + "\n" : text);
        return ExitCode.OK;
    }
}
