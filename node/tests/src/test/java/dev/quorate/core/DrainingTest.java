package dev.quorate.core;

import static dev.quorate.core.ClientCalls.answer;
import static dev.quorate.core.ClientCalls.failure;
import static dev.quorate.core.ClientCalls.outsider;
import static dev.quorate.core.ClientCalls.withW;
import static dev.quorate.core.ClientCalls.write;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Bucket.BlindWrites;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A node that is asked to stop. */
class DrainingTest {
    private final ManualCluster cluster = new ManualCluster(3, 3, BlindWrites.OVERWRITE_SEEN);
    private final NodeId first = cluster.owners("k").get(0);
    private final NodeId second = cluster.owners("k").get(1);
    private final NodeId third = cluster.owners("k").get(2);

    @Test
    void aDrainingNodeKnowsWhenAllOthersHaveItsAnnouncement() {
        cluster.node(first).core().drain();
        assertThat(cluster.node(first).core().whole().membership().goodbyesUnderWay())
                .isEqualTo(2);
        cluster.deliver();
        assertThat(cluster.node(first).core().whole().membership().goodbyesUnderWay())
                .isZero();

        cluster.node(third).pause();
        cluster.node(second).core().drain();
        cluster.pass(Duration.ofSeconds(2));
        assertThat(cluster.node(second).core().whole().membership().goodbyesUnderWay())
                .isZero();
    }

    @Test
    void aDrainingNodeRefusesClientsButServesItsPeers() {
        Bytes context = answer(write(cluster, first, ManualCluster.put("k", "first", Bytes.EMPTY)))
                .contextToken();
        cluster.node(second).core().drain();
        assertThat(failure(cluster.get(second, "k", 1)).kind()).isEqualTo(Failure.Kind.NODE_DRAINING);
        // With a context it is not offered, and so leaves for all owners before the announcement arrives.
        assertThat(answer(write(cluster, first, ManualCluster.put("k", "v", context)))
                        .report()
                        .acknowledged())
                .contains(second);
    }

    @Test
    void aNodeThatIsStoppedWhileItStartsStaysStopped() {
        ManualCluster.Node node = cluster.node(first);
        node.storage.holdReads();
        node.start();
        assertThat(node.hasStarted()).isFalse();
        node.core().drain();
        node.storage.releaseReads();
        assertThat(node.hasStarted()).isTrue();
        assertThat(node.core().state()).isEqualTo(NodeState.DRAINING);
    }

    /** It has not asked whether its disk is an old copy, nor for the ring or the time. */
    @Test
    void aNodeThatIsStoppedWhileItStartsServesNoPeer() {
        ManualCluster.Node node = cluster.node(first);
        node.storage.holdReads();
        node.start();
        node.core().drain();
        node.storage.releaseReads();

        assertThat(answerOfFirst(PeerRequest.AskDisk.INSTANCE)).isEqualTo(PeerReply.Refused.NOT_READY);
        assertThat(answerOfFirst(new PeerRequest.Inspect(new Key(1, Bytes.utf8("k")))))
                .isEqualTo(PeerReply.Refused.NOT_READY);
    }

    private PeerReply answerOfFirst(PeerRequest request) {
        CompletableFuture<PeerReply> reply = new CompletableFuture<>();
        cluster.node(first).core().router().onPeerRequest(second, request, Duration.ofSeconds(1), reply::complete);
        cluster.deliver();
        return reply.getNow(null);
    }

    @Test
    void aDrainingNodeRefusesForwardedOperations() {
        ManualCluster five = new ManualCluster(5, 3, BlindWrites.OVERWRITE_SEEN);
        NodeId outsider = outsider(five, "k");
        NodeId left = five.owners("k").get(2);
        five.node(five.owners("k").get(0)).core().drain();
        five.node(five.owners("k").get(1)).core().drain();
        CompletableFuture<Result<ClientAnswer>> put = five.write(outsider, withW("k", "v", "", 1, 1));
        CompletableFuture<Result<ClientAnswer>> read = five.get(outsider, "k", 1);
        five.deliver();
        assertThat(answer(put).report().coordinator()).isEqualTo(left);
        assertThat(answer(read).report().coordinator()).isEqualTo(left);
    }
}
