package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes come back at other addresses. */
class MovedMembersTest {
    private static boolean isUsed(Bucket<String> bucket, FakeNode node) {
        for (int i = 0; i < 50; i++) {
            bucket.get("k" + i);
        }
        return node.count("get") > 0;
    }

    /** By a new ring, or without one: founding nodes have their addresses from their files. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMemberThatComesBackElsewhereIsFollowed(boolean ringChanges) throws Exception {
        try (FakeCluster cluster = new FakeCluster(3);
                QuorateClient client = cluster.client()) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            FakeNode moving = cluster.nodes.get(1);
            await().until(() -> isUsed(bucket, moving));
            String before = moving.address();

            moving.move();
            moving.received.clear();
            if (ringChanges) {
                cluster.changeRing();
            }

            assertThat(moving.address()).isNotEqualTo(before);
            cluster.time.passes().until(() -> isUsed(bucket, moving));
            cluster.time.passes().until(() -> bucket.owners("k").contains("n2 " + moving.address()));
        }
    }

    /** All members are elsewhere; a seed, found again at its old address, tells where. */
    @Test
    void aClusterThatMovedAsAWholeIsFoundThroughASeed() throws Exception {
        try (FakeCluster cluster = new FakeCluster(3)) {
            FakeNode seed = cluster.add("n4");
            cluster.remove(seed); // answers, and is no member
            try (QuorateClient client = cluster.client(cluster.builder().seeds(List.of(seed.address())))) {
                Bucket<String> bucket = client.bucket("default", Codec.utf8());
                bucket.put("k", "v");

                cluster.nodes.forEach(FakeNode::move);

                cluster.time
                        .passes()
                        .ignoreExceptionsInstanceOf(QuorateException.class)
                        .until(() -> bucket.get("k").value().equals("v"));
            }
        }
    }
}
