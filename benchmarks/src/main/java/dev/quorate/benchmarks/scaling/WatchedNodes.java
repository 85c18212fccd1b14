package dev.quorate.benchmarks.scaling;

import dev.quorate.benchmarks.cluster.NodeMetrics;
import dev.quorate.benchmarks.cluster.RunningCluster;
import dev.quorate.cli.connect.ClusterConnection;
import dev.quorate.cli.connect.ClusterConnection.Effect;
import dev.quorate.cli.local.ClusterFile;
import dev.quorate.proto.admin.v1.GetNodeMetricsRequest;
import dev.quorate.proto.admin.v1.GetRepairStatusRequest;
import dev.quorate.proto.admin.v1.GetRepairStatusResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/**
 * Asks the nodes of a cluster how far their background work is, and waits for it. It keeps a connection to each process, because a TLS handshake for every
 * question would show in the nodes' processor time and in the clients' latency.
 */
final class WatchedNodes implements AutoCloseable {
    private static final Duration ANSWER_PATIENCE = Duration.ofSeconds(30);
    private static final int CONNECT_MILLIS = 1_000;

    private final RunningCluster cluster;
    private final JoinTrial waits;
    private final Map<ClusterFile.Node, ClusterConnection> connections = new HashMap<>();

    WatchedNodes(RunningCluster cluster, JoinTrial waits) {
        this.cluster = cluster;
        this.waits = waits;
    }

    RunningCluster cluster() {
        return cluster;
    }

    /** Of the nodes that run. */
    NodeMetrics metrics() {
        return new NodeMetrics(askAll(stubs -> stubs.node()
                .getNodeMetrics(GetNodeMetricsRequest.getDefaultInstance())
                .getText()));
    }

    boolean recovers() {
        return repairs().anyMatch(node -> node.getRecoveringSlots() > 0);
    }

    /** Whether an exchange that {@code repair start} has asked for is not complete. */
    boolean repairsOnRequest() {
        return repairs()
                .flatMap(node -> node.getPeersList().stream())
                .anyMatch(GetRepairStatusResponse.Peer::getRepairPending);
    }

    private Stream<GetRepairStatusResponse> repairs() {
        return askAll(stubs -> stubs.repair().getRepairStatus(GetRepairStatusRequest.getDefaultInstance())).stream();
    }

    private <T> List<T> askAll(ClusterConnection.Call<T> call) {
        return cluster.nodes().stream()
                .filter(ClusterFile.Node::alive)
                .map(node -> connections.computeIfAbsent(node, this::connect).call(Effect.READS, call))
                .toList();
    }

    private ClusterConnection connect(ClusterFile.Node node) {
        return new ClusterConnection(List.of(cluster.asAdmin(node.adminAddress())), ANSWER_PATIENCE);
    }

    void awaitRecovery() throws InterruptedException {
        waits.await("a node still recovers", () -> !recovers());
    }

    void awaitRepair() throws InterruptedException {
        waits.await("replicas are still being compared", () -> !repairsOnRequest());
    }

    void awaitMerges() throws InterruptedException {
        waits.await("flushes and merges have not ended", () -> metrics().storageRests());
    }

    /** Leaves no hint, difference or merge that would become part of the next measurement. */
    void settle() throws InterruptedException {
        if (metrics().sum("hints") > 0) {
            cluster.administer("hints", "replay");
            // A delivery can end early, and the nodes of this measurement do not begin another one by themselves.
            waits.await("hints are still being delivered", () -> metrics().sum("hint_passes") == 0);
        }
        cluster.administer("repair", "start");
        awaitRepair();
        awaitMerges();
    }

    /**
     * Starts a stopped node, and returns as soon as it listens. The rest of the usual wait is cut off: it would connect to a recovering node many times a
     * second.
     */
    void launch(String id) throws IOException, InterruptedException {
        FutureTask<Boolean> start = new FutureTask<>(() -> {
            cluster.startAgain();
            return true;
        });
        Thread thread = new Thread(start, "bench-start");
        thread.start();
        try {
            waits.await(id + " has not started", () -> start.isDone() || listens(id));
            if (start.isDone()) {
                SideBySide.resultOf(start);
            }
        } finally {
            thread.interrupt();
            thread.join();
        }
    }

    private boolean listens(String id) {
        int port = cluster.cluster().file().node(id).orElseThrow().adminPort();
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), CONNECT_MILLIS);
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }

    @Override
    public void close() {
        connections.values().forEach(ClusterConnection::close);
    }
}
