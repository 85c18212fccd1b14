package dev.quorate.integration.storage;

import static dev.quorate.integration.cluster.Polls.sparingly;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Three real nodes scan, back up and drop a small bucket without reading the large one beside it. {@code -Dlifecycle.full=true} gives that 200,000 keys. */
@ExtendWith(NodeLogs.class)
final class SmallBucketIT {
    private static final int KEYS = Integer.getInteger("keys", Boolean.getBoolean("lifecycle.full") ? 200_000 : 4_000);
    private static final int LARGE_PER_SMALL = 100;
    private static final int SMALL_KEYS = KEYS / LARGE_PER_SMALL;
    private static final int SWEPT_PER_SECOND = 1000;

    @Test
    void aSmallBucketCostsOnlyItsOwnRecords(@TempDir Path folder) throws IOException {
        ClusterPlan plan = ClusterPlan.of(3, Trial.SEED)
                .inThisJvm()
                .withSettings("sweep: {keysPerSecond: " + SWEPT_PER_SECOND + "}\n");
        try (Cluster cluster = Cluster.start(folder, plan);
                QuorateClient client = cluster.client()) {
            cluster.createBucket("small");
            sparingly("no node recovers").until(() -> cluster.sum("recovering_slots") == 0);
            Bucket<String> large = client.bucket("default", Codec.utf8());
            Bucket<String> small = client.bucket("small", Codec.utf8());
            for (int round = 0; round < SMALL_KEYS; round++) {
                String key = "k" + round;
                Starvation.outlastEach(LARGE_PER_SMALL, number -> large.putAsync(key + "/" + number, "v"));
                Starvation.outlast(() -> small.put(key, "v"));
            }
            sparingly("all nodes have runs")
                    .until(() -> cluster.nodes().stream().allMatch(node -> node.metric("storage_runs") > 0));

            // A few entries that were flushed alone have no index, which matters only until the others are in runs too.
            sparingly("the scan reads few records").untilAsserted(() -> {
                double before = cluster.sum("scan_records_read_total");
                assertThat(small.scan().stream().count()).isEqualTo(SMALL_KEYS);
                assertThat(cluster.sum("scan_records_read_total") - before).isLessThan(KEYS / 10.0);
            });
            double beforeBackup = cluster.sum("scan_records_read_total");
            cluster.administer("backup", "create", folder.resolve("backup").toString(), "--bucket", "small");
            assertThat(cluster.sum("scan_records_read_total") - beforeBackup).isBetween(2.0 * SMALL_KEYS, KEYS / 2.0);

            cluster.administer("bucket", "drop", "small", "--yes");
            sparingly("the sweep ends")
                    .until(() -> cluster.sum("sweep_records_removed_total") >= 2 * SMALL_KEYS
                            && cluster.sum("sweep_running") == 0);
            assertThat(cluster.sum("throttle_sweep_delay_seconds_total"))
                    .as("of all nodes, against what one would need for all its records")
                    .isLessThan((double) KEYS / SWEPT_PER_SECOND);
            assertThat(large.scan().stream().count()).isEqualTo(KEYS);
        }
    }
}
