package dev.quorate.sdk;

import static dev.quorate.sdk.Calls.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.TextFormat;
import com.google.rpc.Code;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.proto.kv.v1.TransactWriteRequest;
import dev.quorate.sdk.FakeNode.Reaction;
import dev.quorate.sdk.QuorateException.Reason;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a {@link Transaction} sends at each level, and what its errors tell. */
class TransactionErrorsTest {
    private final FakeCluster cluster = new FakeCluster(1);
    private final FakeNode node = cluster.nodes.get(0);
    private QuorateClient client;
    private Bucket<String> bucket;

    @BeforeEach
    void connect() {
        cluster.type = BucketType.BUCKET_TYPE_LINEARIZABLE;
        client = cluster.client();
        bucket = client.bucket("default", Codec.utf8());
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        cluster.close();
    }

    private void upgrade() {
        cluster.level = 12;
        cluster.epoch++;
    }

    private void refuse(Code code, String reason, Map<String, String> details) {
        node.reaction =
                request -> request.kind().equals("commit") || request.kind().equals("atomic read")
                        ? new Reaction.Refuse(FakeNode.status(code, reason, "refused", details))
                        : new Reaction.Serve();
    }

    private Transaction deleting(String... keys) {
        Transaction transaction = client.transaction();
        List.of(keys).forEach(key -> transaction.delete(bucket, key));
        return transaction;
    }

    @Test
    void theOptionsOfLevel12AreSentOnlyAfterTheUpgrade() throws Exception {
        List<Transaction> transactions = List.of(
                deleting("a").increment(bucket, "k", 1, ActionOptions.atLeast(0)),
                deleting("a").increment(bucket, "k", 1, ActionOptions.atMost(0)),
                deleting("a").check(bucket, "k", ActionOptions.ifValue(bucket, "")),
                deleting("a").put(bucket, "k", "v", ActionOptions.DEFAULT.withKeepTtl(true)));
        for (Transaction transaction : transactions) {
            QuorateException refusal = failureOf(transaction.commitAsync());
            assertThat(refusal.reason()).isEqualTo(Reason.NOT_BUILT);
            assertThat(refusal.outcomeUnknown()).isFalse();
            assertThat(refusal).hasMessageContainingAll("has level 11", "need level 12", "kvctl cluster upgrade");
        }
        assertThat(node.commits).isEmpty();

        upgrade();
        transactions.forEach(Transaction::commit);

        assertThat(node.commits)
                .map(commit -> TextFormat.shortDebugString(
                                commit.getActions(1).toBuilder().clearBucket().clearKey())
                        .strip())
                .containsExactly(
                        "increment: 1 at_least: 0",
                        "increment: 1 at_most: 0",
                        "if_value: \"\"",
                        "put: \"v\" keep_ttl: true");
    }

    @Test
    void aRefusalNamesEveryFailedActionInOrder() {
        refuse(
                Code.FAILED_PRECONDITION,
                "PRECONDITION_FAILED",
                Map.of("failed", "at_least:2 if_version:1,3", "action", "1", "condition", "if_version"));
        Transaction transaction = deleting("a", "b", "c", "d");

        for (QuorateException failure : List.of(
                catchThrowableOfType(QuorateException.class, transaction::commit),
                failureOf(transaction.commitAsync()))) {
            assertThat(failure.failed())
                    .containsExactly(
                            new FailedAction(1, "default", "b", "if_version"),
                            new FailedAction(2, "default", "c", "at_least"),
                            new FailedAction(3, "default", "d", "if_version"));
            assertThat(failure.key()).contains("b");
            assertThat(failure).hasMessageStartingWith("the key 'b' in bucket default: refused");
        }
    }

    @Test
    void aNodeOfLevel11NamesOneFailedAction() {
        refuse(Code.FAILED_PRECONDITION, "PRECONDITION_FAILED", Map.of("action", "1", "condition", "if_absent"));

        assertThat(failureOf(deleting("a", "b").commitAsync()).failed())
                .containsExactly(new FailedAction(1, "default", "b", "if_absent"));
    }

