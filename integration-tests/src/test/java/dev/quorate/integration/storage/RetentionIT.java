package dev.quorate.integration.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.Mode;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.ScanEntry;
import dev.quorate.sdk.WriteOptions;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Buckets of every type with a change feed give their space back at the real times. {@code -Dchanges.full=true} runs this, for 35 minutes. */
@EnabledIfSystemProperty(named = "changes.full", matches = "true")
@ExtendWith(NodeLogs.class)
@Timeout(value = 90, unit = TimeUnit.MINUTES)
final class RetentionIT {
    private static final List<String> TYPES = List.of("siblings", "latest", "linearizable", "counter", "set");
    private static final List<String> KEPT = keys("kept");
    private static final List<String> DELETED = keys("deleted");
    private static final WriteOptions STRICT = WriteOptions.DEFAULT.withMode(Mode.STRICT);
    private static final Duration RETENTION = Duration.ofMinutes(1);

    /** Tombstones and the entries of a feed stay so much longer than the retention. */
    private static final Duration MARGINS = Duration.ofMinutes(20);

    /** A collection begins so long after a record may go. */
    private static final Duration RIPENING = Duration.ofMinutes(10);

    private static final Duration PATIENCE = Duration.ofMinutes(15);

    @Test
    void tombstonesAndTheLogOfChangesGoOnlyAfterTheRetention(@TempDir Path folder) throws Exception {
        try (Cluster cluster = Cluster.start(folder, ClusterPlan.of(3, 141).inThisJvm());
                QuorateClient client = cluster.authorize(QuorateClient.builder())
                        .seeds(cluster.seeds())
                        .requestTimeout(QuorateClient.LONGEST_TIMEOUT)
                        .build()) {
            for (String type : TYPES) {
                cluster.administer("bucket", "create", type, "--type", type, "--changes", RETENTION.toSeconds() + "s");
                KEPT.forEach(key -> write(client, type, key));
                DELETED.forEach(key -> write(client, type, key));
            }
            String reused = DELETED.get(0);
            long formerVersion = client.bucket("linearizable").get(reused).version();
            long beganNanos = System.nanoTime();
            for (String type : TYPES) {
                DELETED.forEach(key ->
                        patiently(() -> client.bucket(type).delete(Codec.utf8().encode(key), STRICT)));
            }
            assertThat(cluster.nodes()).allMatch(node -> node.metric("changes_log_bytes") > 0);

            await("the first collection")
                    .atMost(RETENTION.plus(MARGINS).plus(RIPENING).plus(PATIENCE))
                    .pollInterval(Duration.ofSeconds(10))
                    .ignoreException(StatusRuntimeException.class)
                    .until(() -> cluster.node(1).metric("tombstones_collected_total") > 0);
            assertThat(Duration.ofNanos(System.nanoTime() - beganNanos)).isGreaterThan(RETENTION.plus(MARGINS));
            for (ClusterNode node : cluster.nodes()) {
                await(node.id())
                        .atMost(PATIENCE)
                        .pollInterval(Duration.ofSeconds(5))
                        .ignoreException(StatusRuntimeException.class)
                        .untilAsserted(() -> {
                            assertThat(node.metric("tombstones_collected_total"))
                                    .isGreaterThanOrEqualTo(TYPES.size() * DELETED.size());
                            assertThat(node.metric("changes_log_bytes")).isZero();
                        });
            }

            for (String type : TYPES) {
                assertThat(client.bucket(type).scan().stream().map(ScanEntry::key))
                        .as(type)
                        .containsExactlyInAnyOrderElementsOf(KEPT);
            }
            write(client, "linearizable", reused);
            assertThat(client.bucket("linearizable").get(reused).version()).isGreaterThan(formerVersion);
            assertThat(client.bucket("counter").increment(reused, 1)).isEqualTo(1);
        }
    }

    private static List<String> keys(String prefix) {
        return IntStream.range(0, 20).mapToObj(number -> prefix + number).toList();
    }

    private static void write(QuorateClient client, String type, String name) {
        Bucket<String> bucket = client.bucket(type, Codec.utf8());
        byte[] key = Codec.utf8().encode(name);
        patiently(() -> {
            switch (type) {
                case "counter" -> bucket.increment(key, 7, STRICT);
                case "set" -> bucket.updateSet(key, List.of("item"), List.of(), STRICT);
                default -> bucket.put(key, "value", STRICT);
            }
        });
    }

    /** Nodes refuse a write until they know its bucket, and a strict one while they avoid each other. */
    private static void patiently(Runnable write) {
        await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .ignoreException(QuorateException.class)
                .untilAsserted(write::run);
    }
}
