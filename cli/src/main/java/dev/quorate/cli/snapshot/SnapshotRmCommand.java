package dev.quorate.cli.snapshot;

import com.google.gson.JsonObject;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.Confirmation;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.proto.admin.v1.ListSnapshotsResponse;
import dev.quorate.proto.admin.v1.RemoveSnapshotRequest;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Deletes the parts with a name on all nodes that answer. */
@Command(
        name = "rm",
        description = "Delete the parts of a snapshot on all nodes. Copies elsewhere stay.",
        footer = {
            "",
            "Exits with 9 if a node does not answer. That node keeps its part until you run the command again.",
            "",
            "Example:",
            "  kvctl snapshot rm friday"
        })
final class SnapshotRmCommand extends KvctlCommand {
    @Parameters(paramLabel = "NAME", description = "The snapshot.")
    private String name;

    @Mixin
    private Confirmation confirmation;

    @Override
    protected ExitCode run() throws InterruptedException {
        SnapshotNames.check(name);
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
}
