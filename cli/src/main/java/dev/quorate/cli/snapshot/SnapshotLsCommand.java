package dev.quorate.cli.snapshot;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.quorate.cli.cluster.ClusterRestore;
import dev.quorate.cli.connect.AdminConnection;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.cli.terminal.Quantities;
import dev.quorate.cli.terminal.Table;
import dev.quorate.proto.admin.v1.ListSnapshotsResponse;
import dev.quorate.proto.admin.v1.SnapshotInStore;
import dev.quorate.proto.admin.v1.StoreListing;
import dev.quorate.proto.admin.v1.StoredSnapshot;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Sets the parts on all nodes against those that their lists name. */
@Command(
        name = "ls",
        description = "List the parts of all snapshots on the nodes, or the snapshots in their store.",
        footer = {
            "",
            "OWN is the space that only this part keeps. STATE is finished, unfinished or damaged; missing if the other parts"
                    + " name this one; none if the snapshot was taken without the node; or unknown if the node does not answer."
                    + " Exits with 9 if a node does not answer.",
            "",
            "With --stored, STATE is complete; unsafe if it was stored with too few parts; damaged if 'snapshot verify' has found that; suspect if it may share a damaged file; archived if it has files in an archive class, which must be thawed before a restore; or incomplete. NODES is how many its restore needs.",
            "",
            "Examples:",
            "  kvctl snapshot ls",
            "  kvctl snapshot ls --stored"
        })
final class SnapshotLsCommand extends KvctlCommand {
    /** @param part null if the node shows none */
    private record Line(
            String name,
            String id,
            String node,
            String state,
            @Nullable StoredSnapshot part) {}

    @Option(
            names = "--stored",
            description =
                    "List the snapshots of all clusters in the store. A node that waits for a cluster answers too.")
    private boolean stored;

    @Override
    protected ExitCode run() throws InterruptedException {
        if (stored) {
            listStored();
            return ExitCode.OK;
        }
        SnapshotNodes.Answers<ListSnapshotsResponse> listed;
        List<String> members;
        try (SnapshotNodes nodes =
                new SnapshotNodes(options(), AdminConnection.once(options(), ClusterChanges::cluster), this::say)) {
            members = nodes.all();
            listed = nodes.list(members);
        }
        List<Line> lines = listed.given().values().stream()
                .flatMap(list -> list.getSnapshotsList().stream())
                .map(StoredSnapshot::getName)
                .distinct()
                .sorted()
                .flatMap(name -> linesOf(name, members, listed).stream())
                .toList();
        if (options().json()) {
            printJson(json(lines, listed));
        } else {
            printTable(lines, listed);
        }
        listed.problems().forEach((node, problem) -> say("warning: the parts of " + node + " are unknown: " + problem));
        return listed.problems().isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
    }

    private void listStored() throws InterruptedException {
        StoreListing listing = new ClusterRestore(
                        Endpoint.of(options()), options().timeout(), this::say)
                .stored()
                .orElse(null);
        if (listing == null) {
            try (StoreNodes nodes = StoreNodes.of(options(), this::say)) {
                listing = nodes.listing();
            }
        }
        if (options().json()) {
            printJson(StoredSnapshots.json(listing));
        } else if (listing.getSnapshotsCount() == 0) {
            say("no snapshots in " + listing.getStore());
        } else {
            print(StoredSnapshots.table(listing));
        }
        listing.getSnapshotsList().stream()
                .filter(snapshot -> snapshot.getState() == SnapshotInStore.State.STATE_ARCHIVED)
                .map(SnapshotInStore::getLocation)
                .distinct()
                .forEach(series ->
                        say("warning: the store has archived files in " + series + ". Thaw them before a restore"));
    }

    private static List<Line> linesOf(
            String name, List<String> members, SnapshotNodes.Answers<ListSnapshotsResponse> listed) {
        SortedMap<String, StoredSnapshot> parts = SnapshotNodes.named(name, listed);
        SortedMap<String, String> promisedIds = SnapshotNames.byNode();
        for (StoredSnapshot part : parts.values()) {
            part.getFinishedBy().getReportsList().forEach(report -> promisedIds.put(report.getNode(), part.getId()));
        }
        SortedSet<String> nodes = new TreeSet<>(SnapshotNames.BY_NUMBER);
        nodes.addAll(members);
        nodes.addAll(promisedIds.keySet());
        List<Line> lines = new ArrayList<>();
        for (String node : nodes) {
            StoredSnapshot part = parts.get(node);
            if (part != null) {
                String state =
                        !part.getProblem().isEmpty() ? "damaged" : part.getFinished() ? "finished" : "unfinished";
                lines.add(new Line(name, part.getId(), node, state, part));
            } else {
                String id = promisedIds.getOrDefault(node, "");
                String state = listed.problems().containsKey(node) ? "unknown" : id.isEmpty() ? "none" : "missing";
                lines.add(new Line(name, id, node, state, null));
            }
        }
        return lines;
    }

    private void printTable(List<Line> lines, SnapshotNodes.Answers<ListSnapshotsResponse> listed) {
        if (lines.isEmpty()) {
            say("no snapshots");
            return;
        }
        Table table = new Table("NAME", "ID", "NODE", "STATE", "TIME", "FOLDER", "SIZE", "OWN");
        for (Line line : lines) {
            StoredSnapshot part = line.part();
            table.row(
                    line.name(),
                    line.id().isEmpty() ? "-" : line.id(),
                    line.node(),
                    line.state(),
                    part == null || !part.hasTime() ? "-" : time(part),
                    part == null ? "-" : part.getFolder(),
                    part == null ? "-" : Quantities.bytes(part.getBytes()),
                    part == null ? "-" : Quantities.bytes(part.getOwnBytes()));
            if (part != null && !part.getProblem().isEmpty()) {
                say("warning: " + line.node() + ": " + part.getProblem());
            }
        }
        print(table);
        say(listed.given().entrySet().stream()
                .map(node -> Quantities.bytes(node.getValue().getOwnBytes()) + " on " + node.getKey())
                .collect(Collectors.joining(", ", "removing all snapshots would free ", "")));
    }

    private static String time(StoredSnapshot part) {
        return Instant.ofEpochSecond(part.getTime().getSeconds()).toString();
    }

    private static JsonObject json(List<Line> lines, SnapshotNodes.Answers<ListSnapshotsResponse> listed) {
        JsonObject json = new JsonObject();
        json.add("parts", Json.array(lines, SnapshotLsCommand::json));
        JsonArray nodes = Json.array(listed.given().entrySet(), node -> {
            JsonObject each = new JsonObject();
            each.addProperty("node", node.getKey());
            each.addProperty("ownBytes", node.getValue().getOwnBytes());
            return each;
        });
        listed.problems().forEach((node, problem) -> nodes.add(Json.problem(node, problem)));
        json.add("nodes", nodes);
        return json;
    }

    private static JsonObject json(Line line) {
        JsonObject json = new JsonObject();
        json.addProperty("name", line.name());
        json.addProperty("id", line.id());
        json.addProperty("node", line.node());
        json.addProperty("state", line.state());
        StoredSnapshot part = line.part();
        if (part != null) {
            if (part.hasTime()) {
                json.addProperty("time", time(part));
            }
            json.addProperty("folder", part.getFolder());
            json.addProperty("bytes", part.getBytes());
            json.addProperty("ownBytes", part.getOwnBytes());
            if (!part.getProblem().isEmpty()) {
                json.addProperty("problem", part.getProblem());
            }
        }
        return json;
    }
}
