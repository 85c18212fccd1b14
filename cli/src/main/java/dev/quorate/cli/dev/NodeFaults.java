package dev.quorate.cli.dev;

import com.google.gson.JsonObject;
import dev.quorate.cli.faults.DiskFault;
import dev.quorate.cli.faults.Pauses;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.local.PausesFile;
import dev.quorate.cli.local.ProcessIdentity;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The slow disk and the repeated pauses of one node of a local cluster. They end with the node's process. */
final class NodeFaults {
    private static final Duration STOP_PATIENCE = Duration.ofSeconds(20);

    private final ClusterFolder folder;
    private final ClusterFile.Node node;

    NodeFaults(ClusterFolder folder, ClusterFile.Node node) {
        this.folder = folder;
        this.node = node;
    }

    /** Before a start of the node. Returns the variables that make it read its control file. */
    Map<String, String> prepare() throws IOException, InterruptedException {
        endPauses();
        DiskFault.end(folder.diskFault(node));
        return Map.of(DiskFault.VARIABLE, folder.diskFault(node).toString());
    }

    Optional<DiskFault> disk() throws IOException {
        return node.alive() ? DiskFault.read(folder.diskFault(node)) : Optional.empty();
    }

    Optional<Pauses> pauses() {
        return PausesFile.running(folder, node).map(PausesFile::pauses);
    }

    /** Each fault in force, as it follows "n2 has". */
    List<String> words() throws IOException {
        List<String> words = new ArrayList<>();
        disk().ifPresent(fault -> words.add(fault.toString()));
        pauses().ifPresent(pauses -> words.add(pauses.toString()));
        return words;
    }

    JsonObject toJson() throws IOException {
        JsonObject json = new JsonObject();
        disk().ifPresent(fault -> {
            json.addProperty("diskStalled", fault.stalled());
            json.addProperty("diskDelayMillis", fault.delay().toMillis());
        });
        PausesFile.running(folder, node).ifPresent(file -> {
            json.addProperty("pauseMillis", file.pauses().length().toMillis());
            json.addProperty("pauseEveryMillis", file.pauses().period().toMillis());
            json.addProperty("pauserPid", file.pauser().pid());
        });
        return json;
    }

    /** Replaces an earlier fault of the disk. */
    void disturb(DiskFault fault) throws IOException {
        fault.write(folder.diskFault(node));
    }

    /** Replaces earlier pauses, and returns when the first pause has begun. */
    void repeat(Pauses pauses, ProcessIdentity process) throws IOException, InterruptedException {
        endPauses();
        Path log = folder.pausesLog(node);
        Files.deleteIfExists(log);
        ProcessIdentity pauser = DetachedProcess.launchRecorded(
                PauserProcess.command(process, pauses),
                true,
                folder.nodeFolder(node),
                Map.of(),
                log,
                started -> new PausesFile(pauses, started).write(folder, node));
        DetachedProcess.await(() -> !pauser.alive() || hasBegun(log), DetachedProcess.PATIENCE);
        if (!pauser.alive() || !hasBegun(log)) {
            endPauses();
            throw new CommandFailure(ExitCode.FAILURE, "the pauses of " + node.id() + " did not begin", "see " + log);
        }
    }

    private static boolean hasBegun(Path log) {
        try {
            return Files.readString(log, StandardCharsets.ISO_8859_1).contains(PauserProcess.BEGAN);
        } catch (IOException notYet) {
            return false;
        }
    }

    /** Returns when the node runs again. */
    void endPauses() throws IOException, InterruptedException {
        PausesFile running = PausesFile.running(folder, node).orElse(null);
        if (running != null) {
            DetachedProcess.signal("TERM", running.pauser());
            if (!DetachedProcess.awaitEnd(running.pauser(), STOP_PATIENCE)) {
                DetachedProcess.kill(running.pauser());
            }
        }
        Files.deleteIfExists(folder.pauses(node));
    }

    void end() throws IOException, InterruptedException {
        if (DiskFault.read(folder.diskFault(node)).isPresent()) {
            DiskFault.end(folder.diskFault(node));
        }
        endPauses();
    }
}
