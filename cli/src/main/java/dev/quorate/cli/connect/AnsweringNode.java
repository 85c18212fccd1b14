package dev.quorate.cli.connect;

import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.proto.admin.v1.GetConfigRequest;
import dev.quorate.proto.kv.v1.Topology;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The node that answers at a client address, as it describes itself.
 *
 * @param id empty if it is unknown
 * @param data its data directory; null if it is unknown or not on this machine
 */
public record AnsweringNode(
        String clusterId, String id, @Nullable Path data) {
    /** In the settings that a node reports. */
    private static final Pattern DIRECTORY = Pattern.compile("(?m)^storage:\n  dir: '(.*)'$");

    /**
     * @param patience for all requests together
     * @throws CommandFailure if no node answers
     */
    public static AnsweringNode at(Endpoint endpoint, Duration patience) {
        long giveUpAtNanos = System.nanoTime() + patience.toNanos();
        Topology topology = ClusterConnection.readOnce(endpoint.expecting(null), patience, Stubs::getTopology)
                .getTopology();
        return topology.getNodesList().stream()
                .filter(node -> node.getClientAddress().endsWith(":" + endpoint.port()))
                .findFirst()
                .map(node -> new AnsweringNode(
                        topology.getClusterId(), node.getId(), data(endpoint, node.getAdminAddress(), giveUpAtNanos)))
                .orElseGet(() -> new AnsweringNode(topology.getClusterId(), "", null));
    }

    private static @Nullable Path data(Endpoint client, String adminAddress, long giveUpAtNanos) {
        // Half of the remaining time: the caller needs the rest for its own request, and this answer is optional.
        Duration patience = Duration.ofNanos(Math.max(0, giveUpAtNanos - System.nanoTime()) / 2);
        try {
            String settings = ClusterConnection.readOnce(
                            client.at(adminAddress),
                            patience,
                            stubs -> stubs.node().getConfig(GetConfigRequest.getDefaultInstance()))
                    .getYaml();
            Matcher directory = DIRECTORY.matcher(settings);
            Path data = directory.find() ? Path.of(directory.group(1).replace("''", "'")) : null;
            return data != null && Files.isDirectory(data) ? data : null;
        } catch (CommandFailure | InvalidPathException unknown) {
            // The id of the cluster is enough.
            return null;
        }
    }

    /** Whether this is the expected node. */
    public boolean is(ExpectedNode expected) {
        if (!clusterId.equals(expected.clusterId())) {
            return false;
        }
        Path there = expected.data();
        if (data == null || there == null) {
            return true;
        }
        try {
            return Files.isSameFile(data, there);
        } catch (IOException gone) {
            // The expected node has no data directory, and the answering one has.
            return false;
        }
    }

    /** For messages: the id of the cluster, and its folder if that is known. */
    public String cluster() {
        if (data == null) {
            return "cluster " + clusterId;
        }
        Path node = data.getParent();
        Path folder = node == null ? null : node.getParent();
        boolean local = folder != null && Files.exists(folder.resolve("cluster.json"));
        return "cluster " + clusterId + " in " + (local ? folder : data);
    }
}
