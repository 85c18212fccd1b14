package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.quorate.sdk.QuorateException.Reason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The client knows a ring whose level is too low. */
class ClusterLevelTest {
    private FakeCluster cluster;
    private FakeNode node;
    private QuorateClient client;
    private Bucket<String> bucket;

    @BeforeEach
    void start() throws Exception {
        cluster = new FakeCluster(1);
        node = cluster.nodes.get(0);
        cluster.level = 10;
        client = cluster.client();
        bucket = client.bucket("default", Codec.utf8());
        failureOf(() -> bucket.get("k"));
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        cluster.close();
    }

    private static QuorateException failureOf(Runnable call) {
        return catchThrowableOfType(QuorateException.class, call::run);
    }

    private void upgrade() {
        cluster.level = 11;
        cluster.epoch++;
    }

    @Test
    void eachCallAsksForTheTopologyAndIsNotSent() {
        for (Runnable call : List.<Runnable>of(
                () -> bucket.get("k"),
                () -> bucket.put("k", "v"),
                () -> bucket.putIfAbsent("k", "v"),
                () -> bucket.update("k", old -> "v"),
                () -> bucket.delete("k"),
                () -> bucket.increment("k"),
                () -> bucket.scan().forEach(entry -> {}))) {
            int asked = node.topologiesAsked.get();
            QuorateException refusal = failureOf(call);
            assertThat(refusal.reason()).isEqualTo(Reason.NOT_BUILT);
            assertThat(refusal.outcomeUnknown()).isFalse();
            assertThat(refusal)
                    .hasMessageContainingAll(
                            "has level 10, and this SDK needs level 11", "nothing was sent", "kvctl cluster upgrade");
            assertThat(node.topologiesAsked).hasValue(asked + 1);
        }
        assertThat(node.operations).isEmpty();
        assertThat(node.scans).isEmpty();
    }

    @Test
    void anUpgradeThatTheClientHasNotHeardOfIsFoundByTheNextCalls() {
        upgrade();

        CompletableFuture.allOf(bucket.putAsync("one", "v"), bucket.putAsync("two", "v"))
                .join();

        assertThat(node.count("put")).isEqualTo(2);
    }

    @Test
    void soIsAMigrationThatKeepsTheEpoch() {
        cluster.level = 11;

        bucket.put("k", "v");

        assertThat(node.store.values("k")).containsExactly("v");
    }

    @Test
    void aTopologyThatWasOnItsWayHidesNoUpgrade() {
        int asked = node.topologiesAsked.get();
        node.tellsTopologyAfter = new CompletableFuture<>();
        var early = bucket.putAsync("early", "v");
        await().until(() -> node.topologiesAsked.get() > asked);
        upgrade();

        var late = bucket.putAsync("late", "v");
        node.tellsTopologyAfter.complete(null);

        late.join();
        assertThat(early).isDone();
        assertThat(node.store.values("late")).containsExactly("v");
    }

    @Test
    void aNodeThatCannotSendTheTopologyIsNotTakenForOneOfALowLevel() {
        node.starting = true;

        QuorateException failure = failureOf(() -> bucket.put("k", "v"));

        assertThat(failure.reason()).isEqualTo(Reason.NODE_STARTING);
        assertThat(failure.retryable()).isTrue();
    }
}
