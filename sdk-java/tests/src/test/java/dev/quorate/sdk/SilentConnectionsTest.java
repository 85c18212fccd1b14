package dev.quorate.sdk;

import static dev.quorate.sdk.Calls.failureOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.sdk.attempts.Attempts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A client that has been idle meets a node that has frozen meanwhile, or a connection that the network has forgotten. */
class SilentConnectionsTest {
    private static final Duration IDLE = Duration.ofMillis(1_001);

    private final FakeCluster cluster = new FakeCluster(1);
    private final ManualTime time = cluster.time;
    private final FakeNode node = cluster.nodes.get(0);
    private final TcpBalancer nat = new TcpBalancer(List.of(node));
    private final QuorateClient.Builder builder =
            cluster.builder().attemptTimeout(Duration.ofMillis(500)).retryReserve(1);
    private final List<TcpBalancer> nats = new ArrayList<>(List.of(nat));
    private QuorateClient client;
    private ClientProbe probe;
    private Bucket<String> bucket;

    SilentConnectionsTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        client.close();
        for (TcpBalancer each : nats) {
            each.close();
        }
        cluster.close();
    }

    private void connect() {
        client = builder.build();
        probe = new ClientProbe(client);
        bucket = client.bucket("default", Codec.utf8());
        bucket.get("k");
        cluster.nodes.forEach(each -> probe.awaitPong(each.advertised == null ? each.address() : each.advertised));
    }

    private void connectThroughNatAndIdle(String type) {
        cluster.type = BucketType.valueOf("BUCKET_TYPE_" + type);
        node.advertised = nat.address();
        builder.seeds(nat.address());
        connect();
        time.advance(IDLE);
    }

    private void awaitHeld(int calls) {
        probe.awaitCalls(calls, call -> call.attempts.state() == Attempts.State.HELD);
    }

    private List<CompletableFuture<Versioned<String>>> readsAndWrites() {
        var calls = IntStream.range(0, 20)
                .mapToObj(i -> i % 2 == 0 ? bucket.getAsync("k" + i) : bucket.putAsync("k" + i, "v"))
                .toList();
        probe.awaitCalls(
                20,
                call -> call.attempts.state() == Attempts.State.HELD
                        || ClientProbe.mainExchange(call).wasSent());
        return calls;
    }

    @ParameterizedTest
    @EnumSource
    void writesShareOnePingAndReadsPassThem(Transport transport) {
        builder.transport(transport);
        connect();
        time.advance(IDLE);
        node.withholdPongs();

        var writes = List.of(bucket.putAsync("a", "1"), bucket.putAsync("a", "2"), bucket.putAsync("b", "1"));
        awaitHeld(2);
        bucket.get("c");
        assertThat(node.count("put")).isZero();
        node.resumePongs();

        writes.forEach(CompletableFuture::join);
        assertThat(node.pings).hasValue(2);
        assertThat(bucket.get("a").value()).isEqualTo("2");
        assertThat(client.counters().retries()).isZero();
    }

    @Test
    void aPongThatMayHaveLainInTheSocketReleasesNoWrite() {
        connect();
        time.advance(IDLE);
        node.withholdPongs();
        var write = bucket.putAsync("a", "1");
        awaitHeld(1);

        time.suspend(Duration.ofSeconds(10));
        node.resumePongs();

        write.join();
        assertThat(node.pings).hasValue(3);
    }

    @ParameterizedTest
    @CsvSource({"SIBLINGS, 1000", "LATEST, 5000"})
    void otherWritesLeaveAtOnce(String type, long idleMillis) {
        cluster.type = BucketType.valueOf("BUCKET_TYPE_" + type);
        connect();
        time.advance(Duration.ofMillis(idleMillis));

        bucket.put("k", "v");

        assertThat(node.pings).hasValue(1);
    }

    @Test
    void theWallClockShowsASuspensionAndANoticeFromThatTimeIsNoSignOfLife() {
        connect();
        time.suspend(IDLE);
        node.announceShare(50);
        probe.awaitShare(node.address(), 50);

        bucket.put("k", "v");

        assertThat(node.pings).hasValue(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHeldWriteEndsWithAKnownOutcome(boolean byClosing) {
        connect();
        time.advance(IDLE);
        node.withholdPongs();
        Duration timeout = Duration.ofMillis(300);
        CompletableFuture<?> write =
                bucket.putAsync("k".getBytes(UTF_8), "v", WriteOptions.DEFAULT.withTimeout(timeout));
        awaitHeld(1);

        if (byClosing) {
            client.close();
        } else {
            time.advance(timeout);
        }

        assertThat(failureOf(write).outcomeUnknown()).isFalse();
        assertThat(node.count("put")).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"SIBLINGS", "COUNTER", "LINEARIZABLE"})
    void aHeldWriteMovesToAnOwnerThatAnswers(String type) {
        cluster.type = BucketType.valueOf("BUCKET_TYPE_" + type);
        cluster.add("n2");
        cluster.rowWidth = 2;
        FakeNode frozen = cluster.owner("k");
        FakeNode other = cluster.nodes.get(1 - cluster.nodes.indexOf(frozen));
        cluster.west = List.of(other.id);
        builder.datacenter("east");
        connect();
        time.advance(IDLE);
        frozen.withholdPongs();
        CompletableFuture<Versioned<String>> write = bucket.putAsync("k", "1");
        awaitHeld(1);

        time.advance(Duration.ofMillis(25));

        assertThat(write.join().report().coordinator()).isEqualTo(other.id);
        assertThat(frozen.count("put")).isZero();
        assertThat(client.counters().retries()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"SIBLINGS, 1", "LINEARIZABLE, 1", "LATEST, 2"})
    void callsSurviveTheResetOfTheOnlyConnection(String type, int attempt) throws IOException {
        connectThroughNatAndIdle(type);
        nat.forgetConnections();
        var calls = readsAndWrites();

        nat.switchTo(List.of(node));

        calls.forEach(CompletableFuture::join);
        assertPutsCameAs(attempt);
    }

    @ParameterizedTest
    @CsvSource({"SIBLINGS, 1", "LINEARIZABLE, 1", "LATEST, 2"})
    void callsGoOnOverANewConnectionIfTheOldOneSwallowsThem(String type, int attempt) {
        connectThroughNatAndIdle(type);
        nat.forgetConnections();
        var calls = readsAndWrites();

        time.advance(Duration.ofMillis(510));
        await().until(() -> node.pings.get() == 2);
        time.advance(Duration.ofMillis(5));

        calls.forEach(CompletableFuture::join);
        assertPutsCameAs(attempt);
        assertThat(node.streamsOpened()).isEqualTo(2);
    }

    @Test
    void aLoneWriteDoesNotTryOneForgottenConnectionAfterTheOther() throws IOException {
        for (int number = 2; number <= 5; number++) {
            FakeNode added = cluster.add("n" + number);
            nats.add(new TcpBalancer(List.of(added)));
            added.advertised = nats.get(number - 1).address();
        }
        cluster.rowWidth = 5;
        cluster.bucketReplicas = 5;
        builder.retryReserve(100);
        connectThroughNatAndIdle("LATEST");
        nats.forEach(TcpBalancer::forgetConnections);
        CompletableFuture<?> write = bucket.putAsync("k", "v");
        probe.awaitCalls(1, call -> ClientProbe.mainExchange(call).wasSent());

        time.advance(Duration.ofMillis(510));
        await().until(() -> cluster.nodes.stream().allMatch(each -> each.pings.get() == 2));
        nats.forEach(each -> probe.awaitPong(each.address()));
        time.advance(Duration.ofMillis(490));

        write.join();
        assertThat(client.counters().retries()).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aScanSurvivesAForgottenConnectionWhileItAsksForTheRing(boolean reset) throws IOException {
        connectThroughNatAndIdle("LATEST");
        nat.forgetConnections();
        CompletableFuture<Long> keys = Calls.inBackground(
                () -> bucket.scan(ScanOptions.DEFAULT).stream().count());
        probe.awaitCalls(1, call -> call.stage == Call.Stage.REFRESH);

        if (reset) {
            nat.switchTo(List.of(node));
        } else {
            time.advance(Duration.ofMillis(600));
            await().until(() -> node.pings.get() == 2);
            time.advance(Duration.ofMillis(5));
        }

        assertThat(keys.join()).isZero();
    }

    @Test
    void aQueuedWriteIsHeldOnceItsNodeIsQuietAndLeavesWhenTheOldConnectionRecovers() {
        connect();
        node.withholdPongs();
        node.greetsAfter = new CompletableFuture<>();
        node.reaction = request ->
                request.kind().equals("get") ? new FakeNode.Reaction.Silence() : new FakeNode.Reaction.Serve();
        var unused = bucket.getAsync("k");
        await().until(() -> node.count("get") == 2);
        time.advance(Duration.ofMillis(700));
        await().until(() -> node.streamsOpened() == 2);
        CompletableFuture<?> write = bucket.putAsync("k", "v");

        time.advance(Duration.ofMillis(305));
        awaitHeld(1);
        node.resumePongs();

        write.join();
        assertThat(node.count("put")).isOne();
    }

    private void assertPutsCameAs(int attempt) {
        assertThat(node.received)
                .filteredOn(each -> each.kind().equals("put"))
                .extracting(FakeNode.Received::attempt)
                .hasSize(10)
                .containsOnly(attempt);
    }
}
