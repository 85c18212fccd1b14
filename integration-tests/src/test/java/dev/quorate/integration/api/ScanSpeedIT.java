package dev.quorate.integration.api;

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
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Scans three real nodes that are nearly empty, idle, and serving one light client, and asserts on the delay that the nodes publish. A late event loop
 * rightly delays a scan of many keys, so {@code -Dlifecycle.full=true} only prints that delay, and {@code ScanSpeedTest} demands that there is none on
 * virtual time. {@code -Dkeys=200000} gives steadier figures.
 */
@ExtendWith(NodeLogs.class)
final class ScanSpeedIT {
    private static final String TEST = "ScanSpeedIT";
    private static final int KEYS = Integer.getInteger("keys", 5_000);
    private static final ClusterPlan PLAN = ClusterPlan.of(3, Trial.SEED).withSlots(1024);
    private static final int FEW_KEYS = 3;
    private static final int ROUNDS = 3;

    private static final String VALUE = "v".repeat(100);

    @Test
    void aScanOfANearlyEmptyClusterWithManySlotsIsNotDelayed(@TempDir Path folder) throws IOException {
        try (Cluster cluster = Cluster.start(folder, PLAN.inThisJvm());
                QuorateClient client = cluster.client()) {
            scanNearlyEmpty(cluster, client.bucket("default", Codec.utf8()));
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "lifecycle.full", matches = "true")
    void scansOfManyKeysAreCompleteAloneAndBesideAClient(@TempDir Path folder) throws IOException {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try (Cluster cluster = Cluster.start(folder, PLAN);
                QuorateClient client = cluster.client()) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            scanNearlyEmpty(cluster, bucket);

            write(bucket, FEW_KEYS, FEW_KEYS + KEYS);
            report("idle", bucket, FEW_KEYS + KEYS);
            reportDelay(cluster);

            var reads = timer.scheduleWithFixedDelay(() -> bucket.get("k0"), 0, 10, TimeUnit.MILLISECONDS);
            report("beside a light client", bucket, FEW_KEYS + KEYS);
            reportDelay(cluster);
            assertThat(reads.cancel(false)).as("the client ran to the end").isTrue();
        } finally {
            timer.shutdownNow();
        }
    }

    private static void scanNearlyEmpty(Cluster cluster, Bucket<String> bucket) {
        write(bucket, 0, FEW_KEYS);
        // The nodes of a new cluster answer no reads until they have compared their slots.
        sparingly("no node recovers").until(() -> cluster.sum("recovering_slots") == 0);
        report("nearly empty", bucket, FEW_KEYS);
        assertThat(delaySeconds(cluster)).as("delay of a nearly empty cluster").isLessThan(0.01);
    }

    private static void write(Bucket<String> bucket, int first, int endExclusive) {
        Starvation.outlastEach(endExclusive - first, key -> bucket.putAsync("k" + (first + key), VALUE));
    }

    private static void report(String situation, Bucket<String> bucket, int keys) {
        for (int round = 0; round < ROUNDS; round++) {
            long beganNanos = System.nanoTime();
            assertThat(Starvation.<Long>outlast(() -> bucket.scan().stream().count()))
                    .isEqualTo(keys);
            System.out.printf(
                    "%s: %s: %,d keys in %.3f s%n", TEST, situation, keys, (System.nanoTime() - beganNanos) / 1e9);
        }
    }

    private static void reportDelay(Cluster cluster) {
        System.out.printf("%s: the nodes have delayed scans by %.3f s so far%n", TEST, delaySeconds(cluster));
    }

    private static double delaySeconds(Cluster cluster) {
        return cluster.sum("throttle_scan_delay_seconds_total") + cluster.sum("throttle_scan_read_delay_seconds_total");
    }
}
