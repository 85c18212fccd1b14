package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import com.google.rpc.Code;
import dev.quorate.sdk.FakeNode.Reaction;
import dev.quorate.sdk.QuorateException.Reason;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The client's only seed is a load balancer, and the nodes advertise host names that the client cannot resolve. */
class GatewaysTest {
    private static final WriteOptions LOCAL = WriteOptions.DEFAULT.withConsistency(Consistency.LOCAL_QUORUM);

    private final FakeCluster cluster = new FakeCluster(3);
    private final FakeNode first = cluster.node("n1");
    private final TcpBalancer balancer = new TcpBalancer(cluster.nodes);
    private final QuorateClient.Builder builder =
            cluster.builder().seeds(balancer.address()).hostLookup(this::lookUp);

    private volatile boolean namesResolve;
    private QuorateClient client;

    GatewaysTest() throws IOException {
        cluster.nodes.forEach(node -> node.advertised = node.id + ".invalid:" + node.port());
    }

    private List<InetAddress> lookUp(String host) throws UnknownHostException {
        if (!namesResolve) {
            throw new UnknownHostException(host);
        }
        return List.of(InetAddress.getByName("127.0.0.1"));
    }

    private Bucket<String> connect() {
        client = builder.build();
        return client.bucket("default", Codec.utf8());
    }

