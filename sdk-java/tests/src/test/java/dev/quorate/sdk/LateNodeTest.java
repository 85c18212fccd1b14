package dev.quorate.sdk;

import static dev.quorate.sdk.Calls.failureOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.rpc.Code;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.sdk.FakeNode.Reaction;
import dev.quorate.sdk.QuorateException.Reason;
import dev.quorate.sdk.routing.OwnerOrder;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The preferred one of two owners answers neither calls nor pings. The other greets only when the test's calls have reached the first, so that they begin there
 * however busy the machine is. The clock then moves until the first is late.
 */
@Tag("full")
class LateNodeTest implements Closeable {
    private static final Versioned<String> SWAP = Versioned.of("new", Context.of("n1.1.000001".getBytes(UTF_8)));
    private static final Duration SWEEP = Duration.ofMillis(5);
    private static final Duration BETWEEN_PINGS = Duration.ofMillis(100);

    /** The first sweep at which an unanswered ping makes a node late. */
    private static final Duration UNTIL_LATE =
            Duration.ofNanos(OwnerOrder.HARMLESS_LAG_NANOS).plus(SWEEP);

    private static final Reaction UNAPPLIED = new Reaction.Refuse(
            FakeNode.status(Code.UNKNOWN, "OUTCOME_UNKNOWN", "unknown", Map.of("only_earlier_attempts", "true")));

    private final FakeCluster cluster = new FakeCluster(2);
    private final ManualTime time = cluster.time;
    private final FakeNode sick = cluster.owner("k");
    private final FakeNode fit = cluster.nodes.get(1 - cluster.nodes.indexOf(sick));
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private final List<QuorateException.Attempt> failedAttempts = new CopyOnWriteArrayList<>();
    private final QuorateClient.Builder builder = cluster.builder()
            .datacenter("east")
            .attemptTimeout(Duration.ofSeconds(30))
            .listener(new RequestListener() {
                @Override
                public void attemptFailed(Request request, QuorateException.Attempt attempt) {
                    failedAttempts.add(attempt);
                }
            });

    private QuorateClient client;
    private ClientProbe probe;
    private Bucket<String> bucket;

    LateNodeTest() {
        cluster.west = List.of(fit.id);
        sick.withholdPongs();
        sick.reaction = request -> new Reaction.Delay(resumed);
        fit.greetsAfter = new CompletableFuture<>();
    }

    @AfterEach
    @Override
    public void close() throws IOException {
        client.close();
        cluster.close();
    }

    private void connect() {
        client = cluster.client(builder);
        probe = new ClientProbe(client);
        bucket = client.bucket("default", Codec.utf8());
    }

    private <A> A sentToSickNode(int operations, Supplier<A> calls) {
        connect();
        A started = calls.get();
        await().until(() -> sick.received.size() == operations);
        greetAndMakeTheSickNodeLate();
        return started;
    }

    private void greet(FakeNode node) {
        node.greetsAfter.complete(null);
        probe.awaitGreeting(node);
    }

    private void greetAndMakeTheSickNodeLate() {
        greet(fit);
        probe.awaitPong(fit);
        time.advance(UNTIL_LATE);
    }

    /** Moves the clock from one ping to the next, and waits for each pong, so that the node is never late. */
    private void answerPings(FakeNode node, int pings) {
        for (int i = 0; i < pings; i++) {
            time.advance(BETWEEN_PINGS);
            probe.awaitPong(node);
        }
    }

    private void assertNextAttemptAfter(Duration duration) {
        long retries = client.counters().retries();
        time.assertHappensAfter(duration, () -> client.counters().retries() > retries);
    }

    private CompletableFuture<Versioned<String>> compareAndSet() {
        cluster.type = BucketType.BUCKET_TYPE_LINEARIZABLE;
        return sentToSickNode(1, () -> bucket.putAsync("k", SWAP));
    }

    private Reaction refusalOnResuming(String reason) {
        return new Reaction.Refuse(FakeNode.status(Code.UNKNOWN, reason, reason, Map.of()), resumed);
    }

    @ParameterizedTest
    @EnumSource
    void aReadIsHedgedAndLaterCallsAvoidTheNodeUntilItAnswersAPing(Transport transport) {
        builder.transport(transport);
        sick.reaction = request -> new Reaction.Silence();

        assertThat(sentToSickNode(1, () -> bucket.getAsync("k")).join().report().coordinator())
                .isEqualTo(fit.id);
        assertThat(bucket.put("k", "v").report().coordinator()).isEqualTo(fit.id);
        assertThat(sick.received).hasSize(1);
        assertThat(sick.pings).hasValue(1);
        assertThat(client.counters().retries()).isEqualTo(1);

        sick.reaction = request -> new Reaction.Serve();
        sick.resumePongs();
        await().until(() -> bucket.get("k").report().coordinator().equals(sick.id));
    }

