package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.quorate.sdk.QuorateException.Reason;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** One client, one cluster: what is meant for it never reaches another that answers at one of its addresses. */
class ClusterIdentityTest {
    private static void write(QuorateClient client, int writes) {
        Bucket<String> bucket = client.bucket("default", Codec.utf8());
        for (int i = 0; i < writes; i++) {
            bucket.put("k" + i, "v");
            assertThat(bucket.get("k" + i).value()).isEqualTo("v");
        }
    }

    /** Whichever answers first: another start of the program must not write somewhere else. */
    @Test
    void theClusterOfMostSeedsIsMeant() throws Exception {
        try (FakeCluster meant = new FakeCluster(2, "meant");
                FakeCluster other = new FakeCluster(1, "other")) {
            for (int start = 0; start < 10; start++) {
                try (QuorateClient client = meant.builder()
                        .seeds(other.seeds() + "," + meant.seeds())
                        .build()) {
                    write(client, 5);
                }
            }
            assertThat(other.nodes.get(0).received).isEmpty();
        }
    }

    /** The nodes that are meant are starting, and slow; a stranger at one of their addresses answers at once. */
    @Test
    void aStrangerThatAnswersFirstIsNotMeant() throws Exception {
        try (FakeCluster meant = new FakeCluster(2, "meant");
                FakeCluster other = new FakeCluster(1, "other")) {
            CompletableFuture<Void> started = new CompletableFuture<>();
            meant.nodes.forEach(node -> node.tellsTopologyAfter = started);
            try (QuorateClient client =
                    meant.builder().seeds(other.seeds() + "," + meant.seeds()).build()) {
                new ClientProbe(client).awaitNode(other.seeds(), Node::hasAnswered);
                meant.time.advance(Duration.ofMillis(999));
                started.complete(null);

                write(client, 5);
            }
            assertThat(other.nodes.get(0).received).isEmpty();
        }
    }

    @Test
    void ofAsManySeedsTheFirstCounts() throws Exception {
        try (FakeCluster first = new FakeCluster(1, "first");
                FakeCluster second = new FakeCluster(1, "second")) {
            for (int start = 0; start < 5; start++) {
                try (QuorateClient client = first.builder()
                        .seeds(List.of(first.seeds(), second.seeds()))
                        .build()) {
                    write(client, 5);
                }
            }
            assertThat(second.nodes.get(0).received).isEmpty();
        }
    }

    @Test
    void aSeedThatAnotherClusterTookOverIsRefusedByBothNames() throws Exception {
        try (FakeCluster first = new FakeCluster(1, "first");
                FakeCluster second = new FakeCluster(1, "second");
                QuorateClient client = first.client(first.builder().seeds(first.seeds() + "," + second.seeds()))) {
            write(client, 5);
            first.nodes.get(0).kill();
            Bucket<String> bucket = client.bucket("default", Codec.utf8());

            await().untilAsserted(() -> {
                QuorateException failure = catchThrowableOfType(QuorateException.class, () -> bucket.put("k", "v"));
                assertThat(failure.reason()).isEqualTo(Reason.CLUSTER_MISMATCH);
                assertThat(failure.outcomeUnknown()).isFalse();
                assertThat(failure)
                        .hasMessageContaining("belongs to cluster second, this client to first")
                        .hasMessageContaining(second.nodes.get(0).address());
            });
            assertThat(second.nodes.get(0).received).isEmpty();
        }
    }
}
