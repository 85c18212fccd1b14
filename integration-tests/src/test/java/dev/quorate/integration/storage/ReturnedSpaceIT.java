package dev.quorate.integration.storage;

import static dev.quorate.integration.cluster.Polls.sparingly;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Changes;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.process.Programs;
import dev.quorate.proto.admin.v1.DiskUsage;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.WriteOptions;
import dev.quorate.testing.Patience;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The files of a node shrink by themselves when it holds less. Expiry waits for collection at its real times, so it needs {@code -Dlifecycle.full=true}. */
@ExtendWith(NodeLogs.class)
final class ReturnedSpaceIT {
    private static final int KEYS = 1000;

    @TempDir
    private Path folder;

    @Test
    void spaceReturnsAfterADropDeletesAndAMove() throws Exception {
        ClusterPlan plan =
                ClusterPlan.of(1, 61).inThisJvmExcept(1).withSlots(16).withSettings("transfer: {purgeDelay: 0ms}\n");
        try (Cluster cluster = startWithFewFiles(plan);
                QuorateClient client = cluster.client()) {
            ClusterNode node = cluster.node(1);
            cluster.createBucket("old");
            Bucket<String> kept = client.bucket("default", Codec.utf8());
            fill(kept, WriteOptions.DEFAULT);
            fill(client.bucket("old", Codec.utf8()), WriteOptions.DEFAULT);
            long full = compacted(cluster, "complete");
            File spare = node.folder().resolve("data/spare").toFile();
            long fullSpare = spare.length();
            long valueBytes = 2L
                    * IntStream.range(0, KEYS).map(key -> value(key).length()).sum();
            DiskUsage usage = node.status().getDiskUsage();
            assertThat(usage.getLiveBytes()).isBetween(valueBytes, 2 * valueBytes);
            assertThat(usage.getInUseBytes()).isGreaterThan(usage.getLiveBytes() + usage.getLogBytes());
            sparingly("the warning about open files")
                    .untilAsserted(() -> assertThat(node.status().getStorageWarningsList())
                            .anyMatch(warning -> warning.contains("open files is low: it is 500")));

            // A half, a quarter and a sixteenth are left. The limits allow for the garbage that an idle node keeps.
            cluster.administer("bucket", "drop", "old", "--yes");
            awaitAtMost(node, 0.7 * full, Patience.LIMIT);

            Starvation.outlastEach(KEYS / 2, key -> kept.deleteAsync("key-" + key));
            awaitAtMost(node, 0.4 * full, Patience.LIMIT);

            cluster.join(3);
            new Changes("ReturnedSpaceIT", cluster).make("one joined", Patience.LIMIT, List.of());
            awaitAtMost(node, 0.18 * full, Patience.LIMIT);
            sparingly("the spare file and the figures follow").untilAsserted(() -> {
                assertThat(spare.length()).isLessThan(fullSpare / 2);
                assertThat(node.metric("storage_live_bytes")).isLessThan(usage.getLiveBytes() / 2.0);
            });
            Starvation.outlastEach(
                    KEYS,
                    key -> kept.getAsync("key-" + key)
                            .thenAccept(found -> assertThat(found.isPresent() ? found.value() : "")
                                    .isEqualTo(key < KEYS / 2 ? "" : value(key))));
        }
    }

    @Test
    @Timeout(value = 45, unit = TimeUnit.MINUTES)
    @EnabledIfSystemProperty(named = "lifecycle.full", matches = "true")
    void spaceReturnsAfterExpiry() throws Exception {
        try (Cluster cluster = Cluster.start(folder, ClusterPlan.of(1, 62));
                QuorateClient client = cluster.client()) {
            fill(client.bucket("default", Codec.utf8()), WriteOptions.DEFAULT.withExpireAfter(Duration.ofSeconds(1)));
            // Values that have expired by now are reported as waiting.
            long full = compacted(cluster, "(complete|not freed yet)");
            assertThat(full).isGreaterThan(1 << 20);
            awaitAtMost(cluster.node(1), 0.01 * full, Duration.ofMinutes(40));
        }
    }

    private Cluster startWithFewFiles(ClusterPlan plan) throws IOException {
        Cluster cluster = Cluster.prepare(folder, plan);
        try {
            cluster.node(1).launchedBy("sh", "-c", "ulimit -n 500 && exec \"$@\"", "sh");
            cluster.start();
            return cluster;
        } catch (IOException | RuntimeException failure) {
            cluster.close();
            throw failure;
        }
    }

    private static void fill(Bucket<String> bucket, WriteOptions options) {
        Starvation.outlastEach(
                KEYS, key -> bucket.putAsync(("key-" + key).getBytes(StandardCharsets.UTF_8), value(key), options));
    }

    /** Of 1 KB and of 4 KB, by turns. */
    private static String value(int key) {
        byte[] random = new byte[key % 2 == 0 ? 750 : 3000];
        new Random(key).nextBytes(random);
        return Base64.getEncoder().encodeToString(random);
    }

    private static long compacted(Cluster cluster, String result) {
        Programs.Ended compacted = cluster.kvctl("node", "compact");
        assertThat(compacted.out()).as("%s", compacted).containsPattern("n1 .* " + result);
        return (long) cluster.node(1).metric("storage_run_file_bytes");
    }

    private static void awaitAtMost(ClusterNode node, double bytes, Duration patience) {
        File runs = node.folder().resolve("data/lmdb/runs").toFile();
        sparingly("the files shrink").atMost(patience).untilAsserted(() -> {
            assertThat(Stream.of(runs.listFiles()).mapToLong(File::length).sum())
                    .isLessThanOrEqualTo((long) bytes);
            assertThat(node.metric("storage_run_file_bytes")).isLessThanOrEqualTo(bytes);
        });
    }
}
