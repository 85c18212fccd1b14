package dev.quorate.integration.datacenters;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.quorate.benchmarks.load.Recording;
import dev.quorate.benchmarks.report.Latencies;
import dev.quorate.integration.cluster.Changes;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.cluster.Replicas;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.FormerRelease;
import dev.quorate.integration.process.Programs;
import dev.quorate.proto.admin.v1.GetClusterRequest;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.GetPlanResponse;
import dev.quorate.proto.admin.v1.StageChangeRequest;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.Consistency;
import dev.quorate.sdk.Mode;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.Versioned;
import dev.quorate.sdk.WriteOptions;
import dev.quorate.testing.Patience;
import io.grpc.ManagedChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** One cluster over several datacenters. {@code -Ddistance.requests=1000} measures latencies more exactly, and of 3+3 too. */
@ExtendWith(NodeLogs.class)
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class DatacentersIT {
    private static final Duration ROUND_TRIP = Duration.ofMillis(40);
    private static final int REQUESTS = Integer.getInteger("distance.requests", 30);
    private static final int NEAR_KEYS = 30;
    private static final List<String> EAST = List.of("n1", "n2", "n3");
    private static final String DISTANT = "replication: {hedgeAfter: 200ms, standInAfter: 500ms}\n";
    private static final ReadOptions READ =
            ReadOptions.DEFAULT.withMode(Mode.STRICT).withTimeout(Trial.TIMEOUT);
    private static final WriteOptions WRITE =
            WriteOptions.DEFAULT.withMode(Mode.STRICT).withTimeout(Trial.TIMEOUT);

    @TempDir
    private Path folder;

    @Test
    void threeDatacentersSurviveTheLossOfOneAndReadNearCopies() throws Exception {
        Cluster cluster = Cluster.prepare(
                folder,
                ClusterPlan.plaintext(9, Trial.SEED)
                        .withSlots(16)
                        .inDatacenters(3, "east", "west", "north")
                        .withPeersProxied()
                        .inThisJvmExcept(1, 2, 3)
                        .withSettings(DISTANT + Trial.PROMPT_HINTS
                                + "buckets: [{name: default, id: 1, writeMode: strict}]\n"));
        try (Trial trial = Trial.start("datacenters", cluster, 4, () -> spread(cluster))) {
            // East had all voters of the first ring.
            await("a voter in each datacenter")
                    .pollInterval(Duration.ofMillis(100))
                    .until(() -> {
                        GetClusterResponse seen = Changes.ask(
                                cluster.node(4), stub -> stub.getCluster(GetClusterRequest.getDefaultInstance()));
                        return seen.getNewVotersCount() == 0
                                && seen.getVotersList().stream()
                                                .filter(EAST::contains)
                                                .count()
                                        == 1;
                    });
            List<ClusterNode> east = List.copyOf(cluster.nodes().subList(0, 3));
            trial.fault("east is killed");
            for (ClusterNode node : east) {
                node.kill();
            }

            trial.phase("east stays away");
            trial.goOnFor(500);
            Changes.ask(
                    cluster.node(4),
                    stub -> stub.stageChange(StageChangeRequest.newBuilder()
                            .setChange(Changes.weight(cluster.node(4), 2))
                            .build()));

            trial.phase("east comes back");
            for (ClusterNode node : east) {
                node.moveIntoThisJvm();
                node.start();
            }
            cluster.awaitReady();
            trial.endLoad();
            trial.awaitEqual();
            trial.judge();

            cluster.links().distance(ROUND_TRIP, cluster.plan().datacenters());
            compareLevels(cluster, "1+1+1");
            awaitNearReads(cluster.node(1));
        }
    }

    @Test
    void aClusterThatNeverChangedItsRingKeepsItsKeysInAMigrationAndAfterTheNextPlan() throws Exception {
        String former = FormerRelease.PREVIOUS.classPath();
        try (Cluster cluster = Cluster.prepare(
                folder, ClusterPlan.plaintext(4, 1).withSlots(16).inDatacenters(3, "east", "west"))) {
            cluster.nodes().forEach(node -> node.install(former));
            cluster.startWithoutUpgrade();
            List<String> keys =
                    IntStream.range(0, 200).mapToObj(key -> "k" + key).toList();
            keys.forEach(key -> Replicas.put(cluster.node(1), key, "v"));
            Replicas.awaitEqual(cluster.node(1), keys, Patience.LIMIT);
            Changes.Ring first = Changes.ring(cluster.node(1));

            for (ClusterNode node : cluster.nodes()) {
                assertThat(node.stop()).isZero();
                node.moveIntoThisJvm();
                node.install(Programs.THIS_RELEASE);
                cluster.configure(node.number(), cluster.plan().permittingMigration());
            }
            cluster.start();
            assertThat(cluster.nodes())
                    .allSatisfy(node -> assertThat(Changes.ring(node)).isEqualTo(first));
            hasAll(cluster, keys);
            spread(cluster);
            Replicas.awaitEqual(cluster.node(1), keys, Patience.LIMIT);
            hasAll(cluster, keys);
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "distance.requests", matches = "[0-9]+")
    void aLocalQuorumOfThreeAndThreeCountsOnlyItsDatacenter() throws Exception {
        try (Cluster cluster = Cluster.start(
                folder,
                ClusterPlan.plaintext(6, 2)
                        .withReplicas(6)
                        .inDatacenters(3, "east", "west")
                        .withPeersProxied()
                        .withSettings(DISTANT + "buckets: [{name: default, id: 1, n: 6, r: 4, w: 4}]\n"))) {
            cluster.links().distance(ROUND_TRIP, cluster.plan().datacenters());
            compareLevels(cluster, "3+3");
        }
    }

    /** Plans and commits: only then has every slot an owner in each datacenter. */
    private static void spread(Cluster cluster) {
        long all = cluster.plan().datacenters().stream().distinct().count();
        assertThat(datacentersOfRows(cluster)).anyMatch(count -> count < all);
        Changes changes = new Changes("datacenters", cluster);
        GetPlanResponse plan = changes.plan(List.of());
        assertThat(plan.getWarningsList()).anyMatch(warning -> warning.contains("kvctl repair start"));
        changes.commit(plan);
        System.out.printf(
                "datacenters: %d moves in %d ms%n",
                plan.getMovesCount(), changes.awaitDone(Patience.LIMIT).toMillis());
        assertThat(datacentersOfRows(cluster)).containsOnly(all);
    }

    private static List<Long> datacentersOfRows(Cluster cluster) {
        return Changes.ring(cluster.node(1)).rows().stream()
                .map(row -> cluster.nodes().stream()
                        .filter(node -> row.contains(node.id()))
                        .map(node -> cluster.plan().datacenters().get(node.number() - 1))
                        .distinct()
                        .count())
                .toList();
    }

    private static void hasAll(Cluster cluster, List<String> keys) {
        try (QuorateClient client = cluster.client()) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            for (String key : keys) {
                assertThat(Starvation.outlast(() -> bucket.get(key, READ)).orElse("missing"))
                        .as(key)
                        .isEqualTo("v");
            }
        }
    }

    private static void compareLevels(Cluster cluster, String shape) {
        try (QuorateClient client = QuorateClient.builder()
                .seeds(cluster.seeds())
                .datacenter("east")
                .build()) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            for (Consistency level : List.of(Consistency.QUORUM, Consistency.LOCAL_QUORUM)) {
                Set<String> counted = new TreeSet<>();
                timed(
                        shape + ", " + level + " put",
                        key -> counted.addAll(Starvation.outlast(() -> bucket.put(
                                        Codec.utf8().encode(key), level.name(), WRITE.withConsistency(level)))
                                .report()
                                .nodes()));
                Duration median = timed(shape + ", " + level + " get", key -> {
                    Versioned<String> found = Starvation.outlast(() -> bucket.get(key, READ.withConsistency(level)));
                    assertThat(found.value()).isEqualTo(level.name());
                    counted.addAll(found.report().nodes());
                });
                if (level == Consistency.QUORUM) {
                    assertThat(median).isGreaterThanOrEqualTo(ROUND_TRIP);
                } else {

                    assertThat(counted).isSubsetOf(EAST);
                }
            }
        }
    }

    /**
     * By plain calls to one node, which has to forward two thirds of them. Far owners take the keys that a near one does not ask for after a start or a limp,
     * so this waits for twice as many keys as chance would give to east. {@code DatacentersTest} checks on virtual time that no near read waits for a far node.
     */
    private static void awaitNearReads(ClusterNode asked) {
        Set<Integer> far = IntStream.range(0, NEAR_KEYS).boxed().collect(Collectors.toCollection(TreeSet::new));
        asked.askClientPort(channel -> await("east serves the reads")
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptionsMatching(Starvation::explains)
                .until(
                        () -> {
                            far.removeIf(key -> isReadInEast(channel, "distant-" + key));
                            return far.size();
                        },
                        left -> left < NEAR_KEYS / 3));
    }

    private static boolean isReadInEast(ManagedChannel channel, String key) {
        GetRequest.Builder get = GetRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
        get.getOptionsBuilder().setR(1);
        var report = KvServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(Patience.LIMIT)
                .get(get.build())
                .getReport();
        return EAST.contains(report.getCoordinator()) && EAST.containsAll(report.getNodesList());
    }

    /** Prints the latencies, and returns their median. */
    private static Duration timed(String what, Consumer<String> request) {
        Histogram nanos = Recording.emptyHistogram();
        for (int i = 0; i < REQUESTS; i++) {
            long began = System.nanoTime();
            request.accept("distant-" + i);
            nanos.recordValue(System.nanoTime() - began);
        }
        System.out.printf("datacenters: %-30s %s%n", what, Latencies.of(nanos).text());
        return Duration.ofNanos(nanos.getValueAtPercentile(50));
    }
}
