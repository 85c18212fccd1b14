package dev.quorate.core;

import static dev.quorate.core.ClientCalls.answer;
import static dev.quorate.core.ClientCalls.begun;
import static dev.quorate.core.ClientCalls.failure;
import static dev.quorate.core.ClientCalls.get;
import static dev.quorate.core.ClientCalls.identified;
import static dev.quorate.core.ClientCalls.outsider;
import static dev.quorate.core.ClientCalls.texts;
import static dev.quorate.core.ClientCalls.values;
import static dev.quorate.core.ClientCalls.withSiblings;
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
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Bucket.BlindWrites;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A client that does not know the outcome of its write sends it again, with the same request id. */
class RetriedWritesTest {
    private ManualCluster cluster = new ManualCluster(3, 3, BlindWrites.OVERWRITE_SEEN);
    private final NodeId first = cluster.owners("k").get(0);
    private final NodeId second = cluster.owners("k").get(1);
    private final NodeId third = cluster.owners("k").get(2);

    /** A put that keeps siblings is not offered, so its coordinator stores it whether or not another owner answers. */
    private void storeWithoutOffers() {
        cluster = new ManualCluster(3, 3, BlindWrites.SIBLING);
    }

    @Test
    void aRetryAtTheSameCoordinatorIsTheSameWrite() {
        storeWithoutOffers();
        cluster.hold(message -> !message.to().equals(first));
        ClientWrite attempt1 = identified("k", "v", "id-1", 1);
        CompletableFuture<Result<ClientAnswer>> put = cluster.write(first, attempt1);
        CompletableFuture<Result<ClientAnswer>> joined = cluster.write(first, identified("k", "v", "id-1", 2));
        cluster.pass(Duration.ofSeconds(3));
        assertThat(failure(put).kind()).isEqualTo(Failure.Kind.QUORUM_NOT_MET);
        assertThat(failure(joined).kind()).isIn(Failure.Kind.QUORUM_NOT_MET, Failure.Kind.DEADLINE);
        cluster.hold(message -> false);
        ClientAnswer again = answer(write(cluster, first, identified("k", "v", "id-1", 3)));
        assertThat(cluster.node(first).count("retries_attached_total")).isEqualTo(1);
        assertThat(cluster.node(first).count("retries_driven_total")).isEqualTo(1);
        ClientAnswer known = answer(write(cluster, first, identified("k", "v", "id-1", 4)));
        assertThat(known.report().acknowledged()).isEqualTo(again.report().acknowledged());
        assertThat(cluster.node(first).count("retries_answered_total")).isEqualTo(1);
        assertThat(values(get(cluster, first, 3))).containsExactly("v");
        wrote(cluster, first, ManualCluster.put("k", "w", known.contextToken()));
        assertThat(values(get(cluster, first, 3))).containsExactly("w");
    }

    @Test
    void aRetryAtAnotherNodeNeverReplacesNewerValues() {
        // Rule A11: blind a is applied, the reply is lost; another client reads a and puts b; the retry arrives at
        // another node.
        wrote(cluster, first, identified("k", "a", "id-1", 1));
        Bytes read = answer(get(cluster, first, 3)).contextToken();
        wrote(cluster, first, ManualCluster.put("k", "b", read));
        wrote(cluster, second, identified("k", "a", "id-1", 2));
        assertThat(values(get(cluster, first, 3))).contains("b");
    }

