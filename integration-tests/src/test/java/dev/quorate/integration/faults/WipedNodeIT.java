package dev.quorate.integration.faults;

import static dev.quorate.integration.cluster.Polls.sparingly;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.Filling;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.cluster.Replicas;
import dev.quorate.integration.load.Budget;
import dev.quorate.integration.load.Trial;
import dev.quorate.proto.admin.v1.GetRepairStatusRequest;
import dev.quorate.proto.admin.v1.GetRepairStatusResponse;
import dev.quorate.proto.admin.v1.RepairServiceGrpc;
import dev.quorate.proto.admin.v1.StartRepairRequest;
import dev.quorate.testing.Patience;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * One of three nodes loses its disk under load. It answers no reads until it has all data again. More keys:
 * {@code -Dkeys=1000000}.
 */
@ExtendWith(NodeLogs.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class WipedNodeIT {
    private static final int SAMPLE = 1000;
    private static final int KEYS = Integer.getInteger("keys", 5_000);
    private static final int CLIENTS = 8;
    private static final String VALUE = "v".repeat(100);

    private static final Duration PATIENCE = Patience.LIMIT.plusMillis(KEYS / 4);

    private final Path folder;

    WipedNodeIT(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void aNodeThatLostItsDiskIsRestoredWhileStrictReadsMissNothing() throws Exception {
        Cluster cluster = Cluster.prepare(
                folder,
                ClusterPlan.of(3, Trial.SEED).withSettings(Trial.PROMPT_HINTS).inThisJvmExcept(2));
        try (Trial trial = Trial.start("WipedNodeIT", cluster, CLIENTS)) {
            List<String> filled = Filling.write("WipedNodeIT", cluster, KEYS, VALUE);
            ClusterNode node = cluster.node(2);
            trial.fault("n2 killed and wiped");
            node.kill();
            node.wipe();
            node.moveIntoThisJvm();
            trial.phase("n2 starts on an empty disk");
            long bytesBefore = exchangedBytes(cluster.node(1)) + exchangedBytes(cluster.node(3));
            long began = System.nanoTime();
            node.start();
            sparingly("n2 answers").until(() -> isUp(node));
            int recoveringAtFirst = repair(node).getRecoveringSlots();
            trial.load()
                    .atFullSpeed(() -> await("n2 has all slots again")
                            .atMost(PATIENCE)
                            .pollInterval(Duration.ofMillis(100))
                            .until(() -> repair(node).getRecoveringSlots() == 0));
            double seconds = (System.nanoTime() - began) / 1e9;
            long bytes = exchangedBytes(cluster.node(1)) + exchangedBytes(cluster.node(3)) - bytesBefore;
            GetRepairStatusResponse restored = repair(node);
            long fetched = restored.getPeersList().stream()
                    .mapToLong(GetRepairStatusResponse.Peer::getPulledKeys)
                    .sum();
            // The other nodes compare too, and send the differences that they find first.
            long given = Stream.of(cluster.node(1), cluster.node(3))
                    .flatMap(other -> repair(other).getPeersList().stream())
                    .filter(peer -> peer.getNode().equals("n2"))
                    .mapToLong(GetRepairStatusResponse.Peer::getPushedKeys)
                    .sum();
            System.out.printf(
                    "WipedNodeIT: %d keys of %d bytes: %d of 64 slots recovering when first asked; all answered after %.1f s, "
                            + "%d records fetched and %d given in %d bytes%n",
                    KEYS, VALUE.length(), recoveringAtFirst, seconds, fetched, given, bytes);
            // The rest arrived as hints, for writes that it had missed.
            assertThat(fetched + given).isGreaterThan(KEYS / 2);
            Replicas.awaitEqual(node, sample(filled), PATIENCE);
            trial.endLoad();

            // Without the other nodes, data that n2 lacks would show.
            cluster.awaitReady();
            trial.judge();
            Duration equal = Replicas.awaitEqual(node, trial.load().keys(), PATIENCE);
            System.out.printf("WipedNodeIT: all owners of the load's keys equal %d ms after it%n", equal.toMillis());
            equalNodesExchangeRootsOnly(cluster);
        }
    }

    private static List<String> sample(List<String> keys) {
        int step = Math.max(1, keys.size() / SAMPLE);
        return IntStream.range(0, keys.size() / step)
                .mapToObj(i -> keys.get(i * step))
                .toList();
    }

    private static void equalNodesExchangeRootsOnly(Cluster cluster) {
        round(cluster);
        double endedBefore = endedExchanges(cluster);
        long before = exchangedBytes(cluster);
        round(cluster);
        long bytes = exchangedBytes(cluster) - before;
        System.out.printf(
                "WipedNodeIT: a round of all nodes with all others, when there is nothing to repair: %d bytes%n",
                bytes);
        // Each event loop leads its own exchanges. A node that has missed a starved peer compares with it again.
        double begun = cluster.sum("anti_entropy_exchanges_under_way") + endedExchanges(cluster) - endedBefore;
        long comparisons = (long) Math.ceil(begun / cluster.node(1).metric("loops"));
        // Two nodes that have missed each other both compare again.
        Budget.judgeCount("WipedNodeIT, comparisons beyond the six of a round", comparisons - 6, 2 * Budget.FAILURES);
        assertThat(bytes)
                .as("bytes of %d comparisons of 64 slots", comparisons)
                .isBetween(6 * 64 * 10L, Math.max(6, comparisons) * 64 * 20L);
    }

    private static double endedExchanges(Cluster cluster) {
        return cluster.sum("anti_entropy_exchanges_total") + cluster.sum("anti_entropy_exchanges_incomplete_total");
    }

    /** Each node leads one complete exchange with each other. */
    private static void round(Cluster cluster) {
        Map<ClusterNode, List<Long>> before = new LinkedHashMap<>();
        cluster.nodes().forEach(node -> before.put(node, completed(node)));
        for (ClusterNode node : cluster.nodes()) {
            assertThat(node.askAdmin(channel -> RepairServiceGrpc.newBlockingStub(channel)
                                    .withDeadlineAfter(Patience.LIMIT)
                                    .startRepair(StartRepairRequest.getDefaultInstance()))
                            .getPeers())
                    .isEqualTo(2);
        }
        await("a round of exchanges")
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> before.entrySet().stream().allMatch(entry -> {
                    List<Long> now = completed(entry.getKey());
                    return IntStream.range(0, now.size())
                            .allMatch(peer -> now.get(peer) > entry.getValue().get(peer));
                }));
    }

    private static List<Long> completed(ClusterNode node) {
        return repair(node).getPeersList().stream()
                .map(GetRepairStatusResponse.Peer::getCompletedExchanges)
                .toList();
    }

    private static long exchangedBytes(Cluster cluster) {
        return cluster.nodes().stream().mapToLong(WipedNodeIT::exchangedBytes).sum();
    }

    /** Bytes of requests to that node, and of its answers. */
    private static long exchangedBytes(ClusterNode node) {
        return (long) node.metric("peer_anti_entropy_bytes_total");
    }

    private static boolean isUp(ClusterNode node) {
        try {
            return !node.status().getState().equals("STARTING");
        } catch (StatusRuntimeException notYet) {
            return false;
        }
    }

    private static GetRepairStatusResponse repair(ClusterNode node) {
        return node.askAdmin(channel -> RepairServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(Patience.LIMIT)
                .getRepairStatus(GetRepairStatusRequest.getDefaultInstance()));
    }
}