    @Test
    void aReadIsHedgedWhenItsNodeAnswersPingsButAsksForNoKeys() {
        sick.resumePongs();
        connect();
        CompletableFuture<Versioned<String>> read = bucket.getAsync("k");
        await().until(() -> sick.count("get") == 1);
        greet(fit);
        time.advance(UNTIL_LATE);

        sick.announceShare(0);
        probe.awaitShare(sick.address(), 0);
        assertNextAttemptAfter(SWEEP);

        assertThat(read.join().report().coordinator()).isEqualTo(fit.id);
    }

    @Test
    void anOverdueReadIsHedgedAtANodeThatAnswersPings() {
        cluster.type = BucketType.BUCKET_TYPE_LINEARIZABLE;
        builder.attemptTimeout(Duration.ofMillis(500));
        sick.resumePongs();
        sick.reaction = request -> request.kind().equals("get") ? new Reaction.Delay(resumed) : new Reaction.Serve();
        fit.reaction = request -> new Reaction.Silence();
        connect();
        bucket.put("k", "v");
        greet(fit);
        CompletableFuture<Versioned<String>> read = bucket.getAsync("k");
        await().until(() -> sick.count("get") == 1);

        answerPings(sick, 4);
        assertNextAttemptAfter(BETWEEN_PINGS);
        await().until(() -> fit.count("get") == 1);
        resumed.complete(null);

        assertThat(read.join().report().coordinator()).isEqualTo(sick.id);
    }

    @Test
    void aLargeTransactionIsOverdueAfterItsKeysAndItsTransferAndItsHedgeHasTheTimeOfItsOwnNode() {
        cluster.type = BucketType.BUCKET_TYPE_LINEARIZABLE;
        builder.attemptTimeout(Duration.ofMillis(500));
        sick.resumePongs();
        sick.reaction = request -> request.kind().equals("commit") ? new Reaction.Silence() : new Reaction.Serve();
        fit.timeMillis = 1_800_000_000_000L;
        connect();
        bucket.put("k", "v");
        greet(fit);
        Transaction transaction = client.transaction().put(bucket, "k", "v".repeat(300_000));
        for (int key = 1; key < 20; key++) {
            transaction = transaction.delete(bucket, "k" + key);
        }
        var commit = transaction.commitAsync();
        await().until(() -> sick.commits.size() == 1);

        answerPings(sick, 9);
        assertNextAttemptAfter(BETWEEN_PINGS);
        commit.join();

        assertThat(fit.commits).singleElement().satisfies(hedge -> {
            assertThat(hedge.getRequestId())
                    .isEqualTo(sick.commits.iterator().next().getRequestId());
            assertThat(hedge.getStartTime().getSeconds()).isEqualTo(1_800_000_000L);
        });
    }

    @Test
    void theFirstAttemptStaysOpenAndMayStillWin() {
        fit.reaction = request -> new Reaction.Silence();
        CompletableFuture<Versioned<String>> read = sentToSickNode(1, () -> bucket.getAsync("k"));
        await().until(() -> fit.count("get") == 1);

        resumed.complete(null);

        assertThat(read.join().report().coordinator()).isEqualTo(sick.id);
        assertThat(fit.received).hasSize(1);
    }

    @Test
    void aHedgeThatIsRedirectedGoesToTheNextUntriedOwner() {
        FakeNode third = cluster.add("n3");
        third.greetsAfter = new CompletableFuture<>();
        cluster.rowWidth = 3;
        cluster.west = List.of(fit.id, third.id);
        fit.reaction = request -> FakeNode.refuse(Code.UNAVAILABLE, "NOT_ENOUGH_REPLICAS_ALIVE");
        CompletableFuture<Versioned<String>> read = sentToSickNode(1, () -> bucket.getAsync("k"));
        await().until(() -> failedAttempts.size() == 1);
        greet(third);
        assertNextAttemptAfter(SWEEP);

        assertThat(read.join().report().coordinator()).isEqualTo("n3");
        assertThat(fit.received).hasSize(1);
    }

