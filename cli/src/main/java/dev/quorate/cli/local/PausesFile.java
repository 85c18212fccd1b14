package dev.quorate.cli.local;

import com.google.gson.JsonObject;
import dev.quorate.cli.faults.Pauses;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * The repeated pauses of a node of a local cluster.
 *
 * @param pauser the process that sends the signals
 */
public record PausesFile(Pauses pauses, ProcessIdentity pauser) {
    /** Empty unless that process runs. A copy of a cluster's folder has the original's file, but no process of the node. */
    public static Optional<PausesFile> running(ClusterFolder folder, ClusterFile.Node node) {
        return StateFile.read(
                        folder.pauses(node),
                        PausesFile::decode,
                        "delete that file; pauses that go on end with the node")
                .filter(file -> node.process() != null && file.pauser().alive());
    }

    private static PausesFile decode(JsonObject json) {
        Pauses pauses = new Pauses(
                Duration.ofMillis(json.get("lengthMillis").getAsLong()),
                Duration.ofMillis(json.get("periodMillis").getAsLong()));
        return new PausesFile(pauses, Objects.requireNonNull(ClusterFile.process(json)));
    }

    public void write(ClusterFolder folder, ClusterFile.Node node) throws IOException {
        JsonObject json = new JsonObject();
        json.addProperty("lengthMillis", pauses.length().toMillis());
        json.addProperty("periodMillis", pauses.period().toMillis());
        ClusterFile.addProcess(json, pauser);
        folder.replace(folder.pauses(node), json.toString());
    }
}
