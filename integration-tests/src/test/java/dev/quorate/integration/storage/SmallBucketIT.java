package dev.quorate.integration.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.Extended;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Trial;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Three real nodes scan, back up and drop a small bucket without reading the large one beside it. {@code -Dlifecycle.full=true} gives that 200,000 keys. */
@ExtendWith(NodeLogs.class)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Extended
final class SmallBucketIT {
    private static final int KEYS = Integer.getInteger("keys", Boolean.getBoolean("lifecycle.full") ? 200_000 : 4_000);
    private static final int WRITES_AT_ONCE = 100;
    private static final int SMALL_KEYS = KEYS / WRITES_AT_ONCE;
    private static final int SWEPT_PER_SECOND = 1000;
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @Test
    void aSmallBucketCostsOnlyItsOwnRecords(@TempDir Path folder) throws IOException {
        ClusterPlan plan =
                ClusterPlan.of(3, Trial.SEED).withSettings("sweep: {keysPerSecond: " + SWEPT_PER_SECOND + "}\n");
        try (Cluster cluster = Cluster.start(folder, plan);
                QuorateClient client = cluster.authorize(QuorateClient.builder())
                        .seeds(cluster.seeds())
                        .requestTimeout(Trial.TIMEOUT)
                        .build()) {
            cluster.administer("bucket", "create", "small");
            await().atMost(PATIENCE).until(() -> sum(cluster, "recovering_slots") == 0);
            Bucket<String> large = client.bucket("default", Codec.utf8());
            Bucket<String> small = client.bucket("small", Codec.utf8());
            for (int round = 0; round < SMALL_KEYS; round++) {
                String key = "k" + round;
                CompletableFuture.allOf(IntStream.range(0, WRITES_AT_ONCE)
                                .mapToObj(number -> large.putAsync(key + "/" + number, "v"))
                                .toArray(CompletableFuture<?>[]::new))
                        .join();
                small.put(key, "v");
            }
            await().atMost(PATIENCE)
                    .until(() -> cluster.nodes().stream().allMatch(node -> node.metric("storage_runs") > 0));

            // A few entries that were flushed alone have no index, which matters only until the others are in runs too.
            await().atMost(PATIENCE).untilAsserted(() -> {
                double before = sum(cluster, "scan_records_read_total");
                assertThat(small.scan().stream().count()).isEqualTo(SMALL_KEYS);
                assertThat(sum(cluster, "scan_records_read_total") - before).isLessThan(KEYS / 10.0);
            });
            double beforeBackup = sum(cluster, "scan_records_read_total");
            cluster.administer("backup", "create", folder.resolve("backup").toString(), "--bucket", "small");
            assertThat(sum(cluster, "scan_records_read_total") - beforeBackup).isBetween(2.0 * SMALL_KEYS, KEYS / 2.0);

            cluster.administer("bucket", "drop", "small", "--yes");
            await().atMost(PATIENCE)
                    .until(() -> sum(cluster, "sweep_records_removed_total") >= 2 * SMALL_KEYS
                            && sum(cluster, "sweep_running") == 0);
            assertThat(sum(cluster, "throttle_sweep_delay_seconds_total"))
                    .as("of all nodes, against what one would need for all its records")
                    .isLessThan((double) KEYS / SWEPT_PER_SECOND);
            assertThat(large.scan().stream().count()).isEqualTo(KEYS);
        }
    }

    private static double sum(Cluster cluster, String metric) {
        return cluster.nodes().stream().mapToDouble(node -> node.metric(metric)).sum();
    }
}
