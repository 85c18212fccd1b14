package dev.quorate.sdk;

import static dev.quorate.sdk.Calls.failureOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.sdk.FakeNode.Reaction;
import dev.quorate.sdk.attempts.SendLimit;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The only node answers pings, but no call for the key "slow" until the test lets it. */
class CongestionTest {
    private final FakeCluster cluster = new FakeCluster(1);
    private final FakeNode node = cluster.nodes.get(0);
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private QuorateClient client;
    private ClientProbe probe;
    private Bucket<String> bucket;

    private void connect(boolean backlog) {
        node.backlog = backlog;
        node.reaction = request -> request.key().equals("slow") ? new Reaction.Delay(resumed) : new Reaction.Serve();
        client = cluster.client(cluster.builder());
        probe = new ClientProbe(client);
        bucket = client.bucket("default", Codec.utf8());
        bucket.get("first");
        probe.awaitPong(node);
        node.received.clear();
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        cluster.close();
    }

    private List<CompletableFuture<Versioned<String>>> slowGets(int count, Duration timeout) {
        return IntStream.range(0, count)
                .mapToObj(i -> bucket.getAsync("slow".getBytes(UTF_8), ReadOptions.DEFAULT.withTimeout(timeout)))
                .toList();
    }

    /** A page waits for no limit, and passes the node after all that was sent before it. */
    private void awaitAllThatWasSent() {
        probe.awaitNode(node.address(), Node::isBackedUp);
        await().until(() -> node.count("get") >= SendLimit.MIN_CALLS);
        assertThat(bucket.scan().iterator().hasNext()).isFalse();
    }

    @Test
    void theBacklogOfABusyNodeWaitsInTheClient() {
        connect(true);
        var gets = slowGets(200, Duration.ofSeconds(30));
        awaitAllThatWasSent();
        assertThat(node.count("get")).isEqualTo(SendLimit.MIN_CALLS);

        resumed.complete(null);

        gets.forEach(CompletableFuture::join);
        assertThat(node.count("get")).isEqualTo(200);
    }

    @Test
    void soDoesABacklogOfTransactions() {
        connect(true);
        var commits = IntStream.range(0, 100)
                .mapToObj(i -> client.transaction().delete(bucket, "slow").commitAsync())
                .toList();
        await().until(() -> node.commits.size() >= SendLimit.MIN_CALLS);
        assertThat(bucket.scan().iterator().hasNext()).isFalse();
        assertThat(node.commits).hasSize(SendLimit.MIN_CALLS);

        resumed.complete(null);

        commits.forEach(CompletableFuture::join);
        assertThat(node.commits).hasSize(100);
    }

    /** The first travel in the stream, and the second as unary calls. */
    @ParameterizedTest
    @CsvSource({"16, 4", "30, 3"})
    void aTransactionWeighsAsMuchAsItsKeys(int keys, int sent) {
        connect(true);
        var commits = IntStream.range(0, 10)
                .mapToObj(i -> {
                    Transaction transaction = client.transaction().delete(bucket, "slow");
                    for (int key = 1; key < keys; key++) {
                        transaction = transaction.delete(bucket, "k" + key);
                    }
                    return transaction.commitAsync();
                })
                .toList();
        probe.awaitNode(node.address(), Node::isBackedUp);
        await().until(() -> node.commits.size() >= sent);
        assertThat(bucket.scan().iterator().hasNext()).isFalse();
        assertThat(node.commits).hasSize(sent);

        resumed.complete(null);

        commits.forEach(CompletableFuture::join);
        assertThat(node.commits).hasSize(10);
    }

    @Test
    void callsThatWaitForALockedKeyHoldUpNoOthers() {
        connect(false);
        slowGets(1000, Duration.ofSeconds(30));

        var unused = bucket.getAsync("other");

        await().until(() -> node.count("get") == 1001);
    }

    @Test
    void aLeaseWaitsForNoBacklog() {
        cluster.type = BucketType.BUCKET_TYPE_LINEARIZABLE;
        connect(true);
        slowGets(200, Duration.ofSeconds(30));
        awaitAllThatWasSent();

        assertThat(bucket.lease("lease", Duration.ofHours(1)).isHeld()).isTrue();
    }

    @Test
    void abandonedAttemptsCountUntilTheirAnswersAndAWriteBehindThemHasAKnownOutcome() {
        connect(true);
        var abandoned = slowGets(SendLimit.MIN_CALLS, Duration.ofMillis(50));
        await().until(() -> node.count("get") == SendLimit.MIN_CALLS);
        cluster.time.advance(Duration.ofMillis(60));
        assertThat(abandoned).allMatch(CompletableFuture::isCompletedExceptionally);

        var put = bucket.putAsync("k".getBytes(UTF_8), "v", WriteOptions.DEFAULT.withTimeout(Duration.ofMillis(20)));
        awaitAllThatWasSent();
        cluster.time.advance(Duration.ofMillis(30));

        assertThat(failureOf(put).outcomeUnknown()).isFalse();
        assertThat(failureOf(put)).hasMessageContaining("behind earlier calls");
        resumed.complete(null);
        assertThat(bucket.put("k", "v").report().coordinator()).isEqualTo(node.id);
    }
}
