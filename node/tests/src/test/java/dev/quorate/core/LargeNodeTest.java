package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.antientropy.AntiEntropyConfig;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketCatalog;
import dev.quorate.core.storage.LeafRebuild;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.StoredRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** Background work costs what it has to do, however many other records a node holds. Slow messages stand in for the hours that it takes there. */
class LargeNodeTest {
    private static final NodeId FIRST = new NodeId(1);
    private static final NodeId THIRD = new NodeId(3);
    private static final AntiEntropyConfig SOON = new AntiEntropyConfig(
            true,
            Duration.ofSeconds(30),
            Duration.ofSeconds(2),
            Duration.ofSeconds(1),
            Duration.ofSeconds(20),
            4,
            50_000,
            32 << 20,
            Duration.ofDays(14));

    private final ManualCluster cluster = new ManualCluster(3, 3, Bucket.BlindWrites.OVERWRITE_SEEN, SOON);

    LargeNodeTest() {
        setBuckets(BucketCatalog.NONE.or(List.of(
                LifecycleWorld.bucket("default", 1, 3, 0),
                LifecycleWorld.bucket("small", 8, 3, 0),
                LifecycleWorld.bucket("narrow", 9, 2, 0))));
        cluster.pass(Duration.ofSeconds(20));
    }

    private void setBuckets(BucketCatalog catalog) {
        cluster.commit(edit -> edit.buckets(catalog));
        cluster.allAdoptTheRing();
    }

    private void drop(int bucketId) {
        setBuckets(cluster.committedRing().buckets().without(bucketId));
    }

    private void fill(String bucket, int keys) {
        for (int key = 0; key < keys; key++) {
            ClientCalls.wrote(
                    cluster,
                    FIRST,
                    new ClientWrite(
                            bucket,
                            Bytes.utf8("k" + key),
                            Bytes.utf8("v"),
                            Bytes.EMPTY,
                            Consistency.DEFAULT,
                            OptionalInt.empty(),
                            OptionalInt.empty(),
                            false,
                            false,
                            Bytes.EMPTY,
                            1,
                            null));
        }
    }

    private long count(String counter) {
        return cluster.nodes().stream().mapToLong(node -> node.count(counter)).sum();
    }

    private int records(NodeId node) {
        return cluster.node(node).storage.content(Table.DATA).size();
    }

    @Test
    void aScanAndADropReadOnlyTheRecordsOfTheirBucket() {
        fill("default", 200);
        fill("small", 5);
        ClientScan scan = new ClientScan(
                "small",
                Bytes.EMPTY,
                ClientScan.Detail.KEY,
                KeyHash.LOWEST,
                KeyHash.HIGHEST,
                0,
                Bytes.EMPTY,
                Consistency.DEFAULT,
                OptionalInt.empty());
        var page = cluster.node(FIRST).core().router().scan(scan, null).toCompletableFuture();
        cluster.pass(Duration.ofSeconds(1));
        assertThat(page)
                .isCompletedWithValueMatching(
                        result -> result.match(answer -> answer.keys().size() == 5, failure -> false));
        assertThat(count("scan_records_read_total")).as("from two replicas").isEqualTo(10);

        var storage = cluster.node(FIRST).storage;
        storage.pagesOf(1);
        int before = storage.scans(Table.DATA);
        drop(8);
        cluster.pass(Duration.ofSeconds(1));
        assertThat(records(FIRST)).isEqualTo(200);
        assertThat(storage.scans(Table.DATA) - before).isLessThan(10);
    }

    @Test
    void aSweepReturnsForABucketThatIsDroppedHalfwayAlsoAfterARestart() {
        fill("small", 40);
        fill("narrow", 40);
        int all = records(FIRST);
        var storage = cluster.node(FIRST).storage;
        storage.pagesOf(20);
        storage.holdReads();
        drop(8);
        drop(9);
        storage.releaseReads();
        storage.holdReads();
        cluster.pass(Duration.ofMillis(10));
        assertThat(records(FIRST)).isEqualTo(all - 20);

        cluster.node(FIRST).crash();
        storage.releaseReads();
        cluster.node(FIRST).start();
        cluster.pass(Duration.ofSeconds(1));
        assertThat(records(FIRST)).isZero();
    }

    private void thirdMisses(int keys) {
        cluster.node(THIRD).disconnect();
        fill("default", keys);
        cluster.pass(Duration.ofSeconds(2));
        cluster.node(THIRD).reconnect();
    }

    @Test
    void exchangesWaitForHintsThatTakeSeveralIntervals() {
        // The second node has no hints, and so no reason to wait.
        thirdMisses(150);
        cluster.node(2).disconnect();
        cluster.node(FIRST).storage.pagesOf(1);
        cluster.messagesTake(Duration.ofMillis(150), Duration.ofMillis(150));

        cluster.pass(SOON.interval().plusSeconds(15));
        assertThat(records(THIRD)).isBetween(1, 149);
        cluster.pass(Duration.ofMinutes(3));

        assertThat(records(THIRD)).isEqualTo(150);
        assertThat(count("anti_entropy_keys_compared_total")).isZero();
    }

    @Test
    void anExchangeSkipsTheSlotsThatBecameEqualWhileItReadTheFirst() {
        thirdMisses(200);
        cluster.node(2).disconnect();
        cluster.hold(message -> message.request() instanceof PeerRequest.SyncRange);
        cluster.pass(Duration.ofSeconds(1));
        cluster.node(FIRST).core().shard().antiEntropy().repair(THIRD);
        cluster.pass(Duration.ofSeconds(15));
        assertThat(records(THIRD)).as("by hints").isEqualTo(200);

        cluster.releaseAll();
        cluster.pass(Duration.ofSeconds(2));
        assertThat(count("anti_entropy_keys_compared_total"))
                .as("one slot of eight")
                .isBetween(1L, 50L);
    }

    @Test
    void aRestartedNodeFindsTheShareOfANarrowBucketWithoutComparingRecords() {
        fill("default", 100);
        fill("narrow", 50);
        cluster.node(FIRST).start();
        cluster.pass(Duration.ofMinutes(1));

        assertThat(cluster.node(FIRST).count("anti_entropy_leaf_comparisons_total"))
                .isPositive();
        assertThat(cluster.node(FIRST).count("anti_entropy_keys_compared_total"))
                .isZero();
    }

    @Test
    void aLeafOfManyPagesIsCheckedInOnePassWhileItChanges() {
        fill("default", 1);
        var storage = cluster.node(FIRST).storage;
        LocalReplica replica = cluster.node(FIRST).core().shard().replica();
        StoredRecord record = new RecordCodec()
                .decode(storage.content(Table.DATA).values().iterator().next());
        for (int key = 1; key <= 10; key++) {
            assertThat(replica.records().commit(new KeyHash(0, key), null, record))
                    .isCompleted();
        }
        storage.pagesOf(2);
        int before = storage.scans(Table.DATA);
        List<LeafRebuild.Rebuilt> results = new ArrayList<>();

        replica.rebuild().rebuild(0, results::add);
        assertThat(results).as("other work gets a turn after the first page").isEmpty();
        assertThat(replica.records().remove(new KeyHash(0, 1), record)).isCompleted();
        assertThat(replica.records().remove(new KeyHash(0, 9), record)).isCompleted();
        cluster.pass(Duration.ofMillis(10));

        assertThat(results).extracting(LeafRebuild.Rebuilt::outcome).containsExactly(LeafRebuild.LeafState.SOUND);
        assertThat(storage.scans(Table.DATA) - before).isEqualTo(5);
    }
}
