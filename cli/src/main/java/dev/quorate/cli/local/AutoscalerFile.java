package dev.quorate.cli.local;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The autoscaler of a local cluster. The file stays when the cluster stops, so that {@code dev up} starts the autoscaler again.
 *
 * @param options of {@code autoscale run}, besides those that name the machines
 * @param root the folder that it was started for, which may have been renamed since
 * @param process the one last started, alive or not; null if it belongs to another folder
 */
public record AutoscalerFile(
        List<String> options, String root, @Nullable ProcessIdentity process) {
    public AutoscalerFile {
        options = List.copyOf(options);
    }

    /** Empty if the cluster has no autoscaler. */
    public static Optional<AutoscalerFile> read(ClusterFolder folder) {
        if (!Files.exists(folder.autoscaler())) {
            return Optional.empty();
        }
        try {
            JsonObject json = JsonParser.parseString(Files.readString(folder.autoscaler()))
                    .getAsJsonObject();
            ProcessIdentity process = ClusterFile.process(json);
            return Optional.of(new AutoscalerFile(
                    json.getAsJsonArray("options").asList().stream()
                            .map(JsonElement::getAsString)
                            .toList(),
                    json.get("root").getAsString(),
                    ClusterFolder.strange(process, folder.root()) ? null : process));
        } catch (IOException | RuntimeException e) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "cannot read " + folder.autoscaler() + ": " + e.getMessage(),
                    "stop 'kvctl autoscale run' if it still runs for that folder, then delete the file",
                    e);
        }
    }

    public void write(ClusterFolder folder) throws IOException {
        JsonObject json = new JsonObject();
        json.add("options", Json.strings(options));
        json.addProperty("root", root);
        ClusterFile.addProcess(json, process);
        folder.replace(folder.autoscaler(), json.toString());
    }

    public Optional<ProcessIdentity> running() {
        return Optional.ofNullable(process).filter(ProcessIdentity::alive);
    }
}
