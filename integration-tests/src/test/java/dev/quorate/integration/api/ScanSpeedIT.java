package dev.quorate.integration.api;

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
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Scans three real nodes that are nearly empty, idle, and serving one light client. The times depend on the machine, so the test reports them, and
 * asserts on the delay that the nodes publish. {@code -Dkeys=200000} gives steadier figures.
 */
@ExtendWith(NodeLogs.class)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Extended
final class ScanSpeedIT {
    private static final String TEST = "ScanSpeedIT";
    private static final int KEYS = Integer.getInteger("keys", 5_000);
    private static final int FEW_KEYS = 3;
    private static final int ROUNDS = 3;
    private static final int WRITES_AT_ONCE = 100;
    private static final String VALUE = "v".repeat(100);
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @Test
    void onlyTheHardwareLimitsAScanOfNodesWithTimeToSpare(@TempDir Path folder) throws IOException {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try (Cluster cluster =
                        Cluster.start(folder, ClusterPlan.of(3, Trial.SEED).withSlots(1024));
                QuorateClient client = cluster.authorize(QuorateClient.builder())
                        .seeds(cluster.seeds())
                        .requestTimeout(Trial.TIMEOUT)
                        .build()) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            write(bucket, 0, FEW_KEYS);
            // The nodes of a new cluster answer no reads until they have compared their slots.
            await().atMost(PATIENCE).until(() -> sum(cluster, "recovering_slots") == 0);
            report("nearly empty", bucket, FEW_KEYS);
            assertThat(delaySeconds(cluster))
                    .as("delay of a nearly empty cluster")
                    .isLessThan(0.01);

            write(bucket, FEW_KEYS, FEW_KEYS + KEYS);
            report("idle", bucket, FEW_KEYS + KEYS);
            awaitAScanWithoutDelay(cluster, bucket);

            var reads = timer.scheduleWithFixedDelay(() -> bucket.get("k0"), 0, 10, TimeUnit.MILLISECONDS);
            report("beside a light client", bucket, FEW_KEYS + KEYS);
            awaitAScanWithoutDelay(cluster, bucket);
            assertThat(reads.cancel(false)).as("the client ran to the end").isTrue();
        } finally {
            timer.shutdownNow();
        }
    }

    private static void write(Bucket<String> bucket, int first, int endExclusive) {
        for (int from = first; from < endExclusive; from += WRITES_AT_ONCE) {
            CompletableFuture.allOf(IntStream.range(from, Math.min(from + WRITES_AT_ONCE, endExclusive))
                            .mapToObj(key -> bucket.putAsync("k" + key, VALUE))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        }
    }

    private static void report(String situation, Bucket<String> bucket, int keys) {
        for (int round = 0; round < ROUNDS; round++) {
            long beganNanos = System.nanoTime();
            assertThat(bucket.scan().stream().count()).isEqualTo(keys);
            System.out.printf(
                    "%s: %s: %,d keys in %.3f s%n", TEST, situation, keys, (System.nanoTime() - beganNanos) / 1e9);
        }
    }

    /** Other programs can make a loop late for a while, and then a delay is right. */
    private static void awaitAScanWithoutDelay(Cluster cluster, Bucket<String> bucket) {
        await().atMost(PATIENCE).untilAsserted(() -> {
            double before = delaySeconds(cluster);
            assertThat(bucket.scan().stream().count()).isEqualTo(FEW_KEYS + KEYS);
            assertThat(delaySeconds(cluster)).isEqualTo(before);
        });
    }

    private static double delaySeconds(Cluster cluster) {
        return sum(cluster, "throttle_scan_delay_seconds_total")
                + sum(cluster, "throttle_scan_read_delay_seconds_total");
    }

    private static double sum(Cluster cluster, String metric) {
        return cluster.nodes().stream().mapToDouble(node -> node.metric(metric)).sum();
    }
}
