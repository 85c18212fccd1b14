package dev.quorate.cli.local;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorate.cli.faults.Pauses;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The repeated pauses of a node of a local cluster.
 *
 * @param pauser the process that sends the signals
 */
public record PausesFile(Pauses pauses, ProcessIdentity pauser) {
    /** Empty unless that process runs. A copy of a cluster's folder has the original's file, but no process of the node. */
    public static Optional<PausesFile> running(ClusterFolder folder, ClusterFile.Node node) {
        Path file = folder.pauses(node);
        try {
            JsonObject json = JsonParser.parseString(Files.readString(file)).getAsJsonObject();
            Pauses pauses = new Pauses(
                    Duration.ofMillis(json.get("lengthMillis").getAsLong()),
                    Duration.ofMillis(json.get("periodMillis").getAsLong()));
            return Optional.ofNullable(ClusterFile.process(json))
                    .filter(pauser -> node.process() != null && pauser.alive())
                    .map(pauser -> new PausesFile(pauses, pauser));
        } catch (NoSuchFileException none) {
            return Optional.empty();
        } catch (IOException | RuntimeException e) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "cannot read " + file + ": " + e.getMessage(),
                    "delete that file; pauses that go on end with the node",
                    e);
        }
    }

    public void write(ClusterFolder folder, ClusterFile.Node node) throws IOException {
        JsonObject json = new JsonObject();
        json.addProperty("lengthMillis", pauses.length().toMillis());
        json.addProperty("periodMillis", pauses.period().toMillis());
        ClusterFile.addProcess(json, pauser);
        folder.replace(folder.pauses(node), json.toString());
    }
}
