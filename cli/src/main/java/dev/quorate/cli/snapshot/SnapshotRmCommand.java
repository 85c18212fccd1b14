package dev.quorate.cli.snapshot;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.Confirmation;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.cli.terminal.SignalAsInterrupt;
import dev.quorate.proto.admin.v1.ListSnapshotsResponse;
import dev.quorate.proto.admin.v1.RemoveSnapshotRequest;
import dev.quorate.proto.admin.v1.SnapshotInStore;
import dev.quorate.proto.admin.v1.StartStoreJobRequest;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Deletes the parts with a name on all nodes that answer. */
@Command(
        name = "rm",
        description = "Delete the parts of a snapshot on all nodes, or a snapshot in their store.",
        footer = {
            "",
            "Exits with 9 if a node does not answer. That node keeps its part until you run the command again.",
            "",
            "With --stored, a name that fits both an incomplete upload and a complete snapshot deletes only the incomplete upload.",
            "",
            "Examples:",
            "  kvctl snapshot rm friday",
            "  kvctl snapshot rm --stored friday"
        })
final class SnapshotRmCommand extends KvctlCommand {
    /** Long enough to take over from a command that was killed. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @Parameters(paramLabel = "NAME", description = "The snapshot.")
    private String name;

    @Option(
            names = "--stored",
            description = "Delete it in the store, and not on the nodes. Runs that other snapshots may share stay.")
    private boolean stored;

    @Mixin
    private Confirmation confirmation;

    @Override
    protected ExitCode run() throws InterruptedException {
        SnapshotNames.check(name);
        if (stored) {
            removeStored();
            return ExitCode.OK;
        }
        SortedMap<String, String> problems = SnapshotNames.byNode();
        List<String> removed = List.of();
        try (SnapshotNodes nodes =
                new SnapshotNodes(options(), AdminConnection.once(options(), ClusterChanges::cluster), this::say)) {
            SnapshotNodes.Answers<ListSnapshotsResponse> listed = nodes.list(nodes.all());
            problems.putAll(listed.problems());
            Set<String> holders = SnapshotNodes.named(name, listed).keySet();
            if (!holders.isEmpty()) {
                confirmation.ask(terminal(), "Snapshot " + name + " is deleted on " + String.join(", ", holders) + ".");
                RemoveSnapshotRequest remove =
                        RemoveSnapshotRequest.newBuilder().setName(name).build();
                SnapshotNodes.Answers<?> answers =
                        nodes.ask(holders, "delete the files", stub -> stub.removeSnapshot(remove));
                problems.putAll(answers.problems());
                removed = List.copyOf(answers.given().keySet());
            } else if (problems.isEmpty()) {
                throw new CommandFailure(
                        ExitCode.NOT_FOUND, "no node has a snapshot " + name, "list them: kvctl snapshot ls");
            }
        }
        if (options().json()) {
            JsonObject json = new JsonObject();
            json.addProperty("name", name);
            json.add("removed", Json.strings(removed));
            json.add("failed", Json.array(problems.entrySet(), node -> Json.problem(node.getKey(), node.getValue())));
            printJson(json);
        } else if (!removed.isEmpty()) {
            printLine("removed snapshot " + name + " from " + String.join(", ", removed));
        }
        if (!problems.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.PARTIAL,
                    "these nodes may still have a part of " + name + ":" + SnapshotNames.lines(problems),
                    "run the command again when they answer");
        }
        return ExitCode.OK;
    }

    private void removeStored() throws InterruptedException {
        confirmation.ask(terminal(), "Snapshot " + name + " of this cluster is deleted in the store.");
        try (SignalAsInterrupt ignored = new SignalAsInterrupt();
                StoreNodes nodes = StoreNodes.of(options(), this::say)) {
            nodes.reserve(PATIENCE);
            // After an incomplete upload has gone, the same job would delete the complete snapshot of that name.
            SnapshotInStore removed = nodes.atMostOnce(
                            name,
                            StartStoreJobRequest.newBuilder().setRemove(name),
                            "snapshot " + name + " was not removed",
                            "the removal of " + name
                                    + " was not confirmed, so see 'kvctl snapshot ls --stored' before you repeat it")
                    .getSnapshot();
            if (options().json()) {
                printJson(StoredSnapshots.json(removed));
            } else {
                boolean incomplete = removed.getState() == SnapshotInStore.State.STATE_INCOMPLETE;
                printLine("removed " + (incomplete ? "the incomplete upload " : "snapshot ") + removed.getName()
                        + " from " + removed.getLocation());
            }
        }
    }
}