    /** The hedge's node goes on answering, so only its share says that the call should leave it. */
    @ParameterizedTest
    @CsvSource({"false, true", "true, true", "false, false"})
    void aHedgeAtANodeThatAsksForNoKeysIsGivenUpForTheThirdOwner(boolean firstFailsEarly, boolean succeeds) {
        FakeNode third = cluster.add("n3");
        third.greetsAfter = new CompletableFuture<>();
        cluster.rowWidth = 3;
        cluster.west = List.of(fit.id, third.id);
        builder.attemptTimeout(Duration.ofSeconds(1));
        sick.reaction = request -> refusalOnResuming(firstFailsEarly ? "QUORUM_NOT_MET" : "PRECONDITION_FAILED");
        fit.reaction = request -> new Reaction.Silence();
        if (!succeeds) {
            third.reaction = request -> FakeNode.refuse(Code.FAILED_PRECONDITION, "PRECONDITION_FAILED");
        }
        CompletableFuture<Versioned<String>> write = compareAndSet();
        await().until(() -> fit.count("put") == 1);
        if (firstFailsEarly) {
            resumed.complete(null);
            await().until(() -> failedAttempts.size() == 1);
        }

        fit.announceShare(0);
        probe.awaitShare(fit.address(), 0);
        greet(third);
        time.advance(BETWEEN_PINGS.minus(UNTIL_LATE));
        probe.awaitPong(fit);
        answerPings(fit, 9);
        assertNextAttemptAfter(UNTIL_LATE); // one second after the hedge

        await().until(() -> third.count("put") == 1);
        if (succeeds) {
            assertThat(write.join().report().coordinator()).isEqualTo("n3");
        } else {
            resumed.complete(null);
            assertThat(failureOf(write).outcomeUnknown()).isTrue();
            assertThat(failureOf(write).reason()).isNotEqualTo(Reason.PRECONDITION_FAILED);
        }
        assertThat(third.received).extracting(FakeNode.Received::attempt).containsExactly(3);
    }

    @Test
    void hedgesComeFromTheRetryBudget() {
        builder.retryReserve(3);
        List<CompletableFuture<Versioned<String>>> reads = sentToSickNode(
                20,
                () -> IntStream.range(0, 20).mapToObj(i -> bucket.getAsync("k")).toList());
        await().until(() -> reads.stream().filter(CompletableFuture::isDone).count() >= 3);
        bucket.get("after the hedges");

        resumed.complete(null);

        reads.forEach(CompletableFuture::join);
        assertThat(fit.count("get")).isEqualTo(3 + 1);
    }

