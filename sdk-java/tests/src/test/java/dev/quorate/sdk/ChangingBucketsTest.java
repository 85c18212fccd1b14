package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.Code;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client that runs already, while buckets are created and dropped. */
class ChangingBucketsTest {
    private FakeCluster cluster;
    private QuorateClient client;
    private Bucket<String> carts;

    @BeforeEach
    void start() {
        cluster = new FakeCluster(3);
        cluster.bucketReplicas = 1;
        client = cluster.client();
        carts = client.bucket("carts", Codec.utf8());
        client.bucket("default").get("k");
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        cluster.close();
    }

    @Test
    void aBucketThatTheClientDoesNotKnowYetIsLeftToTheNodes() {
        assertThat(carts.owners("k")).isEmpty();
        cluster.buckets.put("carts", 2);
        carts.put("k", "v");
        assertThat(carts.get("k").value()).isEqualTo("v");
    }

    @Test
    void keysGoToTheirOwnersUnderEachIdOfTheBucket() {
        for (int id = 2; id <= 3; id++) {
            cluster.buckets.put("carts", id);
            cluster.changeRing();
            cluster.time.passes().untilAsserted(() -> {
                for (int i = 0; i < 10; i++) {
                    assertThat(carts.get("k" + i).report().coordinator()).isEqualTo(cluster.owner("carts", "k" + i).id);
                }
            });
        }
    }

    @Test
    void aContextFromBeforeTheDropDoesNotFailAWrite() {
        cluster.buckets.put("carts", 2);
        carts.put("k", "old");
        cluster.buckets.put("carts", 3);
        AtomicBoolean refused = new AtomicBoolean();
        cluster.nodes.forEach(node -> node.reaction = request -> {
            refused.compareAndSet(false, !request.context().isEmpty());
            return request.context().isEmpty()
                    ? new FakeNode.Reaction.Serve()
                    : FakeNode.refuse(Code.INVALID_ARGUMENT, "CONTEXT_INVALID");
        });

        assertThat(carts.put("k", "new").value()).isEqualTo("new");
        assertThat(refused).isTrue();
    }
}
