package dev.quorate.integration.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.FormerRelease;
import dev.quorate.integration.process.InProcessKvctl;
import dev.quorate.integration.process.Programs;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.Outcome;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.testing.Patience;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with several event loops, whose number changes between starts. */
@ExtendWith(NodeLogs.class)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class LoopsIT {
    private static final Map<String, String> VALUES =
            IntStream.range(0, 500).boxed().collect(Collectors.toMap(number -> "k" + number, number -> "v" + number));

    @TempDir
    private Path folder;

    /** One node, so that no replica can make up for a loss. */
    @Test
    void nothingIsLostWhenItIsKilledUnderLoadAndStartsWithOtherLoops() throws Exception {
        try (Cluster cluster = Cluster.prepare(folder, ClusterPlan.plaintext(1, Trial.SEED))) {
            ClusterNode node = cluster.node(1);
            SteadyWriter writer = new SteadyWriter(cluster);
            for (int loops : List.of(4, 1, 3, 2)) {
                start(cluster, loops);
                assertThat(node.metric("loops")).isEqualTo(loops);
                writer.checkAll();
                if (loops != 2) {
                    writer.writeUntilKilled(node);
                }
            }
        }
    }

    private static final class SteadyWriter {
        private static final int BEFORE_THE_KILL = 8_000;
        private static final String PADDING = "x".repeat(500);

        private final Cluster cluster;
        private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
        private final AtomicInteger next = new AtomicInteger();

        SteadyWriter(Cluster cluster) {
            this.cluster = cluster;
        }

        void writeUntilKilled(ClusterNode node) throws InterruptedException {
            int enough = next.get() + BEFORE_THE_KILL;
            try (QuorateClient client =
                    QuorateClient.builder().seeds(cluster.seeds()).build()) {
                Bucket<String> bucket = client.bucket("default", Codec.utf8());
                int before = acknowledged.size();
                IntStream.range(0, 64).forEach(user -> write(bucket, node));
                await().until(() -> next.get() > enough && acknowledged.size() > before + BEFORE_THE_KILL / 2);
                node.kill();
            }
        }

        private void write(Bucket<String> bucket, ClusterNode node) {
            String key = "k" + next.incrementAndGet();
            var unused = bucket.putAsync(key, key + PADDING).whenCompleteAsync((written, failure) -> {
                if (failure == null) {
                    acknowledged.add(key);
                }
                if (node.alive()) {
                    write(bucket, node);
                }
            });
        }

        void checkAll() {
            try (QuorateClient client = cluster.client()) {
                Set<String> stored = new HashSet<>();
                client.bucket("default", Codec.utf8()).scan().forEach(entry -> stored.add(entry.key()));
                assertThat(acknowledged.stream().filter(key -> !stored.contains(key)))
                        .isEmpty();
            }
        }
    }

    @Test
    void theSdkReachesTheLoopOfEachKey() throws Exception {
        try (Cluster cluster = Cluster.start(
                folder,
                ClusterPlan.plaintext(1, Trial.SEED).withSettings("loops: 4\n").inThisJvm())) {
            ClusterNode node = cluster.node(1);
            try (QuorateClient client = cluster.client()) {
                Bucket<String> bucket = client.bucket("default", Codec.utf8());
                await().ignoreExceptionsMatching(Starvation::explains).until(() -> {
                    double passed = node.metric("operations_passed_total");
                    bucket.multiPut(VALUES).values().forEach(Outcome::orElseThrow);
                    return node.metric("operations_passed_total") == passed;
                });
            }
            assertThat(InProcessKvctl.run(
                                    folder,
                                    Map.of(),
                                    "--timeout",
                                    Patience.LIMIT.toSeconds() + "s",
                                    "cluster",
                                    "status",
                                    "-e",
                                    node.clientAddress())
                            .out())
                    .containsPattern("\\d+% of 4");
        }
    }

    @Test
    void thePreviousReleaseOpensTheDataAfterAKillAndWithOtherLoops() throws Exception {
        try (Cluster cluster = Cluster.prepare(folder, ClusterPlan.plaintext(1, Trial.SEED))) {
            ClusterNode node = cluster.node(1);
            String former = FormerRelease.PREVIOUS.classPath();
            node.install(former);
            cluster.start();
            node.launchedBy("env", "QUORATE_LOOPS=4");
            cluster.restartWith(node, Programs.THIS_RELEASE);
            try (QuorateClient client = cluster.client()) {
                Bucket<String> bucket = client.bucket("default", Codec.utf8());
                VALUES.forEach((key, value) -> Starvation.outlast(() -> bucket.put(key, value)));
            }

            node.kill();
            node.install(former);
            start(cluster, 3);
            try (QuorateClient client = cluster.client()) {
                Bucket<String> bucket = client.bucket("default", Codec.utf8());
                assertThat(VALUES)
                        .allSatisfy((key, value) -> assertThat(Starvation.outlast(() -> bucket.get(key))
                                        .value())
                                .isEqualTo(value));
            }
        }
    }

    private static void start(Cluster cluster, int loops) throws Exception {
        cluster.node(1).launchedBy("env", "QUORATE_LOOPS=" + loops);
        cluster.start();
    }
}