    @Test
    void anotherErrorHasAKeyOnlyIfItHasAnAction() {
        refuse(Code.NOT_FOUND, "BUCKET_NOT_FOUND", Map.of("action", "1"));
        QuorateException ofRead = failureOf(client.transactGetAsync(List.of(bucket.item("a"), bucket.item("b")), null));
        refuse(Code.INVALID_ARGUMENT, "REQUEST_INVALID", Map.of("first_outcome", "committed"));
        QuorateException ofId = failureOf(deleting("secret").requestId("once").commitAsync());

        assertThat(ofRead.key()).contains("b");
        assertThat(ofRead.failed()).isEmpty();
        assertThat(ofRead.requestId()).isEmpty();
        assertThat(ofId.key()).isEmpty();
        assertThat(ofId).hasMessageNotContaining("secret");
        assertThat(ofId.requestId()).contains("once");
        assertThat(ofId.details()).containsEntry("first_outcome", "committed");
    }

    @Test
    void theDrawnIdOfAnErrorRepeatsTheCommit() {
        refuse(Code.INTERNAL, "INTERNAL", Map.of());
        Transaction transaction = deleting("a");
        QuorateException unknown = failureOf(transaction.commitAsync());
        node.reaction = request -> new Reaction.Serve();

        deleting("a").requestId(unknown.requestId().orElseThrow()).commit();

        assertThat(unknown.outcomeUnknown()).isTrue();
        assertThat(node.commits.stream().map(TransactWriteRequest::getRequestId).distinct())
                .hasSize(1);
        transaction.commit();
        assertThat(node.commits.stream().map(TransactWriteRequest::getRequestId).distinct())
                .hasSize(2);
    }

    @Test
    void anInterruptedCommitHasItsIdToo() {
        CompletableFuture<Thread> committing = new CompletableFuture<>();
        node.reaction = request -> {
            committing.join().interrupt();
            return new Reaction.Silence();
        };

        QuorateException failure = failureOf(Calls.inBackground(() -> {
            committing.complete(Thread.currentThread());
            return deleting("a").commit();
        }));

        assertThat(failure.reason()).isEqualTo(Reason.INTERRUPTED);
        assertThat(failure.requestId())
                .contains(node.commits.iterator().next().getRequestId().toStringUtf8());
    }

    @Test
    void aFailedCheckOfALeaseIsItsLoss() {
        upgrade();
        Lease lease = bucket.lease("lock", Duration.ofDays(1));
        CompletableFuture<LeaseLostException> loss = new CompletableFuture<>();
        lease.onLost(loss::complete);
        Transaction transaction = deleting("a").whileHeld(lease);

        refuse(Code.FAILED_PRECONDITION, "PRECONDITION_FAILED", Map.of("failed", "if_value:0", "action", "0"));
        assertThat(failureOf(transaction.commitAsync())).isNotInstanceOf(LeaseLostException.class);
        assertThat(lease.isHeld()).isTrue();
        refuse(Code.FAILED_PRECONDITION, "PRECONDITION_FAILED", Map.of("failed", "if_value:0,1", "action", "0"));
        QuorateException failure = failureOf(transaction.commitAsync());

        assertThat(failure)
                .isInstanceOf(LeaseLostException.class)
                .hasMessageContainingAll("wrote nothing", "the lease 'lock'");
        assertThat(failure.details()).containsEntry("lease", "lost");
        assertThat(failure.failed()).hasSize(2);
        assertThat(lease.isHeld()).isFalse();
        assertThat(loss.join()).hasMessageContaining("was lost");
        assertThat(node.commits.iterator().next().getActions(1).getIfValue().toStringUtf8())
                .isEqualTo(bucket.get("lock").value());
    }

    @Test
    void anEmptyTransactionAndAnEmptyReadSendNothing() {
        assertThat(client.transaction().commit()).isEmpty();
        assertThat(client.transaction().commitAsync().join()).isEmpty();
        assertThat(client.transactGet()).isNotNull();

        assertThat(client.counters().requests()).isZero();
    }
}
