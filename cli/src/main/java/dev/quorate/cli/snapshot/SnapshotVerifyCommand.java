package dev.quorate.cli.snapshot;

import com.google.gson.JsonObject;
import dev.quorate.cli.cluster.RestoreOptions;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Json;
import dev.quorate.cli.terminal.KvctlCommand;
import dev.quorate.cli.terminal.Quantities;
import dev.quorate.cli.terminal.SignalAsInterrupt;
import dev.quorate.cli.terminal.Table;
import dev.quorate.proto.admin.v1.PartInStore;
import dev.quorate.proto.admin.v1.SnapshotChoice;
import dev.quorate.proto.admin.v1.StartStoreJobRequest;
import dev.quorate.proto.admin.v1.StoreJobResult;
import dev.quorate.proto.files.RestorePlans;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Has the members read the stored parts of a snapshot, and says whether the sound ones suffice. */
@Command(
        name = "verify",
        description = "Read every byte of a stored snapshot, and say whether it can be restored.",
        footer = {
            "",
            "The nodes read the store, and need no disk space for that. Exits with 9 if a part is damaged and the others suffice, and with 1 if they do not. After damage, the next upload sends everything again.",
            "",
            "Example:",
            "  kvctl snapshot verify friday"
        })
final class SnapshotVerifyCommand extends KvctlCommand {
    private static final String UNVERIFIED = "the snapshot was not verified";

    @Parameters(paramLabel = "NAME", description = "The name or id of the snapshot.")
    private String name;

    @Option(names = "--cluster-id", paramLabel = "ID", description = RestoreOptions.CLUSTER_HELP)
    private String clusterId = "";

    @Override
    protected ExitCode run() throws InterruptedException {
        SnapshotNames.check(name);
        try (SignalAsInterrupt ignored = new SignalAsInterrupt();
                StoreNodes nodes = StoreNodes.of(options(), this::say)) {
            StoreJobResult found = inspect(
                    nodes,
                    SnapshotChoice.newBuilder()
                            .setSnapshot(name)
                            .setClusterId(clusterId)
                            .build(),
                    List.of());
            SnapshotChoice exact = SnapshotChoice.newBuilder()
                    .setSnapshot(found.getSnapshot().getId())
                    .setClusterId(found.getSnapshot().getClusterId())
                    .build();
            // A restore also uses a whole part that the marker does not name.
            List<String> stored = Stream.concat(
                            found.getSnapshot().getPartsList().stream(),
                            found.getPartsList().stream()
                                    .filter(part -> part.getProblem().isEmpty())
                                    .map(PartInStore::getNode))
                    .distinct()
                    .toList();
            Collection<PartInStore> parts = read(nodes, exact, stored);
            SortedMap<String, String> damage = SnapshotNames.byNode();
            parts.stream()
                    .filter(part -> !part.getProblem().isEmpty())
                    .forEach(part -> damage.put(part.getNode(), part.getProblem()));
            StoreJobResult verdict = inspect(nodes, exact, damage.keySet());
            if (!verdict.getSnapshot().hasTime()) {
                damage.put(
                        "marker", "it is damaged, so pruning leaves the series alone until you remove this snapshot");
            }
            report(verdict, parts, damage);
            judge(verdict, damage);
        }
        return ExitCode.OK;
    }

    private static StoreJobResult inspect(StoreNodes nodes, SnapshotChoice choice, Collection<String> damaged)
            throws InterruptedException {
        return nodes.onAny(StartStoreJobRequest.newBuilder().setInspect(job(choice, damaged)), UNVERIFIED);
    }

    private static StartStoreJobRequest.PartsJob job(SnapshotChoice choice, Collection<String> parts) {
        return StartStoreJobRequest.PartsJob.newBuilder()
                .setChoice(choice)
                .addAllNodes(parts)
                .build();
    }

    /** Any member can read any part, so the others take over from one that fails. */
    private Collection<PartInStore> read(StoreNodes nodes, SnapshotChoice choice, List<String> stored)
            throws InterruptedException {
        SortedMap<String, PartInStore> parts = SnapshotNames.byNode();
        SortedMap<String, CommandFailure> failures = SnapshotNames.byNode();
        List<String> readers = new ArrayList<>(nodes.all());
        Deque<String> left = new ArrayDeque<>(stored);
        while (!left.isEmpty()) {
            if (readers.isEmpty()) {
                throw StoreNodes.failure(ExitCode.UNAVAILABLE, UNVERIFIED, failures);
            }
            SortedMap<String, List<String>> shares = SnapshotNames.byNode();
            for (int turn = 0; !left.isEmpty(); turn++) {
                shares.computeIfAbsent(readers.get(turn % readers.size()), reader -> new ArrayList<>())
                        .add(left.remove());
            }
            StoreNodes.Outcomes<StoreJobResult> outcomes = nodes.onEach(
                    shares.keySet(),
                    "verified",
                    reader -> StartStoreJobRequest.newBuilder()
                            .setVerify(job(choice, shares.getOrDefault(reader, List.of()))));
            outcomes.results()
                    .values()
                    .forEach(result -> result.getPartsList().forEach(part -> parts.put(part.getNode(), part)));
            outcomes.failures().keySet().forEach(reader -> left.addAll(shares.getOrDefault(reader, List.of())));
            failures.putAll(outcomes.failures());
            readers.removeAll(failures.keySet());
        }
        failures.forEach((reader, failure) ->
                say("warning: other nodes have read in place of " + reader + ": " + failure.text()));
        return parts.values();
    }

    private void report(StoreJobResult verdict, Collection<PartInStore> parts, Map<String, String> damage) {
        if (options().json()) {
            JsonObject json = StoredSnapshots.json(verdict.getSnapshot());
            json.addProperty("restorable", verdict.getIncompleteBucketsCount() == 0);
            json.add("damaged", Json.array(damage.entrySet(), part -> Json.problem(part.getKey(), part.getValue())));
            json.add("incompleteBuckets", Json.strings(verdict.getIncompleteBucketsList()));
            printJson(json);
        } else {
            Table table = new Table("NODE", "STATE", "SIZE");
            parts.forEach(part -> table.row(
                    part.getNode(),
                    part.getProblem().isEmpty() ? "sound" : "damaged",
                    Quantities.bytes(part.getBytes())));
            print(table);
        }
    }

    private void judge(StoreJobResult verdict, SortedMap<String, String> damage) {
        String next = "take a new snapshot now, and check the store: kvctl snapshot create --upload";
        if (verdict.getIncompleteBucketsCount() > 0) {
            verdict.getPartsList().stream()
                    .filter(part -> !part.getProblem().isEmpty())
                    .forEach(part -> damage.putIfAbsent(part.getNode(), part.getProblem()));
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "the sound parts of snapshot " + name + " do not suffice, so "
                            + RestorePlans.risk(verdict.getIncompleteBucketsList()) + ":" + SnapshotNames.lines(damage),
                    next);
        }
        if (!damage.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.PARTIAL,
                    "snapshot " + name + " is damaged, but its sound parts suffice for a restore:"
                            + SnapshotNames.lines(damage),
                    next);
        }
        say("snapshot " + name + " is sound, and its parts suffice for a restore");
    }
}
