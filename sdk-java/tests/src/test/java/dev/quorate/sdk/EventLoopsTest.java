package dev.quorate.sdk;

import static dev.quorate.sdk.Calls.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.sdk.routing.KeySlots;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node with three event loops. */
class EventLoopsTest {
    private static final int LOOPS = 3;
    private static final List<String> KEYS =
            IntStream.range(0, 300).mapToObj(number -> "k" + number).toList();

    private final FakeCluster cluster = new FakeCluster(1);
    private final FakeNode node = withLoops(cluster.nodes.get(0));
    private final QuorateClient client = cluster.client();
    private final Bucket<String> bucket = client.bucket("default", Codec.utf8());

    private static FakeNode withLoops(FakeNode node) {
        node.loops = LOOPS;
        return node;
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        cluster.close();
    }

    @Test
    void aQuietClientHasOneStream() {
        KEYS.forEach(bucket::get);

        assertThat(node.streamsOpened()).isEqualTo(1);
    }

    @Test
    void aBusyClientSendsEachKeyToItsLoopAndClosesAllStreams() {
        reachAllLoops();

        assertThat(node.openStreams()).isEqualTo(LOOPS);
        client.close();
        await().until(() -> node.openStreams() == 0);
    }

    @Test
    void behindAProxyTheFurtherStreamsEndAndCarryNothing() {
        node.ignoresSourcePorts = true;

        cluster.time.passes().until(() -> readAll() && node.streamsOpened() > LOOPS);

        await().until(() -> node.openStreams() == 1);
        assertThat(readAll()).isTrue();
    }

    /** The streams of a node that stops end one after the other, and each speaks only for its own operations. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void theEndOfOneStreamNeverSaysThatWritesOfAnotherWereNotTaken(int stopped) {
        reachAllLoops();
        String key = KEYS.stream()
                .filter(each -> loopOf(each) != stopped)
                .findFirst()
                .orElseThrow();
        node.reaction = request -> new FakeNode.Reaction.ServeInSilence();
        CompletableFuture<Versioned<String>> write = bucket.putAsync(
                key.getBytes(StandardCharsets.UTF_8), "v", WriteOptions.DEFAULT.withTimeout(Duration.ofSeconds(1)));
        await().until(() -> !node.store.values(key).isEmpty());

        node.reaction = request -> FakeNode.refuse(com.google.rpc.Code.UNAVAILABLE, "NODE_DRAINING");
        node.stopLoop(stopped);

        await("the client has retired the further streams").until(() -> node.openStreams() <= 1);
        cluster.time.advance(Duration.ofSeconds(1));

        assertThat(failureOf(write).outcomeUnknown()).isTrue();
    }

    @Test
    void aNodeThatComesBackWithOtherLoopsGetsNewStreams() {
        reachAllLoops();

        node.loops = 2;
        node.restart(true);

        await().until(() -> client.counters().connectionsLost() == 1);

        cluster.time.passes().until(() -> readAll() && node.openStreams() == 2);
    }

    @Test
    void eachLoopIsPingedOnItsOwnStreamAndOneThatIsFrozenMakesTheNodeLate() throws IOException {
        try (FakeCluster two = new FakeCluster(2)) {
            two.west = List.of("n2");
            FakeNode near = withLoops(two.node("n1"));
            try (QuorateClient patient = two.builder()
                    .datacenter("east")
                    .attemptTimeout(Duration.ofSeconds(30))
                    .build()) {
                Bucket<byte[]> ofTwo = patient.bucket("default");
                await().until(() -> {
                    KEYS.stream().map(ofTwo::getAsync).toList().forEach(CompletableFuture::join);
                    return near.readAtLoop.size() == LOOPS;
                });
                String key = KEYS.stream()
                        .filter(each -> loopOf(each) == 1)
                        .findFirst()
                        .orElseThrow();
                near.frozenLoop = 1;
                near.withholdPongs();
                near.reaction = request -> new FakeNode.Reaction.Silence();

                new ClientProbe(patient).awaitGreeting(two.node("n2"));
                CompletableFuture<Versioned<byte[]>> read = ofTwo.getAsync(key);

                // The next ping leaves after 100 ms.
                two.time.assertHappensAfter(
                        Duration.ofMillis(125), () -> patient.counters().retries() == 1);

                assertThat(read.join().report().coordinator()).isEqualTo("n2");
            }
        }
    }

    private void reachAllLoops() {
        await().until(() -> {
            node.readAtLoop.clear();
            return readAll()
                    && node.readAtLoop.size() == LOOPS
                    && node.readAtLoop.entrySet().stream()
                            .allMatch(at -> at.getValue().stream().allMatch(key -> loopOf(key) == at.getKey()));
        });
    }

    /** The answers wait until all are under way, so the node is busy however fast the machine is. */
    private boolean readAll() {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        node.reaction = request -> new FakeNode.Reaction.Delay(begun);
        List<CompletableFuture<Versioned<String>>> reads =
                KEYS.stream().map(bucket::getAsync).toList();
        begun.complete(null);
        return reads.stream().noneMatch(read -> read.join().isPresent());
    }

    private int loopOf(String key) {
        long position =
                new KeySlots(cluster.hashSeed).position(1, KeySlots.NO_SEPARATOR, key.getBytes(StandardCharsets.UTF_8));
        return KeySlots.slot(position, 10) * LOOPS / 1024;
    }
}
