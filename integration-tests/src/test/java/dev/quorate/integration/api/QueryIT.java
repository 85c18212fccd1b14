package dev.quorate.integration.api;

import static dev.quorate.integration.cluster.Polls.sparingly;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Changes;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Trial;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QueryOptions;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.ScanEntry;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Queries on the cluster that users run, with TLS and several event loops. {@code -Dquery.tombstones=1000000} makes the run of deleted keys longer. */
@ExtendWith(NodeLogs.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class QueryIT {
    private static final int TOMBSTONES = Integer.getInteger("query.tombstones", 10_500);

    /** The tombstones are in one slot, whose pages move one after the other. So the time of a join grows with their number. */
    private static final Duration MOVE_OF_TOMBSTONES = Duration.ofMillis(TOMBSTONES);

    private static Cluster cluster;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        System.out.println("QueryIT: repeat the choices with -Dseed=" + Trial.SEED);
        cluster = Cluster.start(
                folder,
                ClusterPlan.of(3, Trial.SEED)
                        .inThisJvmExcept(2)
                        .withSlots(16)
                        .withSettings("transfer: {purgeDelay: 1s}\n"));
        cluster.createBucket("latest", "--type=latest", "--separator=/", "--write-mode=strict");
        cluster.createBucket("registers", "--type=linearizable", "--separator=/");
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Order(1)
    void aKeyBehindALongRunOfTombstonesIsReachedWithoutATimeout() {
        try (QuorateClient client = cluster.client()) {
            Bucket<String> bucket = client.bucket("latest", Codec.utf8());
            QueriedGroups.writeAll(List.of("queue/a", "queue/z"), key -> bucket.putAsync(key, "v"));
            QueriedGroups.writeAll(
                    IntStream.range(0, TOMBSTONES)
                            .mapToObj(number -> "queue/m" + number)
                            .toList(),
                    bucket::deleteAsync);
            double readBefore = cluster.sum("query_entries_read_total");
            double pagesBefore = cluster.sum("query_pages_total");
            long beganNanos = System.nanoTime();

            for (boolean reverse : List.of(false, true)) {
                QueryOptions two = QueryOptions.DEFAULT.withReverse(reverse).withLimit(2);
                assertThat(bucket.query("queue/", two).stream().map(ScanEntry::key))
                        .containsExactlyElementsOf(
                                reverse ? List.of("queue/z", "queue/a") : List.of("queue/a", "queue/z"));
            }

            System.out.printf(
                    "QueryIT: passed %d tombstones twice in %.1f s and %.0f pages%n",
                    TOMBSTONES, (System.nanoTime() - beganNanos) / 1e9, cluster.sum("query_pages_total") - pagesBefore);
            assertThat(cluster.sum("query_entries_read_total") - readBefore)
                    .as("entries that summaries have not passed")
                    .isLessThan(TOMBSTONES / 10.0);
        }
    }

    @Test
    @Order(2)
    void lastingKeysComeOnceAndInOrderWhileOneNodeIsKilledAndAnotherJoins() throws Exception {
        try (QueriedGroups groups = QueriedGroups.start(cluster, List.of("latest", "registers"))) {
            groups.goOn("all nodes run");

            ClusterNode killed = cluster.node(2);
            groups.budget().strike();
            killed.kill();
            groups.goOn("n2 is killed");

            killed.moveIntoThisJvm();
            killed.start();
            ClusterNode joined = cluster.join(1);
            groups.allowDeletes();
            new Changes("QueryIT", cluster).make("n4 joined", Patience.LIMIT.plus(MOVE_OF_TOMBSTONES), List.of());
            System.out.printf(
                    "QueryIT: the throttle delayed the moves by %.1f s%n",
                    cluster.sum("throttle_transfer_delay_seconds_total"));
            sparingly("n4 answers queries").until(() -> joined.metric("query_entries_read_total") > 0);
            groups.goOn("n4 has joined");

            assertThat(groups.finish()).isEmpty();
        }
    }
}
