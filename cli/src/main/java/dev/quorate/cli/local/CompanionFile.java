package dev.quorate.cli.local;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.quorate.cli.terminal.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A command of kvctl that runs beside the nodes of a local cluster: its autoscaler, or one of its gateways. The file stays when the cluster stops,
 * so that {@code dev up} starts the command again.
 *
 * @param options those of the command that may differ from one start to the next
 * @param root the folder that it was started for, which may have been renamed since
 * @param process the one last started, alive or not; null if it belongs to another folder
 */
public record CompanionFile(
        List<String> options, String root, @Nullable ProcessIdentity process) {
    public CompanionFile {
        options = List.copyOf(options);
    }

    /** Empty if the cluster has no autoscaler. */
    public static Optional<CompanionFile> ofAutoscaler(ClusterFolder folder) {
        return read(folder, folder.autoscaler(), "kvctl autoscale run");
    }

    /** Empty if the cluster has no such gateway. */
    public static Optional<CompanionFile> ofGateway(ClusterFolder folder, GatewayKind kind) {
        return read(folder, kind.file(folder), "kvctl " + kind.command());
    }

    private static Optional<CompanionFile> read(ClusterFolder folder, Path file, String command) {
        return StateFile.read(
                file,
                json -> decode(json, folder),
                "stop '" + command + "' if it still runs for that folder, then delete the file");
    }

    private static CompanionFile decode(JsonObject json, ClusterFolder folder) {
        ProcessIdentity process = ClusterFile.process(json);
        return new CompanionFile(
                json.getAsJsonArray("options").asList().stream()
                        .map(JsonElement::getAsString)
                        .toList(),
                json.get("root").getAsString(),
                ClusterFolder.strange(process, folder.root()) ? null : process);
    }

    public void write(ClusterFolder folder, Path file) throws IOException {
        JsonObject json = new JsonObject();
        json.add("options", Json.strings(options));
        json.addProperty("root", root);
        ClusterFile.addProcess(json, process);
        folder.replace(file, json.toString());
    }

    public Optional<ProcessIdentity> running() {
        return Optional.ofNullable(process).filter(ProcessIdentity::alive);
    }
}
