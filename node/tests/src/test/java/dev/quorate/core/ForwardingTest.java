package dev.quorate.core;

import static dev.quorate.core.ClientCalls.answer;
import static dev.quorate.core.ClientCalls.begun;
import static dev.quorate.core.ClientCalls.failure;
import static dev.quorate.core.ClientCalls.outsider;
import static dev.quorate.core.ClientCalls.texts;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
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

/** Requests to a node that does not own the key. */
class ForwardingTest {

    @Test
    void aNonOwnerForwardsOnce() {
        ManualCluster five = new ManualCluster(5, 3, BlindWrites.OVERWRITE_SEEN);
        NodeId outsider = outsider(five, "k");
        CompletableFuture<Result<ClientAnswer>> put = five.write(outsider, ManualCluster.put("k", "v", Bytes.EMPTY));
        five.deliver();
        assertThat(five.owners("k")).contains(answer(put).report().coordinator());
        CompletableFuture<Result<ClientAnswer>> read = five.get(outsider, "k", 2);
        five.deliver();
        assertThat(texts(answer(read))).containsExactly("v");
        assertThat(five.node(outsider).count("forwarded_total")).isEqualTo(2);
    }

    @Test
    void aNodeThatDoesNotOwnTheKeyStoresNothing() {
        // Rule A10.
        ManualCluster five = new ManualCluster(5, 3, BlindWrites.OVERWRITE_SEEN);
        List<PeerRequest> sent = new ArrayList<>();
        five.hold(message -> {
            sent.add(message.request());
            return false;
        });
        begun(five.write(five.owners("k").get(0), ManualCluster.put("k", "v", Bytes.EMPTY)));
        five.deliver();
        List<PeerReply> replies = new ArrayList<>();
        five.node(outsider(five, "k"))
                .core()
                .router()
                .onPeerRequest(five.owners("k").get(0), sent.get(0), Duration.ofSeconds(1), replies::add);
        assertThat(replies).containsExactly(new PeerReply.Refused(PeerReply.Refusal.NOT_OWNER));
    }

    @Test
    void aForwardedWriteWhoseAnswerIsLostIsUnknownNotRetried() {
        ManualCluster five = new ManualCluster(5, 3, BlindWrites.OVERWRITE_SEEN);
        NodeId outsider = outsider(five, "k");
        five.hold(message -> message.to().equals(outsider));
        CompletableFuture<Result<ClientAnswer>> put = five.write(outsider, ManualCluster.put("k", "v", Bytes.EMPTY));
        five.pass(Duration.ofSeconds(3));
        assertThat(failure(put).kind()).isEqualTo(Failure.Kind.DEADLINE);
        assertThat(five.node(outsider).count("forwarded_again_total")).isZero();
    }

    @Test
    void forwardedOperationsCountAsUnderWay() {
        ManualCluster five = new ManualCluster(5, 3, BlindWrites.OVERWRITE_SEEN);
        NodeId outsider = outsider(five, "k");
        five.hold(message -> message.request() instanceof PeerRequest.Offer);
        begun(five.write(outsider, ManualCluster.put("k", "v", Bytes.EMPTY)));
        five.deliver();
        int underWay = five.owners("k").stream()
                .mapToInt(owner -> five.node(owner).core().shard().operationsInFlight())
                .sum();
        assertThat(underWay).isEqualTo(1);
        five.releaseAll();
        five.owners("k")
                .forEach(owner -> assertThat(five.node(owner).core().shard().operationsInFlight())
                        .isZero());
    }
}
