package dev.quorate.cli.dev;

import com.google.protobuf.ByteString;
import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.ClusterConnection.Effect;
import dev.quorate.cli.connect.Credentials;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.connect.ExpectedNode;
import dev.quorate.cli.connect.Stubs;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.cli.local.ClusterFolder;
import dev.quorate.cli.terminal.CommandFailure;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.GetNodeStatusResponse;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.kv.v1.MultiGetRequest;
import dev.quorate.proto.kv.v1.MultiGetResponse;
import dev.quorate.proto.kv.v1.ReadOptions;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Queries the condition of nodes of a local cluster. No answer means "not yet", and the caller tries again until its time limit. Answers from nodes of other
 * clusters do not count.
 */
final class NodeProbe {
    static final Duration PATIENCE = Duration.ofSeconds(2);
    /** Enough that each node owns some of them. */
    private static final int KEYS = 64;

    private final ClusterFolder folder;
    private final ClusterFile cluster;
    private final Duration patience;

    /** @param patience for each answer */
    NodeProbe(ClusterFolder folder, ClusterFile cluster, Duration patience) {
        this.folder = folder;
        this.cluster = cluster;
        this.patience = patience;
    }

    private ClusterConnection clients(ClusterFile.Node node) {
        ExpectedNode expected = ExpectedNode.of(folder, cluster, node);
        return new ClusterConnection(
                List.of(Endpoint.parse(node.clientAddress())
                        .with(Credentials.of(folder))
                        .expecting(expected)),
                patience);
    }

    private <T> T admin(ClusterFile.Node node, ClusterConnection.Call<T> call) {
        ExpectedNode expected = ExpectedNode.of(cluster.clusterId());
        return ClusterConnection.readOnce(
                Endpoint.parse(node.adminAddress()).with(Credentials.of(folder)).expecting(expected), patience, call);
    }

    /** Loads the classes for the queries, which takes a while, so that the first query does not wait for them. Contacts no node. */
    static void prepare() {
        Endpoint nobody = Endpoint.parse("127.0.0.1:1");
        try (ClusterConnection connection = new ClusterConnection(List.of(nobody), PATIENCE)) {
            connection.serving(nobody);
        } catch (CommandFailure refused) {
            return;
        }
    }

    /** Whether the node serves clients. */
    boolean serving(ClusterFile.Node node) {
        if (!listens(node.clientPort())) {
            return false;
        }
        try (ClusterConnection connection = clients(node)) {
            return connection.serving(connection.endpoints().get(0));
        } catch (CommandFailure notYet) {
            return false;
        }
    }

    /** The answer of the administration port; empty without one. */
    Optional<GetNodeStatusResponse> status(ClusterFile.Node node) {
        if (!listens(node.adminPort())) {
            return Optional.empty();
        }
        try {
            return Optional.of(admin(node, Stubs::getNodeStatus));
        } catch (CommandFailure silent) {
            return Optional.empty();
        }
    }

    /** The replicas of the ring, which may have been raised since the founding; empty without an answer. */
    Optional<Integer> replicas(ClusterFile.Node node) {
        try {
            return Optional.of(admin(node, Stubs::getCluster).getReplicas());
        } catch (CommandFailure silent) {
            return Optional.empty();
        }
    }

    /** The id that the cluster has given to the node. */
    String name(ClusterFile.Node node) {
        return admin(node, Stubs::getCluster).getNode();
    }

    /** As another node knows it; empty if none knows of any. */
    Optional<Departure> departure(ClusterFile.Node node) {
        return cluster.nodes().stream()
                .filter(other -> other.number() != node.number() && other.alive() && !LocalCluster.paused(other))
                .flatMap(other -> ringAt(other).flatMap(ring -> Departure.of(node, ring)).stream())
                .findFirst();
    }

    private Optional<GetClusterResponse> ringAt(ClusterFile.Node node) {
        if (!listens(node.adminPort())) {
            return Optional.empty();
        }
        try {
            return Optional.of(admin(node, Stubs::getCluster));
        } catch (CommandFailure silent) {
            return Optional.empty();
        }
    }

    /** Whether the node is connected to each of these. */
    boolean reaches(ClusterFile.Node node, Collection<String> ids) {
        return ringAt(node)
                .filter(seen -> seen.getMembersList().stream()
                        // A node that was replaced returns under a new id, and nobody connects to a vacant one.
                        .filter(member ->
                                ids.contains(member.getId()) && ClusterChanges.takesPart(member) && !member.getVacant())
                        .allMatch(Member::getReachable))
                .isPresent();
    }

    /**
     * Whether that many owners answer reads of any key through this node. Reads use the same links as writes, and change nothing.
     */
    boolean readsFrom(ClusterFile.Node node, int owners) {
        MultiGetRequest request = MultiGetRequest.newBuilder()
                .addAllKeys(IntStream.range(0, KEYS)
                        .mapToObj(i -> ByteString.copyFromUtf8("kvctl-dev-up-" + i))
                        .toList())
                .setOptions(ReadOptions.newBuilder().setR(owners))
                .build();
        try (ClusterConnection connection = clients(node)) {
            return connection.call(Effect.READS, stubs -> {
                Iterator<MultiGetResponse> answers = stubs.kv().multiGet(request);
                int answered = 0;
                while (answers.hasNext()) {
                    answered += answers.next().hasResponse() ? 1 : 0;
                }
                return answered == KEYS;
            });
        } catch (CommandFailure | StatusRuntimeException notYet) {
            return false;
        }
    }

    /** Checked before the gRPC channel connects, which would wait a second after a refused connection. */
    private static boolean listens(int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), (int) PATIENCE.toMillis());
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
