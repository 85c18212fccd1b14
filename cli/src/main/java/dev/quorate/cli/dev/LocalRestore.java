package dev.quorate.cli.dev;

import dev.quorate.cli.backup.CheckedFiles;
import dev.quorate.cli.backup.Workers;
import dev.quorate.cli.cluster.FenceOption;
import dev.quorate.cli.cluster.RestoreOptions;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.program.ExitHook;
import dev.quorate.cli.snapshot.MemberAddresses;
import dev.quorate.cli.snapshot.SnapshotParts;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.files.DurableFiles;
import dev.quorate.proto.backup.v1.PartQuorum;
import dev.quorate.proto.backup.v1.RestorePlan;
import dev.quorate.proto.backup.v1.RunFile;
import dev.quorate.proto.backup.v1.SnapshotMember;
import dev.quorate.proto.files.CheckedJson;
import dev.quorate.proto.peer.v1.JoinResponse;
import dev.quorate.proto.peer.v1.ReplicationSettings;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes a local cluster of the parts of a snapshot, and starts no node. The plan stays in the folder: as {@link ClusterFolder#restorePlan} until all nodes
 * have their data, and then as {@link ClusterFolder#restoredPlan}. So a repeated command goes on where the first one ended.
 */
public final class LocalRestore {
    /** Of a key with all its siblings. Above it, an eighth of a local node's heap could not hold one read. The default log has room for any key. */
    private static final long LARGE_KEY_BYTES = 24 << 20;

    /** Of a part. Above it, a node gets the heap of an installed one. */
    private static final long LARGE_PART_BYTES = 1 << 30;

    private static final String INSTALLED_HEAP = "768m";

    private final ClusterFolder folder;
    private final SnapshotParts parts;
    private final Path launcher;
    private final Consumer<String> progress;
    private boolean temporary;

    LocalRestore(ClusterFolder folder, SnapshotParts parts, Path launcher, Consumer<String> progress) {
        this.folder = folder;
        this.parts = parts;
        this.launcher = launcher;
        this.progress = progress;
    }

    /** For a cluster that lasts for one command, and so leaves the ports from 7400 on to others. */
    public static void temporary(
            ClusterFolder folder, SnapshotParts parts, String heap, Path launcher, Consumer<String> progress)
            throws IOException, InterruptedException {
        LocalRestore restore = new LocalRestore(folder, parts, launcher, progress);
        restore.temporary = true;
        restore.run(heap, false, 0);
    }

    /** A node that started without its data would wait for a cluster. */
    static void requireFinished(ClusterFolder folder) {
        if (Files.exists(folder.restorePlan())) {
            throw CommandFailure.precondition(
                    "the restore of a snapshot into " + folder.root() + " is unfinished, so no node was started",
                    "run the same 'kvctl dev up --from-snapshot' again, or delete the cluster with 'kvctl dev down --wipe'");
        }
    }

    /** The heap for these parts, unless the user names one. */
    String heapInPlaceOf(String usual) throws IOException {
        boolean largePart = parts.parts().values().stream()
                .anyMatch(part -> part.list().getRunsList().stream()
                                .mapToLong(RunFile::getBytes)
                                .sum()
                        > LARGE_PART_BYTES);
        return largePart || hasLargeKeys() ? INSTALLED_HEAP : usual;
    }

    private boolean hasLargeKeys() throws IOException {
        ReplicationSettings limits =
                JoinResponse.parseFrom(parts.common().getSettings()).getReplication();
        return (limits.getMaxSiblings() + 1L) * limits.getMaxRecordBytes() > LARGE_KEY_BYTES;
    }

    /** Call with the folder locked. */
    void run(String heap, boolean salvage, long fenceAbove) throws IOException, InterruptedException {
        ClusterFile cluster = folder.read().orElse(null);
        RestorePlan completed = cluster == null ? null : earlierPlan(folder.restoredPlan());
        if (completed != null) {
            if (completed.getFenceAbove() < fenceAbove) {
                throw CommandFailure.precondition(
                        folder.root() + " is restored already, without --fence-above " + fenceAbove,
                        "restore the snapshot in another folder with --dir");
            }
            progress.accept(folder.root() + " is restored from " + parts.title()
                    + " already, and keeps what was written since");
            return;
        }
        if (cluster != null) {
            RestorePlan unfinished = earlierPlan(folder.restorePlan());
            if (unfinished == null) {
                throw CommandFailure.precondition(
                        folder.root() + " holds a cluster that is not from " + parts.title(),
                        holdsAPart() ? "restore it in another folder with --dir" : DevUpCommand.OTHER_CLUSTER);
            }
            if (unfinished.getFenceAbove() < fenceAbove
                    || !unfinished.getMembersList().stream()
                            .allMatch(member ->
                                    member.getHasPart() == parts.parts().containsKey(member.getNode()))) {
                progress.accept("the unfinished restore was planned with other parts or options: beginning again");
                for (ClusterFile.Node node : cluster.nodes()) {
                    folder.wipeData(node);
                }
                cluster = null;
            }
        }
        restoreAll(cluster == null ? create(heap, fenceAbove) : cluster, salvage);
        DurableFiles.rename(folder.restorePlan(), folder.restoredPlan());
        progress.accept(RestoreOptions.SWITCHED_OFF);
        progress.accept(FenceOption.note(fenceAbove));
    }

    /** Then wiping the cluster would delete the snapshot. */
    private boolean holdsAPart() throws IOException {
        for (SnapshotParts.Part part : parts.parts().values()) {
            if (part.file().toRealPath().startsWith(folder.root().toRealPath())) {
                return true;
            }
        }
        return false;
    }

    /** Null unless the file has a plan for this snapshot. */
    private @Nullable RestorePlan earlierPlan(Path file) throws IOException {
        if (Files.notExists(file)) {
            return null;
        }
        RestorePlan plan = CheckedFiles.read(file, RestorePlan.newBuilder()).build();
        return plan.getSnapshotId().equals(parts.common().getSnapshot().getId()) ? plan : null;
    }

    private ClusterFile create(String heap, long fenceAbove) throws IOException {
        List<SnapshotMember> members = parts.common().getMembersList();
        Iterator<Integer> ports = (temporary
                        ? FreePorts.temporaryTriples(members.size())
                        : FreePorts.of(folder).triples(members.size()))
                .iterator();
        Map<String, ClusterFile.Node> nodes = new LinkedHashMap<>();
        for (SnapshotMember member : members) {
            int port = ports.next();
            int number = Integer.parseInt(member.getNode().substring(1));
            nodes.put(member.getNode(), new ClusterFile.Node(number, port, port + 1, port + 2, heap, null));
        }
        RestorePlan plan = parts.plan(
                id -> {
                    ClusterFile.Node node = Objects.requireNonNull(nodes.get(id));
                    return new MemberAddresses(node.clientAddress(), node.peerAddress(), node.adminAddress());
                },
                fenceAbove);
        ClusterFile cluster =
                new ClusterFile(plan.getClusterId(), replicas(), List.copyOf(nodes.values()), Optional.empty());
        if (parts.common().getRequiresTls()) {
            LocalSecurity.createAuthority(folder);
        }
        NodeConfiguration.Joining joining =
                new NodeConfiguration.Joining(NodeConfiguration.newToken(), NodeConfiguration.DEFAULT_RACK, "1");
        for (ClusterFile.Node node : cluster.nodes()) {
            folder.createNodeFolder(node);
            folder.writeSecret(
                    folder.configuration(node),
                    NodeConfiguration.joining(cluster, node, joining) + LocalSecurity.yaml(folder, node));
        }
        // A crash before the next step must not leave the file of an earlier plan beside this one.
        folder.forgetCluster();
        DurableFiles.replace(folder.restorePlan(), CheckedJson.bytesOf(plan));
        // Before the data, so that 'dev down --wipe' deletes an unfinished restore.
        folder.write(cluster);
        return cluster;
    }

    /** Those of the bucket by which {@link Readiness} judges, as far as the lists tell. */
    private int replicas() {
        return parts.common().getQuorumsList().stream()
                .filter(quorum -> quorum.getBucketsList().contains("default"))
                .mapToInt(PartQuorum::getNodesCount)
                .reduce(1, Math::max);
    }

    private void restoreAll(ClusterFile cluster, boolean salvage) throws IOException, InterruptedException {
        progress.accept("restoring " + parts.title() + " in " + folder.root());
        Set<String> running = new ConcurrentSkipListSet<>();
        Set<String> failed = new ConcurrentSkipListSet<>();
        new Workers(cluster.nodes().size(), progress)
                .run(cluster.nodes(), () -> "still restoring " + String.join(", ", running), node -> {
                    running.add(node.id());
                    if (!restore(node, salvage)) {
                        failed.add(node.id());
                    }
                    running.remove(node.id());
                });
        if (!failed.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "the restore of " + String.join(", ", failed) + " has failed, so no node was started",
                    "correct what the lines above name, and run the command again; or delete the unfinished cluster with"
                            + " 'kvctl dev down --wipe'");
        }
    }

    private boolean restore(ClusterFile.Node node, boolean salvage) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(launcher.toString(), "restore", "--node=" + node.id()));
        command.addAll(List.of("--plan=" + folder.restorePlan(), "--config=" + folder.configuration(node)));
        SnapshotParts.Part part = parts.parts().get(node.id());
        if (part != null) {
            command.add(part.file().toAbsolutePath().toString());
        }
        if (salvage) {
            command.add("--salvage");
        }
        Process process = DetachedProcess.attached(
                command, folder.nodeFolder(node), Map.of("KVNODE_BUILD", "never", "KVNODE_HEAP", node.heap()));
        try (ExitHook hook = new ExitHook(process);
                BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            // This command starts the nodes itself.
            output.lines()
                    .filter(line -> !line.startsWith("next: "))
                    .forEach(line -> progress.accept(node.id() + ": " + line));
            return process.waitFor() == 0 && !hook.hasFired();
        } finally {
            process.destroy();
        }
    }
}
