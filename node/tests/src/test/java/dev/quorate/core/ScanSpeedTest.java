package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.ClientScan.ScanAnswer;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotAllocator;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How long scans of three nodes take. Work takes no virtual time, so all time is that of messages and of the throttle. */
class ScanSpeedTest {
    private static final NodeId FIRST = new NodeId(1);
    private static final int MANY_READS_PER_SECOND = 6_000;

    private ManualCluster cluster;
    private int readsPerSecond;
    private double readsDue;

    private record Scanned(int keys, int pages, int millis) {}

    private void start(int log2Slots, int keys, String value) {
        cluster = new ManualCluster(RingState.of(SlotAllocator.initial(CoreNode.members(3), 3, log2Slots)));
        for (int key = 0; key < keys; key++) {
            var written = cluster.write(FIRST, ManualCluster.put("k" + key, value, Bytes.EMPTY));
            cluster.deliver();
            assertThat(written).isCompletedWithValueMatching(Result.Answered.class::isInstance);
        }
        cluster.pass(Duration.ofSeconds(10));
    }

    /** The nodes measure their clients only while they have background work, so scans run meanwhile. */
    private void beside(int perSecond) {
        readsPerSecond = perSecond;
        for (int window = 0; window < 2; window++) {
            scan("");
            pass(200);
        }
    }

    private void pass(int millis) {
        for (int passed = 0; passed < millis; passed++) {
            for (readsDue += readsPerSecond / 1000.0; readsDue >= 1; readsDue--) {
                var unused = cluster.get(FIRST, "k0", 3);
            }
            cluster.pass(Duration.ofMillis(1));
        }
    }

    /** A page counts as at least a millisecond. */
    private Scanned scan(String prefix) {
        int keys = 0;
        int pages = 0;
        int millis = 0;
        Bytes token = Bytes.EMPTY;
        do {
            ClientScan scan = new ClientScan(
                    "",
                    Bytes.utf8(prefix),
                    ClientScan.Detail.ALL_VALUES,
                    KeyHash.LOWEST,
                    KeyHash.HIGHEST,
                    0,
                    token,
                    Consistency.DEFAULT,
                    OptionalInt.empty());
            CompletableFuture<Result<ScanAnswer>> asked =
                    cluster.node(FIRST).core().router().scan(scan, null).toCompletableFuture();
            for (; !asked.isDone(); millis++) {
                pass(1);
            }
            ScanAnswer page = asked.join().match(answer -> answer, failure -> {
                throw new AssertionError(failure);
            });
            keys += page.keys().size();
            pages++;
            token = page.nextPageToken();
        } while (!token.isEmpty());
        return new Scanned(keys, pages, millis);
    }

    private long count(String counter) {
        return cluster.nodes().stream().mapToLong(node -> node.count(counter)).sum();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 500})
    @Tag("full")
    void isNotDelayedAloneOrBesideALightClientEvenDuringAFlush(int perSecond) {
        start(3, 2_500, "v");
        beside(perSecond);
        cluster.nodes().forEach(node -> node.storage.flushing = true);

        assertThat(scan("")).isEqualTo(new Scanned(2_500, 3, 3));
        assertThat(scan("no key")).isEqualTo(new Scanned(0, 1, 1));
    }

    @Test
    @Tag("full")
    void goesAtItsMinimumRateBesideManyClientsAndWaitsForTheirFlushes() {
        start(3, 2_500, "v");
        beside(MANY_READS_PER_SECOND);

        assertThat(scan("").millis).as("at 25,000 keys a second").isBetween(80, 103);
        assertThat(count("throttle_scan_delay_nanos_total")).isPositive();
        assertThat(scan("no key").millis)
                .as("at 50,000 records a second on each replica")
                .isBetween(15, 50);
        assertThat(count("throttle_scan_read_delay_nanos_total")).isPositive();

        cluster.nodes().forEach(node -> node.storage.flushing = true);
        assertThat(scan("").millis).isGreaterThan(1_000);
        assertThat(count("scan_pages_delayed_total")).isPositive();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 50})
    void ofANearlyEmptyClusterTakesOnePageAndFewRoundTrips(int keys) {
        start(10, keys, "v");
        cluster.messagesTake(Duration.ofMillis(5), Duration.ofMillis(5));

        Scanned scanned = scan("");

        assertThat(scanned.keys).isEqualTo(keys);
        assertThat(scanned.millis).as("five round trips for 1024 slots").isLessThan(60);
        assertThat(scanned.pages).isOne();
    }

    /** The time of a page is over after two steps, so no page may begin with a single slot. */
    @Test
    void ofANearlyEmptyClusterWithDistantNodesTakesFewPages() {
        start(10, 3, "v");
        cluster.messagesTake(Duration.ofMillis(60), Duration.ofMillis(60));

        assertThat(scan("").pages).isLessThanOrEqualTo(4);
    }

    @Test
    @Tag("full")
    void readsLargeValuesLessThanTwiceThoughItAsksForManySlots() {
        start(10, 500, "v".repeat(9_000));

        assertThat(scan("").keys).isEqualTo(500);
        assertThat(count("scan_records_read_total")).as("from two replicas").isLessThan(2 * 2 * 500);
    }
}
