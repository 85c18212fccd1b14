package dev.quorate.core;

import static dev.quorate.core.ClientCalls.answer;
import static dev.quorate.core.ClientCalls.begun;
import static dev.quorate.core.ClientCalls.failure;
import static dev.quorate.core.ClientCalls.get;
import static dev.quorate.core.ClientCalls.values;
import static dev.quorate.core.ClientCalls.withW;
import static dev.quorate.core.ClientCalls.write;
import static dev.quorate.core.ClientCalls.wrote;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Bucket.BlindWrites;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** When a write is acknowledged, and how it fails without a quorum. */
class QuorumWritesTest {
    private final ManualCluster cluster = new ManualCluster(3, 3, BlindWrites.OVERWRITE_SEEN);
    private final NodeId first = cluster.owners("k").get(0);
    private final NodeId second = cluster.owners("k").get(1);
    private final NodeId third = cluster.owners("k").get(2);

    @Test
    void aPutIsReadFromAnyNode() {
        ClientAnswer put = answer(write(cluster, first, ManualCluster.put("k", "v", Bytes.EMPTY)));
        assertThat(put.report().coordinator()).isEqualTo(first);
        assertThat(put.report().acknowledged()).hasSizeGreaterThanOrEqualTo(2).contains(first);
        for (NodeId node : List.of(first, second, third)) {
            assertThat(values(get(cluster, node, 0))).containsExactly("v");
        }
    }

    @Test
    void readsAndWritesContinueWithinASecondWhenAnOwnerIsSuspended() {
        wrote(cluster, first, ManualCluster.put("k", "before", Bytes.EMPTY));
        cluster.node(second).pause();

        // The first operations detect it: a write has its quorum without the stopped owner, a read asks another one
        // after a while.
        CompletableFuture<Result<ClientAnswer>> write =
                cluster.write(first, ManualCluster.put("k", "after", Bytes.EMPTY));
        cluster.pass(Duration.ofMillis(20));
        assertThat(answer(write).report().acknowledged()).containsExactlyInAnyOrder(first, third);
        CompletableFuture<Result<ClientAnswer>> read = cluster.get(third, "k", 2);
        cluster.pass(Duration.ofMillis(970));
        assertThat(values(read)).containsExactly("after");
        assertThat(cluster.node(first).core().router().peers().reachable(second))
                .isFalse();
        assertThat(cluster.node(first).core().router().peers().unreachableBecause(second))
                .contains("does not answer");

        // From then on no operation waits for it, and operations that need it are refused before anything is written.
        assertThat(answer(get(cluster, first, 2)).report().acknowledged()).doesNotContain(second);
        ClientWrite all = withW("k", "all", "", 1, 3);
        assertThat(failure(cluster.write(first, all)).kind()).isEqualTo(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE);

        cluster.node(second).resume();
        cluster.pass(Duration.ofMillis(500));
        assertThat(cluster.node(first).core().router().peers().reachable(second))
                .isTrue();
        assertThat(answer(write(cluster, first, all)).report().acknowledged()).hasSize(3);
    }

    @Test
    void aWriteIsAcknowledgedOnlyWhenDurableOnTheQuorum() {
        for (NodeId node : List.of(first, second, third)) {
            cluster.node(node).storage.holdSyncs();
        }
        CompletableFuture<Result<ClientAnswer>> put = cluster.write(first, ManualCluster.put("k", "v", Bytes.EMPTY));
        cluster.deliver();
        assertThat(put).isNotDone();
        cluster.node(second).storage.sync();
        cluster.deliver();
        assertThat(put).isNotDone();
        cluster.node(first).storage.sync();
        cluster.deliver();
        assertThat(answer(put).report().acknowledged()).containsExactly(second, first);
    }

    @Test
    void aMergeThatChangesNothingIsAcknowledgedOnlyBehindABarrier() {
        // Rule A4: the state it equals may not be on disk yet.
        ManualCluster.Node replica = cluster.node(second);
        List<PeerRequest> sent = new ArrayList<>();
        cluster.hold(message -> {
            sent.add(message.request());
            return false;
        });
        replica.storage.holdSyncs();
        begun(cluster.write(first, ManualCluster.put("k", "v", Bytes.EMPTY)));
        cluster.deliver();
        List<PeerReply> replies = new ArrayList<>();
        PeerRequest replicate = ((PeerRequest.Offer) sent.get(0)).write();
        replica.core().router().onPeerRequest(first, replicate, Duration.ofSeconds(1), replies::add);
        assertThat(replica.count("replica_merges_unchanged_total")).isEqualTo(1);
        assertThat(replies).isEmpty();
        replica.storage.sync();
        assertThat(replies).singleElement().isInstanceOf(PeerReply.Replicated.class);
    }

    @Test
    void tooFewReachableOwnersIsKnownBeforeAnythingIsWritten() {
        cluster.node(second).disconnect();
        cluster.node(third).disconnect();
        Failure failure = failure(cluster.write(first, ManualCluster.put("k", "v", Bytes.EMPTY)));
        assertThat(failure.kind()).isEqualTo(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE);
        assertThat(failure.kind().nothingWritten()).isTrue();
        assertThat(failure.details()).containsEntry("required", "2").containsEntry("alive", "1");
        cluster.node(second).reconnect();
        assertThat(values(get(cluster, first, 2))).isEmpty();
    }

    @Test
    void aQuorumMissedAtTheDeadlineNamesTheReplicasThatAcknowledged() {
        cluster.hold(message -> message.to().equals(third));
        CompletableFuture<Result<ClientAnswer>> put = cluster.write(first, withW("k", "v", "", 1, 3));
        cluster.pass(Duration.ofMillis(1900));
        assertThat(put).isNotDone();
        cluster.pass(Duration.ofMillis(200));
        Failure failure = failure(put);
        assertThat(failure.kind()).isEqualTo(Failure.Kind.QUORUM_NOT_MET);
        assertThat(failure.kind().nothingWritten()).isFalse();
        assertThat(failure.details()).containsEntry("acknowledged", "2");
        assertThat(failure.details().get("nodes").split(","))
                .containsExactlyInAnyOrder(first.toString(), second.toString());
    }
}
