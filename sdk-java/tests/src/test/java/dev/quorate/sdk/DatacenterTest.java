package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A client of a cluster with n1 and n2 in east, and n3 in west. */
class DatacenterTest {
    private static final ReadOptions READ = ReadOptions.DEFAULT.withConsistency(Consistency.LOCAL_QUORUM);
    private static final WriteOptions WRITE = WriteOptions.DEFAULT.withConsistency(Consistency.LOCAL_QUORUM);

    private final FakeCluster cluster = new FakeCluster(3);

    DatacenterTest() {
        cluster.west = List.of("n3");
    }

    @AfterEach
    void close() throws IOException {
        cluster.close();
    }

    @Test
    void callsPreferTheNearOwner() {
        try (QuorateClient client = cluster.builder().datacenter("west").build()) {
            Bucket<byte[]> bucket = client.bucket("default");
            bucket.get("connects", READ);
            for (int i = 0; i < 50; i++) {
                bucket.get("k" + i);
            }
            assertThat(cluster.node("n3").received).hasSize(51);
        }
    }

    @Test
    void onlyALocalQuorumFailsWithItsDatacenter() {
        try (QuorateClient client = cluster.client(cluster.builder().datacenter("west"))) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            bucket.put(Codec.utf8().encode("k"), "v", WRITE);
            cluster.node("n3").kill();

            assertThatThrownBy(() -> bucket.get("k", READ)).isInstanceOf(QuorateException.class);
            assertThatThrownBy(() -> bucket.put(Codec.utf8().encode("k"), "w", WRITE))
                    .isInstanceOf(QuorateException.class);
            assertThat(cluster.node("n1").received).isEmpty();
            assertThat(cluster.node("n2").received).isEmpty();
            assertThat(bucket.get("k").value()).isEqualTo("v");
        }
    }

    @Test
    void aLocalQuorumNeedsADatacenterOfTheCluster() {
        try (QuorateClient without = cluster.client();
                QuorateClient mistyped = cluster.builder().datacenter("wets").build()) {
            assertThatThrownBy(() -> without.bucket("default").get("k", READ))
                    .hasMessageContainingAll("[east, west]", "has none", "Builder.datacenter");
            assertThatThrownBy(() -> mistyped.bucket("default").get("k", READ)).hasMessageContaining("'wets'");
        }
    }

    @Test
    void aWriteThatIsRefusedUnsentDoesNotBlockItsKey() {
        try (QuorateClient client = cluster.client()) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            bucket.put("k", "learns the ring");
            assertThatThrownBy(() -> bucket.put(Codec.utf8().encode("k"), "refused", WRITE))
                    .hasMessageContaining("Builder.datacenter");

            bucket.put("k", "later");
            assertThat(bucket.get("k").value()).isEqualTo("later");
        }
    }

    @Test
    void theOnlyDatacenterNeedNotBeNamed() {
        cluster.west = List.of();
        try (QuorateClient client = cluster.client()) {
            assertThat(client.bucket("default").get("k", READ).isPresent()).isFalse();
        }
    }
}
