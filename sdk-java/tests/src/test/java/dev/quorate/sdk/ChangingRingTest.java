package dev.quorate.sdk;

import static dev.quorate.sdk.Calls.inBackground;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Nodes come and go while a client works. */
class ChangingRingTest {
    private static final int KEYS = 50;
    private static final Duration BETWEEN_REFRESHES = Duration.ofMillis(200);

    /** The client may ask for the new ring at once. */
    private static void changeRing(FakeCluster cluster) {
        cluster.time.advance(BETWEEN_REFRESHES);
        cluster.changeRing();
    }

    private static void readAll(Bucket<String> bucket) {
        for (int i = 0; i < KEYS; i++) {
            bucket.get("k" + i);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aClientThatIsIdleHearsOfANewNode(Transport transport) throws Exception {
        try (FakeCluster cluster = new FakeCluster(2)) {
            cluster.rowWidth = 1;
            cluster.bucketReplicas = 1;
            try (QuorateClient client = cluster.builder().transport(transport).build()) {
                Bucket<String> bucket = client.bucket("default", Codec.utf8());
                readAll(bucket);
                FakeNode joined = cluster.add("n3");
                assertThat(ownersOfAll(bucket)).noneMatch(owner -> owner.startsWith("n3 "));
                changeRing(cluster);

                await().untilAsserted(() -> assertThat(ownersOfAll(bucket)).anyMatch(owner -> owner.startsWith("n3 ")));
                await().untilAsserted(() -> {
                    readAll(bucket);
                    assertThat(joined.received).isNotEmpty();
                });
                joined.received.clear();
                readAll(bucket);
                assertThat(joined.received).isNotEmpty().allMatch(request -> cluster.owner(request.key()) == joined);
            }
        }
    }

    private static List<String> ownersOfAll(Bucket<String> bucket) {
        return IntStream.range(0, KEYS)
                .mapToObj(i -> bucket.owners("k" + i).get(0))
                .toList();
    }

    @Test
    void answersTellOfANewRing() throws Exception {
        try (FakeCluster cluster = new FakeCluster(3)) {
            cluster.rowWidth = 1;
            try (QuorateClient client = cluster.client()) {
                Bucket<String> bucket = client.bucket("default", Codec.utf8());
                bucket.put("k", "v");
                cluster.rowWidth = 3;
                cluster.epoch = 2;
                cluster.time.advance(BETWEEN_REFRESHES);
                await().untilAsserted(() -> {
                    assertThat(bucket.get("k").value()).isEqualTo("v");
                    assertThat(bucket.owners("k")).hasSize(3);
                });
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void nothingFailsWhileNodesComeAndGo(Transport transport) throws Exception {
        try (FakeCluster cluster = new FakeCluster(3);
                QuorateClient client = cluster.builder().transport(transport).build()) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            bucket.put("k0", "v");
            AtomicBoolean stop = new AtomicBoolean();
            AtomicIntegerArray done = new AtomicIntegerArray(4);
            ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();
            List<CompletableFuture<Integer>> workers = IntStream.range(0, done.length())
                    .mapToObj(worker -> inBackground(() -> {
                        for (int i = 0; !stop.get(); i++) {
                            String key = "k" + worker + "-" + i % KEYS;
                            try {
                                bucket.put(key, "v" + i);
                                assertThat(bucket.get(key).value()).isEqualTo("v" + i);

                            } catch (RuntimeException | AssertionError failure) {
                                failures.add(failure);
                            }
                            done.incrementAndGet(worker);
                        }
                        return worker;
                    }))
                    .toList();
            for (int round = 4; round <= 6; round++) {
                FakeNode joined = cluster.add("n" + round);
                changeRing(cluster);
                await().until(() -> !joined.received.isEmpty());
                FakeNode leaving = cluster.nodes.get(0);
                cluster.remove(leaving);
                changeRing(cluster);
                await("the client knows")
                        .until(() ->
                                ownersOfAll(bucket).stream().noneMatch(owner -> owner.startsWith(leaving.id + " ")));
                awaitRoundsOfEach(done, 1); // what was sent under the old ring is answered
                leaving.kill();
                // The loss makes the client ask for the ring, which must not hold up the next change.
                await().until(() -> !new ClientProbe(client).has(leaving.address(), Node::isConnected));
            }
            awaitRoundsOfEach(done, 25);
            stop.set(true);
            workers.forEach(CompletableFuture::join);
            assertThat(failures).isEmpty();
        }
    }

    private static void awaitRoundsOfEach(AtomicIntegerArray done, int rounds) {
        int[] before = IntStream.range(0, done.length()).map(done::get).toArray();
        await().until(() ->
                IntStream.range(0, done.length()).allMatch(worker -> done.get(worker) >= before[worker] + rounds));
    }

    @Test
    void aRingThatChangesAllTheTimeIsAskedForNowAndThen() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                QuorateClient client = cluster.client()) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            bucket.put("k", "v");
            FakeNode node = cluster.nodes.get(0);
            int before = node.topologiesAsked.get();

            for (int change = 0; change < 100; change++) {
                cluster.epoch++;
                bucket.get("k"); // its answer has the epoch
                cluster.time.advance(Duration.ofMillis(10));
            }
            assertThat(node.topologiesAsked.get() - before).isBetween(1, 5);

            cluster.rowWidth = 1;
            FakeNode second = cluster.add("n2");
            cluster.epoch++;
            node.tellEpoch();
            cluster.time
                    .passes()
                    .alias("the last change is not missed")
                    .until(() -> IntStream.range(0, KEYS)
                            .anyMatch(i -> bucket.owners("k" + i).get(0).startsWith(second.id)));
        }
    }

    @Test
    void theConnectionToANodeThatHasLeftIsGivenUpAfterAWhile() throws Exception {
        try (FakeCluster cluster = new FakeCluster(3)) {
            try (QuorateClient client = cluster.client()) {
                Bucket<String> bucket = client.bucket("default", Codec.utf8());
                await().untilAsserted(() -> {
                    readAll(bucket);
                    assertThat(cluster.nodes).allMatch(node -> node.openStreams() == 1);
                });
                FakeNode leaving = cluster.nodes.get(2);
                cluster.remove(leaving);
                cluster.rowWidth = 2;
                changeRing(cluster);
                await().until(() -> bucket.owners("k").size() == 2);

                // The first upkeep after five seconds.
                ClientProbe probe = new ClientProbe(client);
                cluster.time.assertHappensAfter(
                        Duration.ofMillis(5500).minus(BETWEEN_REFRESHES),
                        () -> !probe.has(leaving.address(), any -> true));

                await().until(() -> leaving.openStreams() == 0);
                assertThat(cluster.nodes).allMatch(node -> node.openStreams() == 1);
            }
        }
    }
}
