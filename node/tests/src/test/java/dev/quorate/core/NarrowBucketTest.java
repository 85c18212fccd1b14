package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.antientropy.AntiEntropyConfig;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketCatalog;
import dev.quorate.core.storage.LeafSums;
import dev.quorate.core.storage.Table;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A bucket with fewer replicas than the ring costs anti-entropy nothing, and hides no difference (rules.md A20). */
class NarrowBucketTest {
    private static final int KEYS = 30;
    private static final Duration TWO_ROUNDS = Duration.ofMinutes(1);
    private static final AntiEntropyConfig SOON = new AntiEntropyConfig(
            true,
            Duration.ofSeconds(20),
            Duration.ofSeconds(2),
            Duration.ofSeconds(1),
            Duration.ofSeconds(5),
            4,
            50_000,
            32 << 20,
            Duration.ofDays(14));

    private final ManualCluster cluster = new ManualCluster(3, 3, Bucket.BlindWrites.OVERWRITE_SEEN, SOON);

    private void setReplicas(int n) {
        BucketCatalog catalog = BucketCatalog.NONE.or(
                List.of(LifecycleWorld.bucket("default", 1, 3, 0), LifecycleWorld.bucket("narrow", 9, n, 0)));
        cluster.commit(edit -> edit.buckets(catalog));
        cluster.allAdoptTheRing();
        cluster.pass(TWO_ROUNDS);
    }

    private void fill(String bucket, String value) {
        for (int key = 0; key < KEYS; key++) {
            ClientCalls.begun(ClientCalls.write(
                    cluster,
                    new NodeId(1),
                    new ClientWrite(
                            bucket,
                            Bytes.utf8("k" + key),
                            Bytes.utf8(value),
                            Bytes.EMPTY,
                            Consistency.DEFAULT,
                            OptionalInt.empty(),
                            OptionalInt.empty(),
                            false,
                            false,
                            Bytes.EMPTY,
                            1,
                            null)));
        }
    }

    private long leafComparisons() {
        return cluster.nodes().stream()
                .mapToLong(node -> node.count("anti_entropy_leaf_comparisons_total"))
                .sum();
    }

    private void assertOnlyRootsAreComparedWith(int copies) {
        long before = leafComparisons();
        cluster.pass(TWO_ROUNDS);
        assertThat(leafComparisons()).isEqualTo(before);
        assertThat(cluster.nodes().stream()
                        .mapToInt(node -> node.storage.content(Table.DATA).size())
                        .sum())
                .isEqualTo(copies * KEYS);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void writesCauseNoComparisonAndARestartCausesOne(int n) {
        setReplicas(n);
        fill("default", "v");
        fill("narrow", "v");
        assertOnlyRootsAreComparedWith(3 + n);

        cluster.nodes().forEach(ManualCluster.Node::start);
        fill("narrow", "before the sums are known");
        cluster.pass(TWO_ROUNDS);
        fill("narrow", "afterwards");
        assertOnlyRootsAreComparedWith(3 + n);
    }

    @Test
    void anOwnerThatLostItsDiskGetsTheNarrowKeysToo() {
        setReplicas(2);
        fill("narrow", "v");
        cluster.node(2).storage.clear();
        cluster.node(2).start();
        cluster.pass(TWO_ROUNDS);
        assertOnlyRootsAreComparedWith(2);
    }

    @Test
    void wholeLeavesThatAPeerPassesOnForALinkedClusterAreEqualToo() {
        setReplicas(1);
        fill("narrow", "v");
        Shard first = cluster.node(1).core().shard();
        PeerRequest whole = new PeerRequest.CompareLeaves(
                0, LeafSums.LEAVES, first.replica().leaves(0, LeafSums.LEAVES));
        List<PeerReply> replies = new ArrayList<>();
        first.antiEntropy().onPeerRequest(new NodeId(2), whole, replies::add);
        cluster.deliver();
        assertThat(first.replica().holdsRecords()).isTrue();
        assertThat(replies).containsExactly(new PeerReply.LeavesCompared(List.of()));
    }

    @Test
    void anAddedOwnerGetsTheKeysThatWereHiddenFromIt() {
        setReplicas(1);
        fill("narrow", "v");
        setReplicas(2);
        assertOnlyRootsAreComparedWith(2);
    }
}