    private long count(String kind) {
        return cluster.nodes.stream().mapToLong(node -> node.count(kind)).sum();
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        balancer.close();
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource
    void everyKindOfCallGoesThroughTheSeed(Transport transport) {
        builder.transport(transport);
        Bucket<String> bucket = connect();

        assertThat(bucket.scan().stream()).isEmpty();
        bucket.putIfAbsent("k", "v");
        long retries = client.counters().retries();
        bucket.update("k", old -> old + "!", LOCAL);
        bucket.put("gone", "v");
        bucket.delete("gone");

        assertThat(bucket.get("k").value()).isEqualTo("v!");
        assertThat(bucket.get("gone").isPresent()).isFalse();
        assertThat(bucket.scan().stream().map(ScanEntry::key)).contains("k");
        assertThat(client.counters().retries()).isEqualTo(retries);
    }

    @Test
    void aCallWaitsForOnlyOneOfTheSilentAddressesAndForLessThanItsDeadline() throws IOException {
        try (TcpBalancer silent = new TcpBalancer(List.of())) {
            namesResolve = true;
            cluster.nodes.forEach(
                    node -> node.advertised = silent.address().replace("127.0.0.1", node.id + ".invalid"));
            List<QuorateException.Attempt> failed = new CopyOnWriteArrayList<>();
            builder.requestTimeout(Duration.ofSeconds(9)).listener(new RequestListener() {
                @Override
                public void attemptFailed(Request request, QuorateException.Attempt attempt) {
                    failed.add(attempt);
                }
            });
            Bucket<String> bucket = connect();

            for (int i = 0; i < 20; i++) {
                bucket.put("k" + i, "v");
            }

            assertThat(failed).hasSize(1);
        }
    }

    @Test
    void aReadReachesAnotherNodeWhenTheOneBehindTheSeedDies() {
        Bucket<String> bucket = connect();
        bucket.put("k", "v");
        first.reaction = request -> new Reaction.Silence();
        CompletableFuture<Versioned<String>> read = bucket.getAsync("k");
        await().until(() -> first.count("get") == 1);

        first.kill();

        assertThat(read.join().value()).isEqualTo("v");
    }

    @Test
    void aRefusedWriteIsRetriedThroughTheSeed() {
        first.reaction = request -> first.count("put") < RetryPolicy.MAX_ATTEMPTS
                ? FakeNode.refuse(Code.RESOURCE_EXHAUSTED, "OVERLOADED")
                : new Reaction.Serve();

        connect().put("k", "v");

        assertThat(first.store.values("k")).containsExactly("v");
    }

    @Test
    void aWriteThatMayHaveBeenAppliedIsNotSentAgain() {
        first.reaction = request -> new Reaction.ServeThenBreak();

        QuorateException failure =
                catchThrowableOfType(QuorateException.class, () -> connect().put("k", "v"));

        assertThat(failure.outcomeUnknown()).isTrue();
        assertThat(count("put")).isEqualTo(1);
    }

    @Test
    void aClosedTunnelIsNamedInTheError() throws IOException {
        Bucket<String> bucket = connect();
        bucket.put("k", "v");
        balancer.close();
        await().until(() -> client.counters().connectionsLost() == 1);

        QuorateException failure = catchThrowableOfType(QuorateException.class, () -> bucket.get("k"));

        assertThat(failure.reason()).isEqualTo(Reason.CONNECT_FAILED);
        assertThat(failure).hasMessageContaining(balancer.address());
    }

    @Test
    void aLocalQuorumIsNotSentOnceTheSeedLeadsToAnotherDatacenter() throws IOException {
        cluster.west = List.of("n3");
        builder.datacenter("east");
        Bucket<String> bucket = connect();
        bucket.put("k", "near", LOCAL);

        balancer.switchTo(List.of(cluster.node("n3")));
        await().until(() -> client.counters().connectionsLost() == 1);

        assertThatThrownBy(() -> bucket.put("k", "far", LOCAL)).hasMessageContaining("another datacenter");
        assertThat(bucket.get("k").value()).isEqualTo("near");
    }

    @Test
    void aSeedThatLeadsToAnotherClusterNowGetsNoCalls() throws IOException {
        Bucket<String> bucket = connect();
        bucket.put("k", "v");
        try (FakeCluster other = new FakeCluster(1, "other")) {
            balancer.switchTo(other.nodes);
            await().until(() -> client.counters().connectionsLost() == 1);

            assertThatThrownBy(() -> bucket.put("k", "w")).hasMessageContaining("belongs to cluster other");
            assertThat(other.node("n1").received).isEmpty();
        }
    }

    @Test
    void theStreamOfANewTokenMayEndAtAnotherNode() {
        Bucket<String> bucket = connect();
        bucket.put("k", "v");
        first.greetsAsNode = "n2";
        first.boot++;

        client.rotateToken("next");
        bucket.put("k", "w");

        assertThat(first.streamsOpened()).isEqualTo(2);
        assertThat(client.counters().connectionsLost()).isZero();
    }

    @Test
    void aFrozenStreamIsReplacedAlthoughOtherCallsAreAnswered() {
        builder.requestTimeout(Duration.ofSeconds(2));
        Bucket<String> bucket = connect();
        await().ignoreException(QuorateException.class).untilAsserted(() -> bucket.put("k", "v"));

        cluster.nodes.forEach(FakeNode::freezeStreams);

        await().ignoreException(QuorateException.class)
                .until(() -> bucket.get("k").isPresent());
    }

    @Test
    void aStreamThatIsNeverGreetedIsReplaced() {
        Bucket<String> bucket = connect();
        bucket.put("k", "v");
        first.greets = false;
        first.breakStreams();
        await().until(() -> first.streamsOpened() == 2);

        await().ignoreException(QuorateException.class)
                .until(() -> bucket.get("k").isPresent());
    }

    @Test
    void callsGoOnWhenTheStreamOfANewTokenIsNeverGreeted() {
        Bucket<String> bucket = connect();
        bucket.put("k", "v");
        first.greets = false;

        client.rotateToken("next");

        assertThat(bucket.get("k").value()).isEqualTo("v");
        assertThat(client.counters().connectionsLost()).isZero();
    }

    @Test
    void aFrozenStreamOfAnEarlierTokenDoesNotHoldUpTheNextToken() {
        builder.requestTimeout(Duration.ofSeconds(2));
        Bucket<String> bucket = connect();
        await().ignoreException(QuorateException.class).untilAsserted(() -> bucket.put("k", "v"));
        first.freezeStreams();
        client.rotateToken("second");
        await().until(() -> first.streamsOpened() >= 2);

        client.rotateToken("third");

        await().until(() -> first.streamsOpened() >= 3);
        assertThat(client.counters().connectionsLost()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void aWriteLeavesADrainingNodeThatKeepsItsConnection(Transport transport) {
        builder.transport(transport);
        first.reaction = request -> FakeNode.refuse(Code.UNAVAILABLE, "NODE_DRAINING");

        connect().put("k", "v");

        assertThat(first.count("put")).isEqualTo(1);
        assertThat(cluster.node("n2").count("put")).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource
    void theClientLeavesANodeWithoutAShare(Transport transport) {
        builder.transport(transport);
        Bucket<String> bucket = connect();
        assertThat(bucket.put("k", "v").report().coordinator()).isEqualTo("n1");

        first.announceShare(0);

        await().until(() -> bucket.put("k", "w").report().coordinator().equals("n2"));
        assertThat(client.counters().connectionsLost()).isZero();
    }

    @Test
    void callsUnderWayFinishOnTheConnectionThatTheClientHasLeft() {
        Bucket<String> bucket = connect();
        CompletableFuture<Void> synced = new CompletableFuture<>();
        first.reaction = request -> new Reaction.Delay(synced);
        CompletableFuture<Versioned<String>> write = bucket.putAsync("k", "v");
        await().until(() -> first.count("put") == 1);

        first.announceShare(0);
        await().until(() -> cluster.node("n2").streamsOpened() == 1);
        synced.complete(null);

        assertThat(write.join().report().coordinator()).isEqualTo("n1");
        assertThat(count("put")).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource
    void aReadAtALateNodeIsHedgedOnTheNewConnection(Transport transport) {
        builder.transport(transport).attemptTimeout(Duration.ofSeconds(30));
        first.offersPings = true;
        first.reaction = request -> {
            first.withholdPongs();
            return new Reaction.Silence();
        };

        assertThat(connect().get("k").report().coordinator()).isNotEqualTo("n1");
        assertThat(client.counters().connectionsLost()).isZero();
    }

    @Test
    void theClientReconnectsAtMostOnceASecondWhenNoNodeHasAShare() {
        cluster.nodes.forEach(node -> node.announceShare(0));
        long startNanos = System.nanoTime();
        Bucket<String> bucket = connect();

        for (int i = 0; i < 100; i++) {
            bucket.put("k", "v");
        }

        long seconds = Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
        assertThat(cluster.nodes.stream().mapToLong(FakeNode::streamsOpened).sum())
                .isBetween(2L, 2 + seconds);
    }

    @Test
    void retriesPauseWhileTheSeedLeadsOnlyToDrainingNodes() {
        List<Long> times = new CopyOnWriteArrayList<>();
        cluster.nodes.forEach(node -> node.reaction = request -> {
            times.add(System.nanoTime());
            return FakeNode.refuse(Code.UNAVAILABLE, "NODE_DRAINING");
        });

        assertThatThrownBy(() -> connect().put("k", "v")).hasMessageContaining("NODE_DRAINING");

        assertThat(Duration.ofNanos(times.get(5) - times.get(4))).isGreaterThanOrEqualTo(Duration.ofMillis(80));
    }

    @Test
    void callsGoToTheOwnersOnceTheseCanBeReached() {
        Bucket<String> bucket = connect();
        bucket.put("k", "v");

        namesResolve = true;

        await().until(() -> !bucket.get("k").report().coordinator().equals(first.id));
    }

    @Test
    void aNewRingArrivesThroughTheSeed() {
        Bucket<String> bucket = connect();
        bucket.put("k", "v");

        cluster.buckets.put("new", 2);
        cluster.changeRing();

        await().until(() -> !client.bucket("new").owners("k").isEmpty());
    }
}
