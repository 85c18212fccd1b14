package dev.quorate.core;

import static dev.quorate.core.ClientCalls.answer;
import static dev.quorate.core.ClientCalls.begun;
import static dev.quorate.core.ClientCalls.delete;
import static dev.quorate.core.ClientCalls.failure;
import static dev.quorate.core.ClientCalls.get;
import static dev.quorate.core.ClientCalls.texts;
import static dev.quorate.core.ClientCalls.values;
import static dev.quorate.core.ClientCalls.write;
import static dev.quorate.core.ClientCalls.wrote;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket.BlindWrites;
import dev.quorate.simulation.world.TestNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Which writes supersede each other, and which become siblings. */
class CausalityTest {
    private final ManualCluster cluster = new ManualCluster(3, 3, BlindWrites.OVERWRITE_SEEN);
    private final NodeId first = cluster.owners("k").get(0);
    private final NodeId second = cluster.owners("k").get(1);
    private final NodeId third = cluster.owners("k").get(2);

    @Test
    void twoClientsThatFoundAKeyAbsentDoNotOverwriteEachOther() {
        Bytes one = answer(get(cluster, first, 3)).contextToken();
        Bytes two = answer(get(cluster, first, 3)).contextToken();
        wrote(cluster, first, ManualCluster.put("k", "apples", one));
        wrote(cluster, first, ManualCluster.put("k", "pears", two));
        wrote(cluster, second, delete("k", one));
        assertThat(values(get(cluster, first, 3))).containsExactlyInAnyOrder("apples", "pears");
    }

    @Test
    void theContextOfAPutDoesNotCoverUnreadSiblings() {
        // Rule A1: clients 1 and 2 read x; 1 puts y; 2 puts z; 2 puts again with what its put returned. y must stay.
        wrote(cluster, first, ManualCluster.put("k", "x", Bytes.EMPTY));
        Bytes read = answer(get(cluster, first, 0)).contextToken();
        wrote(cluster, first, ManualCluster.put("k", "y", read));
        Bytes answered =
                answer(write(cluster, first, ManualCluster.put("k", "z", read))).contextToken();
        wrote(cluster, first, ManualCluster.put("k", "z2", answered));
        assertThat(values(get(cluster, first, 3))).containsExactlyInAnyOrder("y", "z2");
    }

    @Test
    void theContextOfAClientThatWritesAKeyRepeatedlyDoesNotGrow() {
        ClientAnswer last = answer(write(cluster, first, ManualCluster.put("k", "0", Bytes.EMPTY)));
        int length = last.contextToken().length();
        for (int i = 1; i < 50; i++) {
            wrote(cluster, first, ManualCluster.put("another", "between two dots of k", Bytes.EMPTY));
            last = answer(write(cluster, first, ManualCluster.put("k", "" + i, last.contextToken())));
        }
        assertThat(last.contextToken().length()).isLessThan(length + 8);
        assertThat(values(get(cluster, first, 3))).containsExactly("49");
    }

    @Test
    void concurrentWritesBecomeSiblingsAndOneContextResolvesThem() {
        wrote(cluster, first, ManualCluster.put("k", "x", Bytes.EMPTY));
        Bytes read = answer(get(cluster, first, 0)).contextToken();
        wrote(cluster, first, ManualCluster.put("k", "y", read));
        wrote(cluster, second, ManualCluster.put("k", "z", read));
        ClientAnswer both = answer(get(cluster, third, 3));
        assertThat(texts(both)).containsExactlyInAnyOrder("y", "z");
        wrote(cluster, third, ManualCluster.put("k", "yz", both.contextToken()));
        assertThat(values(get(cluster, first, 3))).containsExactly("yz");
    }

    @Test
    void aBlindPutSupersedesWhatItsCoordinatorHolds() {
        wrote(cluster, first, ManualCluster.put("k", "a", Bytes.EMPTY));
        wrote(cluster, first, ManualCluster.put("k", "b", Bytes.EMPTY));
        assertThat(values(get(cluster, first, 3))).containsExactly("b");
    }

    @Test
    void aBlindPutBecomesASiblingIfTheBucketSaysSo() {
        ManualCluster siblings = new ManualCluster(3, 3, BlindWrites.SIBLING);
        NodeId owner = siblings.owners("k").get(0);
        begun(siblings.write(owner, ManualCluster.put("k", "a", Bytes.EMPTY)));
        siblings.deliver();
        begun(siblings.write(owner, ManualCluster.put("k", "b", Bytes.EMPTY)));
        siblings.deliver();
        CompletableFuture<Result<ClientAnswer>> read = siblings.get(owner, "k", 3);
        siblings.deliver();
        assertThat(texts(answer(read))).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void twoPutsThatReadTheSameColdKeyDoNotLoseEachOther() {
        // Rule A3: without the queue both read "absent", and the second's own interval claims the first's dot.
        ManualCluster siblings = new ManualCluster(1, 1, BlindWrites.SIBLING);
        NodeId only = new NodeId(1);
        siblings.node(only).storage.holdReads();
        CompletableFuture<Result<ClientAnswer>> a = siblings.write(only, ManualCluster.put("k", "a", Bytes.EMPTY));
        CompletableFuture<Result<ClientAnswer>> b = siblings.write(only, ManualCluster.put("k", "b", Bytes.EMPTY));
        siblings.node(only).storage.releaseReads();
        assertThat(a).isCompleted();
        assertThat(b).isCompleted();
        assertThat(siblings.node(only).count("updates_queued_total")).isEqualTo(1);
        assertThat(texts(answer(siblings.get(only, "k", 1)))).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void aRepeatedBootNumberIsReplacedBeforeItMintsAKnownDot() {
        // Rule A2: a restored disk repeats a boot number whose dots the others know.
        wrote(cluster, first, ManualCluster.put("k", "old", Bytes.EMPTY));
        Bytes read = answer(get(cluster, second, 3)).contextToken();
        ManualCluster.Node restored = cluster.node(first);
        restored.storage.clear();
        restored.startAs(1);
        assertThat(restored.core().shard().boot()).isEqualTo(TestNode.bootOf(1));
        // The client's context covers a dot that this process never minted. So the write fails with an error instead of
        // being lost in a merge.
        assertThat(failure(write(cluster, first, ManualCluster.put("k", "new", read)))
                        .kind())
                .isEqualTo(Failure.Kind.CONTEXT_INVALID);
        // Once the node has its former write again, it finds that the next dot is used already.
        begun(get(cluster, first, 3));
        cluster.pass(Duration.ofSeconds(1));
        CompletableFuture<Result<ClientAnswer>> put = cluster.write(first, ManualCluster.put("k", "new", Bytes.EMPTY));
        // The time to store the new boot number.
        cluster.pass(Duration.ofMillis(10));
        answer(put);
        assertThat(restored.count("boot_renewals_total")).isEqualTo(1);
        assertThat(restored.core().shard().boot() >>> 32).as("its start number").isEqualTo(2);
        assertThat(values(get(cluster, second, 3))).containsExactly("new");
    }

    @Test
    void aWallClockBeyondTheRangeOfContextsStopsNoWrites() {
        cluster.setWallMillis(4_500_000_000_000L);
        wrote(cluster, first, ManualCluster.put("k", "in 2112", Bytes.EMPTY));
        cluster.setWallMillis(0);
        wrote(cluster, first, ManualCluster.put("k", "in 1970", Bytes.EMPTY));
        assertThat(values(get(cluster, first, 3))).containsExactly("in 1970");
    }
}