    private List<CompletableFuture<Versioned<String>>> batchAtSickNode(boolean writes) {
        cluster.type = BucketType.BUCKET_TYPE_LATEST;
        builder.retryReserve(1).attemptTimeout(Duration.ofMillis(500));
        return sentToSickNode(
                20,
                () -> IntStream.range(0, 20)
                        .mapToObj(i -> writes ? bucket.putAsync("k" + i, "v") : bucket.getAsync("k" + i))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true", "true, true"})
    void aWholeBatchLeavesASilentOrLostNodeWithoutTheBudget(boolean writes, boolean lost) {
        var batch = batchAtSickNode(writes);

        if (lost) {
            sick.kill();
        } else {
            time.assertHappensAfter(
                    Duration.ofMillis(500).minus(UNTIL_LATE),
                    () -> client.counters().retries() == 20);
        }

        batch.forEach(CompletableFuture::join);
        assertThat(fit.received).hasSize(20);
    }

    @Test
    void aBatchDoesNotMoveForFreeToAnOverloadedNode() {
        fit.reaction = request -> FakeNode.refuse(Code.RESOURCE_EXHAUSTED, "OVERLOADED");
        batchAtSickNode(false);
        await().until(() -> !failedAttempts.isEmpty());

        time.advance(Duration.ofMillis(900));

        assertThat(client.counters().retries()).isOne();
    }

    @Test
    void readsSurviveALostConnectionAfterHedgesHaveUsedUpTheBudget() {
        builder.retryReserve(3);
        List<CompletableFuture<Versioned<String>>> reads = sentToSickNode(
                5,
                () -> IntStream.range(0, 5).mapToObj(i -> bucket.getAsync("k")).toList());
        await().until(() -> reads.stream().filter(CompletableFuture::isDone).count() == 3);

        sick.kill();

        reads.forEach(CompletableFuture::join);
        assertThat(fit.count("get")).isEqualTo(5);
    }

    @Test
    void aCompareAndSetIsHedgedAsTheSecondAttemptOfTheSameRequest() {
        assertThat(compareAndSet().join().report().coordinator()).isEqualTo(fit.id);

        FakeNode.Received first = sick.received.iterator().next();
        assertThat(first.attempt()).isEqualTo(1);
        assertThat(fit.received)
                .containsExactly(new FakeNode.Received("put", "k", first.context(), first.requestId(), 2, false));
    }

    @Test
    void soIsACreationThatNamesItsAbsence() {
        sick.reaction = request -> new Reaction.Silence();
        cluster.type = BucketType.BUCKET_TYPE_LINEARIZABLE;
        var created = sentToSickNode(
                1,
                () -> bucket.putIfAbsentSinceAsync("k".getBytes(UTF_8), "v", new Absence(7, 0), WriteOptions.DEFAULT));

        assertThat(created.join().report().coordinator()).isEqualTo(fit.id);
        assertThat(fit.received).singleElement().matches(hedge -> hedge.ifAbsent() && hedge.attempt() == 2);
        assertThat(fit.operations)
                .singleElement()
                .matches(hedge -> hedge.getPut().getOptions().getIfAbsentSince() == 7);
    }

    @Test
    void aLeaseIsRenewedAlthoughItsFirstOwnerHasFrozen() {
        cluster.type = BucketType.BUCKET_TYPE_LINEARIZABLE;
        sick.reaction = request -> request.ifAbsent() ? new Reaction.Serve() : new Reaction.Silence();
        connect();
        Lease lease = bucket.lease("k", Duration.ofHours(1));
        CompletableFuture<Void> renewal = CompletableFuture.runAsync(lease::renew, task -> new Thread(task).start());
        await().until(() -> sick.count("put") == 2);

        greetAndMakeTheSickNodeLate();

        renewal.join();
        assertThat(lease.isHeld()).isTrue();
        assertThat(fit.received).extracting(FakeNode.Received::attempt).containsExactly(2);
    }

    @Test
    void aRefusalOfTheHedgeIsNotReportedWhileTheFirstAttemptMaySucceed() {
        fit.reaction = request -> FakeNode.refuse(Code.FAILED_PRECONDITION, "PRECONDITION_FAILED");
        CompletableFuture<Versioned<String>> write = compareAndSet();
        await().until(() -> failedAttempts.size() == 1);

        resumed.complete(null);

        assertThat(write.join().report().coordinator()).isEqualTo(sick.id);
    }

    @Test
    void aRefusalOfTheFirstAttemptIsNotReportedWhileTheHedgeMaySucceed() {
        CompletableFuture<Void> voted = new CompletableFuture<>();
        sick.reaction = request -> refusalOnResuming("PRECONDITION_FAILED");
        fit.reaction = request -> new Reaction.Delay(voted);
        CompletableFuture<Versioned<String>> write = compareAndSet();
        await().until(() -> fit.count("put") == 1);
        resumed.complete(null);
        await().until(() -> failedAttempts.size() == 1);

        voted.complete(null);

        assertThat(write.join().report().coordinator()).isEqualTo(fit.id);
    }

    @ParameterizedTest
    @CsvSource({
        "PRECONDITION_FAILED, PRECONDITION_FAILED, '', false",
        "PRECONDITION_FAILED, OVERLOADED, '', false",
        "PRECONDITION_FAILED, OUTCOME_UNKNOWN, true, false",
        "PRECONDITION_FAILED, OUTCOME_UNKNOWN, '', true",
        "PRECONDITION_FAILED, QUORUM_NOT_MET, '', true",
        "OUTCOME_UNKNOWN, PRECONDITION_FAILED, '', true"
    })
    void theOutcomeIsUnknownIfEitherAttemptMayHaveBeenApplied(
            String ofFirst, String ofHedge, String onlyEarlier, boolean unknown) {
        sick.reaction = request -> refusalOnResuming(ofFirst);
        fit.reaction = request -> new Reaction.Refuse(
                FakeNode.status(Code.UNKNOWN, ofHedge, ofHedge, Map.of("only_earlier_attempts", onlyEarlier)));
        CompletableFuture<Versioned<String>> write = compareAndSet();
        await().until(() -> failedAttempts.size() == 1);

        resumed.complete(null);

        QuorateException failure = failureOf(write);
        assertThat(failure.outcomeUnknown()).isEqualTo(unknown);
        assertThat(failure.reason() == Reason.PRECONDITION_FAILED).isEqualTo(!unknown);
    }

    @Test
    void aWriteGoesOnAsANewRequestIfBothAttemptsWereTakenForRepetitions() {
        var repetition =
                FakeNode.status(Code.UNKNOWN, "OUTCOME_UNKNOWN", "unknown", Map.of("only_earlier_attempts", "true"));
        sick.reaction = request -> new Reaction.Refuse(repetition, resumed);
        fit.reaction = request -> request.attempt() == 2 ? new Reaction.Refuse(repetition) : new Reaction.Serve();
        CompletableFuture<Versioned<String>> write = compareAndSet();
        await().until(() -> failedAttempts.size() == 1);

        resumed.complete(null);

        assertThat(write.join().report().coordinator()).isEqualTo(fit.id);
        assertThat(fit.received).extracting(FakeNode.Received::attempt).containsExactly(2, 1);
        assertThat(fit.received).extracting(FakeNode.Received::requestId).doesNotHaveDuplicates();
    }

    @Test
    void theFirstAttemptOutlastsTheAttemptTimeoutIfItsHedgeHasFoundAnotherVersion() {
        builder.attemptTimeout(Duration.ofSeconds(2));
        sick.reaction = request -> refusalOnResuming("PRECONDITION_FAILED");
        fit.reaction = request -> UNAPPLIED;
        CompletableFuture<Versioned<String>> write = compareAndSet();
        await().until(() -> !failedAttempts.isEmpty());
        time.advance(Duration.ofSeconds(10));
        assertThat(write).isNotDone();

        resumed.complete(null);

        assertThat(failureOf(write).reason()).isEqualTo(Reason.PRECONDITION_FAILED);
        assertThat(fit.count("put")).isEqualTo(1);
    }

    @Test
    void aLeaseDoesNotWaitForItsFrozenOwnerIfItsHedgeHasFoundAnotherVersion() {
        cluster.type = BucketType.BUCKET_TYPE_LINEARIZABLE;
        builder.attemptTimeout(Duration.ofMillis(500));
        sick.reaction = request -> request.ifAbsent() ? new Reaction.Serve() : new Reaction.Silence();
        fit.reaction =
                request -> request.kind().equals("put") && fit.count("put") == 1 ? UNAPPLIED : new Reaction.Serve();
        connect();
        CompletableFuture<Void> renewal = CompletableFuture.runAsync(
                bucket.lease("k", Duration.ofHours(1))::renew, task -> new Thread(task).start());
        await().until(() -> sick.count("put") == 2);

        greetAndMakeTheSickNodeLate();
        await().until(() -> !failedAttempts.isEmpty());
        assertNextAttemptAfter(Duration.ofMillis(500));

        renewal.join();
        assertThat(fit.count("put")).isEqualTo(2);
    }

    @Test
    void aCallLeavesItsFrozenNodeAlthoughItsHedgeWasRefusedAsOverloaded() {
        builder.attemptTimeout(Duration.ofMillis(500));
        fit.reaction = request ->
                fit.count("put") == 1 ? FakeNode.refuse(Code.RESOURCE_EXHAUSTED, "OVERLOADED") : new Reaction.Serve();

        CompletableFuture<Versioned<String>> write = compareAndSet();
        await().until(() -> !failedAttempts.isEmpty());

        assertNextAttemptAfter(Duration.ofMillis(500));

        assertThat(write.join().report().coordinator()).isEqualTo(fit.id);
        assertThat(fit.count("put")).isEqualTo(2);
    }

    @Test
    void closingLeavesTheOutcomeUnknownWhileOnlyTheHedgeIsOpen() {
        sick.reaction = request -> refusalOnResuming("PRECONDITION_FAILED");
        fit.reaction = request -> new Reaction.Silence();
        CompletableFuture<Versioned<String>> write = compareAndSet();
        await().until(() -> fit.count("put") == 1);
        resumed.complete(null);
        await().until(() -> failedAttempts.size() == 1);

        client.close();

        assertThat(failureOf(write).outcomeUnknown()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "SIBLINGS, put",
        "SIBLINGS, put with a context",
        "LATEST, put",
        "LATEST, put with a context",
        "SET, add",
        "COUNTER, increment",
        "LINEARIZABLE, put",
        "LINEARIZABLE, put if absent",
        "LINEARIZABLE, increment"
    })
    void otherWritesAreNotHedged(String type, String kind) {
        cluster.type = BucketType.valueOf("BUCKET_TYPE_" + type);
        List<CompletableFuture<?>> calls = sentToSickNode(2, () -> List.of(write(kind), bucket.getAsync("k")));
        calls.get(1).join();
        bucket.get("after the hedge");

        resumed.complete(null);

        calls.get(0).join();
        assertThat(fit.received).extracting(FakeNode.Received::kind).containsOnly("get");
    }

    private CompletableFuture<?> write(String kind) {
        byte[] key = "k".getBytes(UTF_8);
        return switch (kind) {
            case "put" -> bucket.putAsync(key, "v");
            case "put with a context" -> bucket.putAsync("k", SWAP);
            case "put if absent" -> bucket.putAsync(key, SWAP, WriteOptions.DEFAULT.withIfAbsent(true));
            case "add" -> bucket.updateSetAsync(key, List.of("v"), List.of(), WriteOptions.DEFAULT);
            default -> bucket.incrementAsync(key, 1, WriteOptions.DEFAULT);
        };
    }

    @Test
    void aLatestValueGoesToAnotherNodeAfterTheAttemptTimeout() {
        cluster.type = BucketType.BUCKET_TYPE_LATEST;
        builder.attemptTimeout(Duration.ofMillis(500));

        CompletableFuture<?> write = sentToSickNode(1, () -> bucket.putAsync("k", "v"));

        assertNextAttemptAfter(Duration.ofMillis(500).minus(UNTIL_LATE));

        write.join();

        assertThat(fit.received).extracting(FakeNode.Received::attempt).containsExactly(2);
    }

    @Test
    void theWaitForAConnectionDoesNotShortenTheAttemptTimeoutOfAWrite() {
        cluster.type = BucketType.BUCKET_TYPE_LATEST;
        builder.attemptTimeout(Duration.ofSeconds(1));
        sick.greetsAfter = new CompletableFuture<>();
        connect();
        CompletableFuture<Versioned<String>> write = bucket.putAsync("k", "v");
        await().until(() -> sick.streamsOpened() == 1);
        time.advance(Duration.ofMillis(200));
        greet(sick);
        await().until(() -> sick.count("put") == 1);
        greet(fit);

        // A silence begins after the round trip. Without a pong, the wait for the greeting stands in for that.
        assertNextAttemptAfter(Duration.ofMillis(1_200));

        assertThat(write.join().report().coordinator()).isEqualTo(fit.id);
    }

    @Test
    void aLinearizableWriteWithoutAVersionWaitsForItsNodeBeyondTheAttemptTimeout() {
        cluster.type = BucketType.BUCKET_TYPE_LINEARIZABLE;
        builder.attemptTimeout(Duration.ofMillis(500));
        WriteOptions threeSeconds = WriteOptions.DEFAULT.withTimeout(Duration.ofSeconds(3));

        CompletableFuture<?> write = sentToSickNode(1, () -> bucket.putAsync("k".getBytes(UTF_8), "v", threeSeconds));

        time.assertHappensAfter(Duration.ofSeconds(3).minus(UNTIL_LATE), write::isDone);

        assertThat(failureOf(write).outcomeUnknown()).isTrue();
        assertThat(client.counters().retries()).isZero();
        assertThat(fit.received).isEmpty();
    }

    @Test
    void aWriteThatWaitsForAConnectionMovesAsItsFirstAttempt() {
        sick.greetsAfter = new CompletableFuture<>();
        connect();
        CompletableFuture<Versioned<String>> write = bucket.putAsync("k", "v");
        await().until(() -> sick.streamsOpened() == 1);

        greetAndMakeTheSickNodeLate();

        assertThat(write.join().report().coordinator()).isEqualTo(fit.id);
        assertThat(fit.received).extracting(FakeNode.Received::attempt).containsExactly(1);
        assertThat(client.counters().retries()).isZero();
    }

    @Test
    void writesInTheOutboxMoveWithoutTheBudget() {
        sick.readsRequests = false;
        builder.retryReserve(1);
        connect();
        List<CompletableFuture<?>> writes = new ArrayList<>();
        for (int i = 0; i < 600; i++) {
            writes.add(bucket.putAsync("k" + i, "v".repeat(9000)));
        }
        await().until(() -> sick.streamsOpened() == 1 && client.counters().requests() == 600);
        probe.awaitNode(sick.address(), node -> node.connection.isBackedUp());

        greetAndMakeTheSickNodeLate();

        writes.get(599).join();
        assertThat(fit.received).extracting(FakeNode.Received::attempt).containsOnly(1);
        assertThat(client.counters().retries()).isZero();
    }
}
