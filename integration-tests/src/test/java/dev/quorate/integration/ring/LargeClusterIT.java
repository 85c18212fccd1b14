package dev.quorate.integration.ring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.cluster.Polls;
import dev.quorate.integration.cluster.Replicas;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.proto.admin.v1.CompactNodeRequest;
import dev.quorate.proto.admin.v1.NodeServiceGrpc;
import dev.quorate.proto.admin.v1.WaitingData;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.Sibling;
import dev.quorate.sdk.Versioned;
import dev.quorate.sdk.WriteOptions;
import dev.quorate.testing.Patience;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster of processes in which a loop has streams to only some of the peers. {@code -Dlarge.nodes=20} sets their number. The nodes that are killed
 * keep the values of keys that are deleted meanwhile, so a collection that came too early would let those return.
 */
@ExtendWith(NodeLogs.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class LargeClusterIT {
    private static final int NODES = Integer.getInteger("large.nodes", 6);
    private static final int LOOPS = 3;
    private static final int KILLED = 3;
    private static final int KEYS = 25 * NODES;
    private static final int REPLICAS = 3;
    private static final ReadOptions ALL_OWNERS =
            ReadOptions.DEFAULT.withR(REPLICAS).withPr(REPLICAS);

    private final List<String> early = keys("early-");
    private final List<String> late = keys("late-");
    private final List<String> deleted = keys("deleted-");
    private final long beganNanos = System.nanoTime();

    @Test
    void itServesWithoutThreeNodesAndCollectsDeletedKeysOnceTheyAreBack(@TempDir Path folder) throws Exception {
        ClusterPlan plan = ClusterPlan.of(NODES, Trial.SEED)
                .withSlots(Integer.highestOneBit(16 * NODES))
                .withSettings(Trial.PROMPT_HINTS + "warmUp: 0s\n");
        try (Cluster cluster = Cluster.prepare(folder, plan)) {
            start(cluster);
            try (QuorateClient client = cluster.client()) {
                Bucket<String> bucket = client.bucket("default", Codec.utf8());
                write(bucket, early, WriteOptions.DEFAULT);
                write(bucket, deleted, WriteOptions.DEFAULT.withW(REPLICAS).withPw(REPLICAS));
                Map<String, Versioned<String>> seen = read(bucket, deleted);
                assertThat(seen.values()).allMatch(Versioned::isPresent);

                List<ClusterNode> killed = killSome(cluster);
                write(bucket, late, WriteOptions.DEFAULT);
                Starvation.outlastEach(
                        deleted, key -> bucket.deleteAsync(key.getBytes(UTF_8), seen.get(key), WriteOptions.DEFAULT));
                report("the others have served writes and deletes");

                for (ClusterNode node : killed) {
                    node.start();
                }
                cluster.awaitReady();
                report("all nodes are back");
                awaitCollection(cluster);
                report("the deleted keys are collected");

                checkContents(cluster, bucket);
            }
            assertThat(cluster.nodes()).allMatch(ClusterNode::alive);
            assertThat(cluster.sum("peer_requests_relayed_total")).isPositive();
            report("%.0f of %d possible streams are open"
                    .formatted(cluster.sum("peer_streams_open"), NODES * (NODES - 1) * LOOPS));
        }
    }

    private void start(Cluster cluster) throws IOException {
        for (ClusterNode node : cluster.nodes()) {
            node.launchedBy("env", "QUORATE_LOOPS=" + LOOPS);
            node.collectQuickly();
        }
        cluster.start();
        report(NODES + " nodes have formed a cluster (seed " + Trial.SEED + ")");
    }

    private List<ClusterNode> killSome(Cluster cluster) throws InterruptedException {
        List<ClusterNode> shuffled = new ArrayList<>(cluster.nodes());
        Collections.shuffle(shuffled, new Random(Trial.SEED));
        List<ClusterNode> killed = shuffled.subList(0, KILLED);
        for (ClusterNode node : killed) {
            node.kill();
        }
        for (ClusterNode survivor : shuffled.subList(KILLED, NODES)) {
            Polls.sparingly(survivor.id() + " misses the killed nodes")
                    .until(() -> killed.stream()
                            .allMatch(node ->
                                    survivor.unreachableBecause(node.id()).isPresent()));
        }
        report(killed.stream().map(ClusterNode::id).toList() + " are killed");
        return killed;
    }

    /** An inspection asks the owners and the first fallbacks of a key, and repairs nothing. Then each node counts the tombstones in its own storage. */
    private void awaitCollection(Cluster cluster) {
        Polls.sparingly("a collection of as many keys as were deleted")
                .atMost(Patience.LIMIT.multipliedBy(3))
                .until(() -> cluster.sum("tombstones_collected_total") >= KEYS);
        for (String key : deleted) {
            Polls.sparingly("no replica holds " + key)
                    .pollDelay(Duration.ZERO)
                    .ignoreException(StatusRuntimeException.class)
                    .until(() -> Replicas.inspect(cluster.node(1), key).getReplicasList().stream()
                            .allMatch(replica -> replica.getError().isEmpty() && !replica.getPresent()));
        }
        for (ClusterNode node : cluster.nodes()) {
            Polls.sparingly(node.id() + " stores no tombstone").until(() -> waitingRecords(node), List::isEmpty);
        }
    }

    private static List<WaitingData> waitingRecords(ClusterNode node) {
        return node.askAdmin(channel -> NodeServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(Patience.LIMIT)
                        .compactNode(CompactNodeRequest.getDefaultInstance()))
                .getWaitingList();
    }

    private void checkContents(Cluster cluster, Bucket<String> bucket) {
        List<String> kept = Stream.concat(early.stream(), late.stream()).toList();
        // A key whose owners were all killed is only in hints until these are delivered.
        Polls.sparingly("all hints are delivered").until(() -> cluster.sum("hints") == 0);
        assertThat(read(bucket, kept))
                .hasSameSizeAs(kept)
                .allSatisfy((key, stored) ->
                        assertThat(stored.siblings()).extracting(Sibling::value).containsOnly(valueOf(key)));
        assertThat(read(bucket, deleted))
                .hasSameSizeAs(deleted)
                .allSatisfy(
                        (key, stored) -> assertThat(stored.siblings()).as(key).isEmpty());
        List<String> scanned = Starvation.outlast(() -> {
            List<String> keys = new ArrayList<>();
            bucket.scan().forEach(entry -> keys.add(entry.key()));
            return keys;
        });
        assertThat(scanned).containsExactlyInAnyOrderElementsOf(kept);
    }

    private static void write(Bucket<String> bucket, List<String> keys, WriteOptions options) {
        Starvation.outlastEach(keys, key -> bucket.putAsync(key.getBytes(UTF_8), valueOf(key), options));
    }

    private static Map<String, Versioned<String>> read(Bucket<String> bucket, List<String> keys) {
        Map<String, Versioned<String>> read = new ConcurrentHashMap<>();
        Starvation.outlastEach(
                keys, key -> bucket.getAsync(key.getBytes(UTF_8), ALL_OWNERS).thenAccept(got -> read.put(key, got)));
        return read;
    }

    private static List<String> keys(String prefix) {
        return IntStream.range(0, KEYS).mapToObj(number -> prefix + number).toList();
    }

    private static String valueOf(String key) {
        return "value of " + key;
    }

    private void report(String step) {
        System.out.printf("LargeClusterIT: after %.0f s, %s%n", (System.nanoTime() - beganNanos) / 1e9, step);
    }
}