    @Test
    void aRetryWithoutARequestIdReplacesNothing() {
        // Rule A11: the outcome of its first attempt is unknown.
        wrote(cluster, first, ManualCluster.put("k", "b", Bytes.EMPTY));
        wrote(cluster, first, identified("k", "a", "", 2));
        assertThat(values(get(cluster, first, 3))).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void theSameRequestIdIsAppliedOnceHoweverOftenItArrives() {
        wrote(cluster, first, identified("k", "a", "id-1", 1));
        wrote(cluster, first, ManualCluster.put("k", "b", Bytes.EMPTY));
        wrote(cluster, first, identified("k", "a", "id-1", 1));
        assertThat(values(get(cluster, first, 3))).containsExactly("b");
    }

    @Test
    void aRetryRefusedBehindItsFirstAttemptIsUnknown() {
        cluster.hold(message -> !message.to().equals(first));
        begun(cluster.write(first, identified("k", "v", "id-1", 1)));
        for (int i = 0; i < 16; i++) {
            begun(cluster.write(first, identified("k", "v", "id-1", 2)));
        }
        Failure failure = failure(cluster.write(first, identified("k", "v", "id-1", 2)));
        assertThat(failure.kind().nothingWritten()).isFalse();
        assertThat(cluster.node(first).count("retries_refused_total")).isEqualTo(1);
    }

    @Test
    void aRetryOfAMintedWriteThatWaitsTooLongIsUnknown() {
        storeWithoutOffers();
        cluster.hold(message -> !message.to().equals(first));
        CompletableFuture<Result<ClientAnswer>> put = cluster.write(first, identified("k", "v", "id-1", 1));
        cluster.pass(Duration.ofSeconds(3));
        assertThat(failure(put).kind()).isEqualTo(Failure.Kind.QUORUM_NOT_MET);
        List<PeerRequest> sent = new ArrayList<>();
        cluster.hold(message -> {
            sent.add(message.request());
            return true;
        });
        cluster.node(first).storage.holdReads();
        CompletableFuture<Result<ClientAnswer>> retry = cluster.write(first, identified("k", "v", "id-1", 2));
        cluster.pass(Duration.ofSeconds(3));
        assertThat(failure(retry).kind().nothingWritten()).isFalse();
        cluster.node(first).storage.releaseReads();
        cluster.deliver();
        assertThat(sent).isEmpty();
    }

    @Test
    void aRetryOfAMintedWriteThatFindsTheKeysQueueFullIsUnknown() {
        storeWithoutOffers();
        cluster.hold(message -> !message.to().equals(first));
        begun(cluster.write(first, identified("k", "v", "id-1", 1)));
        cluster.pass(Duration.ofSeconds(3));
        cluster.node(first).storage.holdReads();
        for (int i = 0; i < 5000; i++) {
            begun(cluster.write(first, ManualCluster.put("k", "w", Bytes.EMPTY)));
        }
        assertThat(cluster.node(first).count("updates_refused_total")).isPositive();
        CompletableFuture<Result<ClientAnswer>> retry = cluster.write(first, identified("k", "v", "id-1", 2));
        assertThat(failure(retry).kind().nothingWritten()).isFalse();
    }

    @Test
    void aRetryOfAnAnsweredWriteWaitsForTheDiskNoLongerThanItsDeadline() {
        wrote(cluster, first, identified("k", "v", "id-1", 1));
        cluster.node(first).storage.holdSyncs();
        begun(cluster.write(first, ManualCluster.put("another", "v", Bytes.EMPTY)));
        cluster.deliver();
        CompletableFuture<Result<ClientAnswer>> retry = cluster.write(first, identified("k", "v", "id-1", 2));
        assertThat(retry).isNotDone();
        cluster.pass(Duration.ofSeconds(3));
        assertThat(failure(retry).kind()).isEqualTo(Failure.Kind.DEADLINE);
    }

    @Test
    void aRetryIsNotAcknowledgedWithARecordThatLostTheFirstAttempt() {
        storeWithoutOffers();
        // Only this node had the first attempt. Its record was damaged, and replaced by those of the others.
        cluster.hold(message -> !message.to().equals(first));
        begun(cluster.write(first, identified("k", "a", "id-1", 1)));
        cluster.pass(Duration.ofSeconds(3));
        cluster.hold(message -> false);
        cluster.node(first).storage.damageData();
        begun(get(cluster, first, 2));
        cluster.pass(Duration.ofSeconds(3));
        wrote(cluster, second, ManualCluster.put("k", "b", Bytes.EMPTY));
        assertThat(values(get(cluster, first, 3))).containsExactly("b");
        assertThat(failure(write(cluster, first, identified("k", "a", "id-1", 2)))
                        .kind()
                        .nothingWritten())
                .isFalse();
    }

    @Test
    void aRetryThatRequestsSiblingsReadsThemAgain() {
        // The ledger keeps answers of 131072 writes: with their objects they would take too much memory.
        ManualCluster siblings = new ManualCluster(1, 1, BlindWrites.SIBLING);
        NodeId only = new NodeId(1);
        answer(siblings.write(only, withSiblings("k", "a", "id-1", 1)));
        answer(siblings.write(only, ManualCluster.put("k", "b", Bytes.EMPTY)));
        ClientAnswer again = answer(siblings.write(only, withSiblings("k", "a", "id-1", 2)));
        assertThat(texts(again)).containsExactly("a", "b");
        answer(siblings.write(only, ManualCluster.put("k", "ab", again.contextToken())));
        assertThat(texts(answer(siblings.get(only, "k", 1)))).containsExactly("ab");
    }

    @Test
    void aRetryWithALargerWIsReplicatedFurther() {
        cluster.hold(message -> !message.to().equals(first));
        wrote(cluster, first, withW("k", "v", "id-1", 1, 1));
        cluster.hold(message -> false);
        CompletableFuture<Result<ClientAnswer>> retry = write(cluster, first, withW("k", "v", "id-1", 2, 3));
        assertThat(answer(retry).report().acknowledged()).containsExactlyInAnyOrder(first, second, third);
    }

    @Test
    void aRequestIdOfAnotherWriteIsRefused() {
        // With the answer of the first write, the second would be acknowledged without being stored.
        wrote(cluster, first, identified("k", "a", "id-1", 1));
        assertThat(failure(write(cluster, first, identified("k", "b", "id-1", 1)))
                        .kind())
                .isEqualTo(Failure.Kind.REQUEST_INVALID);
        wrote(cluster, first, identified("k", "a", "id-1", 1));
        wrote(cluster, first, identified("another", "b", "id-1", 1));
    }

    @Test
    void aWriteWhoseContextCoversTheEarlierOneIsNoRetry() {
        wrote(cluster, first, identified("k", "on", Bytes.EMPTY, "1", 1));
        wrote(
                cluster,
                first,
                identified("k", "off", answer(get(cluster, first, 1)).contextToken(), "2", 1));
        wrote(
                cluster,
                first,
                identified("k", "on", answer(get(cluster, first, 1)).contextToken(), "1", 1));
        assertThat(values(get(cluster, first, 1))).containsExactly("on");
    }

    @Test
    void aRetriedWriteIsForwardedToTheOwnerThatKnowsIt() {
        ManualCluster five = new ManualCluster(5, 3, BlindWrites.OVERWRITE_SEEN);
        NodeId outsider = outsider(five, "k");
        five.hold(message -> message.to().equals(outsider));
        for (int i = 0; i < 8; i++) {
            begun(five.write(outsider, identified("k", "v" + i, "id-" + i, 1)));
            five.pass(Duration.ofSeconds(3));
        }
        five.hold(message -> false);
        for (int i = 0; i < 8; i++) {
            CompletableFuture<Result<ClientAnswer>> retry =
                    five.write(outsider, identified("k", "v" + i, "id-" + i, 2));
            five.deliver();
            answer(retry);
        }
        long known = 0;
        for (NodeId owner : five.owners("k")) {
            known += five.node(owner).count("retries_answered_total");
            assertThat(five.node(owner).count("replica_merges_total"))
                    .as("work is shared")
                    .isPositive();
        }
        assertThat(known).isEqualTo(8);
    }
}
