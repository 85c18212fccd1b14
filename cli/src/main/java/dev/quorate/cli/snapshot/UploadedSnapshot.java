package dev.quorate.cli.snapshot;

import com.google.gson.JsonObject;
import dev.quorate.cli.cluster.StoreProblems;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.Quantities;
import dev.quorate.cli.terminal.Table;
import dev.quorate.proto.admin.v1.PartInStore;
import dev.quorate.proto.admin.v1.SnapshotInStore;
import dev.quorate.proto.admin.v1.StoreJobResult;
import dev.quorate.proto.files.RestorePlans;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** A snapshot whose marker is written, and what the command says about it. */
record UploadedSnapshot(TakenSnapshot taken, StoreNodes.Outcomes<StoreJobResult> uploads, StoreJobResult completion) {
    private List<PartInStore> whole() {
        return completion.getPartsList().stream()
                .filter(part -> part.getProblem().isEmpty())
                .toList();
    }

    private long sentBytes(PartInStore part) {
        return uploads.results()
                .getOrDefault(part.getNode(), StoreJobResult.getDefaultInstance())
                .getSentBytes();
    }

    Table table() {
        Table table = new Table("NODE", "SIZE", "SENT");
        whole().forEach(part ->
                table.row(part.getNode(), Quantities.bytes(part.getBytes()), Quantities.bytes(sentBytes(part))));
        return table;
    }

    JsonObject json() {
        JsonObject json = StoredSnapshots.json(completion.getSnapshot());
        json.addProperty(
                "sentBytes", whole().stream().mapToLong(this::sentBytes).sum());
        json.add(
                "missing",
                Json.array(taken.missing().entrySet(), node -> Json.problem(node.getKey(), node.getValue())));
        json.add(
                "failed",
                Json.array(
                        uploads.failures().entrySet(),
                        node -> Json.problem(node.getKey(), node.getValue().text())));
        json.add("incompleteBuckets", Json.strings(completion.getIncompleteBucketsList()));
        json.add("pruned", Json.strings(completion.getPrunedList()));
        json.add("keptForArchive", Json.strings(completion.getKeptForArchiveList()));
        json.add("keptForRestore", Json.strings(completion.getKeptForRestoreList()));
        return json;
    }

    void explain(Consumer<String> lines) {
        SnapshotInStore snapshot = completion.getSnapshot();
        taken.missing().forEach((node, cause) -> lines.accept("warning: " + node + " has no part: " + cause));
        taken.verdict()
                .getRecoveringList()
                .forEach(node -> lines.accept(
                        "warning: the part of " + node + " does not count for the slots that it is recovering"));
        if (completion.getIncompleteBucketsCount() > 0) {
            lines.accept("warning: its restore needs --unsafe too: "
                    + RestorePlans.risk(completion.getIncompleteBucketsList()));
        }
        lines.accept("snapshot " + snapshot.getName() + " is in " + snapshot.getLocation() + ", and stays until "
                + (snapshot.hasKeptUntil()
                        ? "at least " + StoredSnapshots.time(snapshot.getKeptUntil())
                        : "you remove it"));
        if (completion.getPrunedCount() > 0) {
            lines.accept("removed the expired snapshots " + String.join(", ", completion.getPrunedList()));
        }
        completion
                .getKeptForRestoreList()
                .forEach(series -> lines.accept("pruning has kept " + series + ", because a restore reads it"));
        completion
                .getKeptForArchiveList()
                .forEach(
                        series -> lines.accept(
                                "warning: pruning has kept " + series
                                        + ", because the store has archived or thawed files of that series or of later ones. Remove the snapshots that you no longer need with 'kvctl snapshot rm --stored'"));
    }

    /** The snapshot can be restored all the same, but a job should not look healthy. */
    void requireNoFailure() {
        Map<String, CommandFailure> failures = new TreeMap<>(uploads.failures());
        if (completion.hasPruningProblem()) {
            failures.put("pruning", StoreProblems.failure(completion.getPruningProblem()));
        }
        if (!failures.isEmpty()) {
            throw StoreNodes.failure(
                    ExitCode.PARTIAL,
                    "snapshot " + completion.getSnapshot().getName() + " is stored, but not all went well",
                    failures);
        }
    }
}
