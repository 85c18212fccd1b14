package dev.quorate.sdk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.rpc.Code;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.sdk.attempts.Attempts;
import dev.quorate.sdk.attempts.SendLimit;
import dev.quorate.sdk.routing.OwnerOrder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoutingTest {
    private static final List<String> KEYS =
            IntStream.range(0, 50).mapToObj(number -> "k" + number).toList();

    @ParameterizedTest(name = "rows of {0}, {1} replicas of the bucket")
    @CsvSource({"1, 3", "3, 1"})
    void keysGoStraightToTheirOwners(int rowWidth, int bucketReplicas) throws Exception {
        try (FakeCluster cluster = new FakeCluster(3)) {
            cluster.rowWidth = rowWidth;
            cluster.bucketReplicas = bucketReplicas;
            try (QuorateClient client = cluster.client()) {
                Bucket<byte[]> bucket = client.bucket("default");
                await().untilAsserted(() -> {
                    // Until all three are connected, a key may take the way over another node.
                    for (int i = 0; i < 30; i++) {
                        bucket.get("warm" + i);
                    }
                    cluster.nodes.forEach(node -> assertThat(node.received).isNotEmpty());
                });
                cluster.nodes.forEach(node -> node.received.clear());
                for (int i = 0; i < 100; i++) {
                    bucket.get("k" + i);
                }
                for (FakeNode node : cluster.nodes) {
                    assertThat(node.received).allMatch(request -> cluster.owner(request.key()) == node);
                }
                assertThat(cluster.nodes.stream()
                                .mapToInt(node -> node.received.size())
                                .sum())
                        .isEqualTo(100);
            }
        }
    }

    @Test
    void concurrentCallsStayTogetherUntilTheirNodeIsBusy() throws Exception {
        try (FakeCluster cluster = new FakeCluster(3);
                QuorateClient client = cluster.client()) {
            Bucket<byte[]> bucket = client.bucket("default");
            bucket.get("connects");
            ClientProbe probe = new ClientProbe(client);
            cluster.nodes.forEach(probe::awaitGreeting);
            // Until all three have answered, the client does not know their latencies.
            assertThat(nodesAskedByBurst(cluster, probe, bucket, 3, Duration.ofMillis(1)))
                    .isEqualTo(3);

            assertThat(nodesAskedByBurst(cluster, probe, bucket, 40, Duration.ZERO))
                    .isEqualTo(1);
            assertThat(nodesAskedByBurst(cluster, probe, bucket, 600, Duration.ZERO))
                    .isEqualTo(3);
        }
    }

    /** The answers wait until the client has routed all calls. */
    private static long nodesAskedByBurst(
            FakeCluster cluster, ClientProbe probe, Bucket<?> bucket, int calls, Duration latency) {
        CompletableFuture<Void> routed = new CompletableFuture<>();
        for (FakeNode node : cluster.nodes) {
            node.received.clear();
            node.reaction = request -> new FakeNode.Reaction.Delay(routed);
        }
        var reads = IntStream.range(0, calls)
                .mapToObj(number -> bucket.getAsync("k" + number))
                .toList();
        probe.awaitCalls(calls, call -> call.attempts.state() == Attempts.State.OPEN);
        int unlimited = Math.min(calls, SendLimit.MIN_CALLS);
        await().until(() ->
                cluster.nodes.stream().mapToInt(node -> node.received.size()).sum() >= unlimited);
        cluster.time.advance(latency);
        routed.complete(null);
        reads.forEach(CompletableFuture::join);
        return cluster.nodes.stream().filter(node -> !node.received.isEmpty()).count();
    }

    @Test
    void anUnknownBucketIsForTheNodeToRefuse() throws Exception {
        try (FakeCluster cluster = new FakeCluster(3);
                QuorateClient client = cluster.client()) {
            assertThat(client.bucket("elsewhere").get("k").isPresent()).isFalse();
            assertThat(client.bucket("elsewhere").owners("k")).isEmpty();
        }
    }

    @Test
    void aNodeThatIsLeavingIsLeftAlone() throws Exception {
        try (FakeCluster cluster = new FakeCluster(3);
                QuorateClient client = cluster.client()) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            bucket.put("k", "v");
            cluster.nodes.forEach(new ClientProbe(client)::awaitGreeting);
            AtomicReference<FakeNode> leaving = new AtomicReference<>();
            // Whichever node the client prefers begins to leave.
            cluster.nodes.forEach(
                    node -> node.reaction = request -> leaving.compareAndSet(null, node) || leaving.get() == node
                            ? FakeNode.refuse(Code.UNAVAILABLE, "NODE_DRAINING")
                            : new FakeNode.Reaction.Serve());
            assertThat(bucket.get("k").value()).isEqualTo("v");

            leaving.get().received.clear();
            for (int i = 0; i < 20; i++) {
                assertThat(bucket.get("k").value()).isEqualTo("v");
            }
            assertThat(leaving.get().received).isEmpty();
        }
    }

    @Test
    void aNonOwnerServesWhenTheOwnersAreGone() throws Exception {
        try (FakeCluster cluster = new FakeCluster(3)) {
            cluster.rowWidth = 1;
            try (QuorateClient client = cluster.client()) {
                Bucket<String> bucket = client.bucket("default", Codec.utf8());
                bucket.put("k", "v");
                cluster.owner("k").kill();
                assertThat(bucket.get("k").value()).isEqualTo("v");
            }
        }
    }

    @Test
    void aNewerEpochInAGreetingBringsTheNewRing() throws Exception {
        try (FakeCluster cluster = new FakeCluster(3)) {
            cluster.rowWidth = 1;
            try (QuorateClient client = cluster.client()) {
                Bucket<String> bucket = client.bucket("default", Codec.utf8());
                bucket.put("k", "v");
                assertThat(bucket.owners("k")).hasSize(1);
                cluster.rowWidth = 3;
                cluster.epoch = 2;
                cluster.nodes.forEach(FakeNode::breakStreams);
                await().until(() -> client.counters().connectionsLost() == 1);

                cluster.time.passes().untilAsserted(() -> {
                    assertThat(bucket.get("k").value()).isEqualTo("v");
                    assertThat(bucket.owners("k")).hasSize(3);
                });
                FakeNode owner = cluster.owner("k");
                assertThat(bucket.owners("k").get(0)).isEqualTo(owner.id + " " + owner.address());
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"0, PIPELINE", "40, PIPELINE", "100, PIPELINE", "0, UNARY", "40, UNARY"})
    void aNodeGetsTheKeysWhoseDrawIsBelowItsShare(int share, Transport transport) throws Exception {
        try (FakeCluster cluster = new FakeCluster(2)) {
            cluster.west = List.of("n2");
            try (QuorateClient client =
                    cluster.builder().datacenter("east").transport(transport).build()) {
                Bucket<byte[]> bucket = client.bucket("default");
                FakeNode near = cluster.node("n1");
                await().until(() -> keysServedBy(near, bucket).equals(KEYS));

                near.announceShare(share);

                List<String> wanted = KEYS.stream()
                        .filter(key -> OwnerOrder.draw(key.getBytes(UTF_8)) < share)
                        .toList();
                await().untilAsserted(
                                () -> assertThat(keysServedBy(near, bucket)).isEqualTo(wanted));
                assertThat(near.routings).containsOnly("share");
            }
        }
    }

    @Test
    void linearizableKeysStayWithTheirFirstOwnerWhenAllSharesAreEqual() throws Exception {
        try (FakeCluster cluster = new FakeCluster(3)) {
            cluster.type = BucketType.BUCKET_TYPE_LINEARIZABLE;
            cluster.west = List.of("n1");
            cluster.nodes.forEach(node -> node.announceShare(0));
            try (QuorateClient client = cluster.builder().datacenter("east").build()) {
                FakeNode far = cluster.node("n1");
                List<String> its =
                        KEYS.stream().filter(key -> cluster.owner(key) == far).toList();

                await().untilAsserted(() ->
                        assertThat(keysServedBy(far, client.bucket("default"))).isEqualTo(its));
            }
        }
    }

    private static List<String> keysServedBy(FakeNode node, Bucket<?> bucket) {
        return KEYS.stream()
                .filter(key -> bucket.get(key).report().coordinator().equals(node.id))
                .toList();
    }

    @Test
    void aNodeWithoutAShareIsAskedWhenNoOtherIsThere() throws Exception {
        try (FakeCluster cluster = new FakeCluster(3);
                QuorateClient client = cluster.client()) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            bucket.put("k", "v");
            cluster.nodes.get(0).announceShare(0);
            cluster.nodes.get(1).kill();
            cluster.nodes.get(2).kill();
            for (int i = 0; i < 20; i++) {
                assertThat(bucket.get("k").value()).isEqualTo("v");
            }
        }
    }
}
