package dev.quorate.core;

import static dev.quorate.core.ClientCalls.answer;
import static dev.quorate.core.ClientCalls.failure;
import static dev.quorate.core.ClientCalls.values;
import static dev.quorate.core.ConsensusWorld.A;
import static dev.quorate.core.ConsensusWorld.B;
import static dev.quorate.core.ConsensusWorld.C;
import static dev.quorate.core.ConsensusWorld.D;
import static dev.quorate.core.ConsensusWorld.E;
import static dev.quorate.core.ConsensusWorld.FIRST_VERSION;
import static dev.quorate.core.ConsensusWorld.KEY;
import static dev.quorate.core.ConsensusWorld.PATIENCE;
import static dev.quorate.core.ConsensusWorld.answersToAcceptsOf;
import static dev.quorate.core.ConsensusWorld.sent;
import static dev.quorate.simulation.check.RegisterCall.Verb.INCREMENT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientScan;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.FixedExpiry;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.Result;
import dev.quorate.core.version.Ballots;
import dev.quorate.simulation.check.RegisterCall;
import dev.quorate.simulation.check.RegisterCall.Ending;
import dev.quorate.simulation.world.SimMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients of a linearizable bucket see, and how many rounds it takes. */
class LinearizableTest {
    private static final Duration MILLI = Duration.ofMillis(1);
    private static final OptionalInt NONE = OptionalInt.empty();

    private ConsensusWorld world = new ConsensusWorld(3);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("full")
    void eachOfAThousandRacesHasOneWinnerAndSevenRefusals(boolean rivals) {
        takeRealisticTimes();
        if (rivals) {
            world.makeRivals();
        }
        for (int race = 0; race < Seeds.rounds(1000); race++) {
            String key = "race" + race;
            List<CompletableFuture<Result<ClientAnswer>>> racers = IntStream.range(0, 8)
                    .mapToObj(racer -> send(1 + racer % (rivals ? C : E), ClientCalls.ifAbsent(key, "racer" + racer)))
                    .toList();
            List<Failure.Kind> failures = racers.stream()
                    .filter(racer -> await(racer).join() instanceof Result.Failed)
                    .map(racer -> failure(racer).kind())
                    .toList();
            assertThat(failures).as(key).hasSize(7).containsOnly(Failure.Kind.PRECONDITION_FAILED);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5})
    @Tag("full")
    void sixtyFourClientsIncrementOneKeyOverTwoThousandTimesASecond(int owners) {
        world = new ConsensusWorld(owners);
        takeRealisticTimes();
        List<Result<ClientAnswer>> results = new ArrayList<>();
        IntStream.range(0, 64).forEach(client -> keepIncrementing(1 + client % E, 40, results));
        world.pass(Duration.ofSeconds(1));

        assertThat(results).hasSize(64 * 40).allMatch(Result.Answered.class::isInstance);
        assertThat(results.stream()
                        .map(result -> answer(CompletableFuture.completedFuture(result)))
                        .sorted(Comparator.comparingLong(ClientAnswer::version))
                        .map(ClientAnswer::number)
                        .toList())
                .isEqualTo(LongStream.rangeClosed(1, 64 * 40).boxed().toList());
        assertThat(world.count("consensus_prepares_total"))
                .as("one for each term of 1024 numbers")
                .isEqualTo(3);
    }

    @Test
    void anAcceptIsDeferredBeyondAMajority() {
        answer(write(A, put("first")));
        ClientCalls.begun(send(A, put("second")));

        assertThat(world.onTheWay().stream().filter(ConsensusWorld.acceptsOf(A)).map(SimMessage::deferred))
                .containsExactly(false, true);
    }

    private void keepIncrementing(int node, int times, List<Result<ClientAnswer>> results) {
        ClientCalls.begun(send(node, increment(1)).thenAccept(result -> {
            results.add(result);
            if (times > 1) {
                keepIncrementing(node, times - 1, results);
            }
        }));
    }

    @Test
    void aReadAndARepeatedWriteTakeOneRoundThroughEveryNode() {
        answer(write(A, put("first")));
        assertThat(roundsSoFar()).containsExactly(0L, 1L, 1L);

        for (int node = A; node <= E; node++) {
            answer(write(node, put("at " + node)));
            assertThat(values(get(node, null))).containsExactly("at " + node);
        }
        assertThat(roundsSoFar()).containsExactly(5L, 1L, 6L);
    }

    private List<Long> roundsSoFar() {
        return Stream.of("reads", "prepares", "accepts")
                .map(kind -> world.count("consensus_" + kind + "_total"))
                .toList();
    }

    @Test
    void readsStoreNothingAndDoNotWaitForTheSyncOfOtherKeys() {
        assertThat(values(get(A, null))).isEmpty();
        assertThat(world.records()).isZero();

        answer(write(A, put("v")));
        world.nodes().forEach(node -> node.storage.holdSyncs());
        ClientCalls.begun(send(A, ManualCluster.put("other", "w", Bytes.EMPTY)));
        assertThat(values(get(A, null))).containsExactly("v");
    }

    /** The connections stay open, so only the missing answers show the loss. */
    @Test
    void aKeyWorksWithinTwoSecondsAfterItsFirstOwnerHasLostPower() {
        answer(write(D, increment(1)));
        world.node(A).kill();

        List<CompletableFuture<Result<ClientAnswer>>> attempts = new ArrayList<>();
        for (int tenth = 0; tenth < 20; tenth++) {
            attempts.add(send(D, increment(1)));
            world.pass(Duration.ofMillis(100));
        }
        assertThat(answer(attempts.get(19)).number()).isGreaterThan(1);
    }

    @Test
    void theNextOwnerTakesAWriteIfTheLogOfTheFirstOneHangs() {
        world.node(A).storage.holdSyncs();
        RegisterCall call = world.call(D, INCREMENT);
        world.pass(PATIENCE);

        assertThat(call.ending()).isEqualTo(Ending.DONE);
    }

    @Test
    void aMinorityRefusesReadsAndWrites() {
        world.isolate(A, D, E);

        assertThat(failure(write(D, put("v"))).kind()).isEqualTo(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE);
        assertThat(failure(get(A, null)).kind()).isEqualTo(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE);
        assertThat(world.records()).isZero();
    }

    @Test
    void aWriteThatGetsNoVotesReportsMissingReplicas() {
        world.refuse(ConsensusWorld.rounds(A, B).or(ConsensusWorld.rounds(A, C)));

        assertThat(failure(write(A, put("v"))).kind()).isEqualTo(Failure.Kind.NOT_ENOUGH_REPLICAS_ALIVE);
    }

    @Test
    void aWriteWhoseVotesAreOnlyLateReportsOverload() {
        world.park(ConsensusWorld.rounds(A, B).or(ConsensusWorld.rounds(A, C)));

        assertThat(failure(write(A, put("v"))).kind()).isEqualTo(Failure.Kind.OVERLOADED);
    }

    @Test
    void aNodeThatReachesNoOwnerSaysThatAMajorityIsRequired() {
        world.isolate(D, E);

        assertThat(failure(write(D, put("v"))).details()).containsEntry("required", "2");
    }

    /** All repetitions by gRPC have the same number, so that number does not show whether another one went elsewhere. */
    @Test
    void aRetryDoesNotShareTheRefusalOfAFirstAttemptThatAnotherRetryOvertook() {
        world.makeRivals();
        ClientWrite swap =
                ClientCalls.identified(KEY, "new", answer(write(B, put("old"))).contextToken(), "id", 1);
        Runnable release = world.park(ConsensusWorld.rounds(A, B).or(ConsensusWorld.rounds(A, C)));
        ClientCalls.begun(send(A, swap));
        long version = answer(write(B, swap.inLaterAttempt())).version();
        CompletableFuture<Result<ClientAnswer>> third = send(A, swap.inLaterAttempt());
        release.run();

        assertThat(answer(await(third)).version()).isEqualTo(version);
    }

    @Test
    void aContextMakesACompareAndSetUnlessItIsCarried() {
        Bytes absent = answer(get(D, null)).contextToken();
        ClientAnswer first = answer(write(D, ManualCluster.put(KEY, "a", absent)));
        ClientAnswer second = answer(write(B, ManualCluster.put(KEY, "b", first.contextToken())));

        for (Bytes stale : List.of(absent, first.contextToken())) {
            assertThat(failure(write(D, ManualCluster.put(KEY, "c", stale))).details())
                    .containsEntry("version", Long.toString(second.version()));
        }
        answer(write(D, request("d", first.contextToken(), null, true)));
        Bytes deleted = answer(write(D, ManualCluster.delete(KEY))).contextToken();
        answer(write(D, ManualCluster.put(KEY, "e", deleted)));
    }

    @Test
    void versionsBeginAboveTheFirstVersionAndGrowAfterACollection() {
        assertThat(answer(write(A, put("v"))).version()).isGreaterThan(FIRST_VERSION);
        long deleted = answer(write(A, ManualCluster.delete(KEY))).version();
        world.collect();

        assertThat(world.records()).isZero();
        assertThat(answer(write(A, put("w"))).version()).isGreaterThan(deleted);
    }

    @Test
    void aLonePromiseIsCollected() {
        world.promise(A, Ballots.TERM_LENGTH);
        assertThat(world.records()).isOne();
        world.collect();
        assertThat(world.records()).isZero();
    }

    @Test
    void aTouchKeepsTheVersionAndAnIncrementKeepsTheExpiry() {
        long version = answer(write(D, request("1", Bytes.EMPTY, Duration.ofSeconds(2), false)))
                .version();
        assertThat(answer(get(B, Duration.ofSeconds(10))).version()).isEqualTo(version);
        world.pass(Duration.ofSeconds(9));
        assertThat(answer(write(D, increment(1))).number()).isEqualTo(2);
        world.pass(Duration.ofSeconds(3));

        assertThat(values(get(C, Duration.ofSeconds(10)))).isEmpty();
        answer(write(D, ClientCalls.ifAbsent(KEY, "next")));
    }

    @Test
    void anUpdateKeepsATouchThatCameAfterItsRead() {
        answer(write(D, request("old", Bytes.EMPTY, Duration.ofSeconds(2), false)));
        ClientAnswer read = answer(get(B, null));
        answer(get(C, Duration.ofSeconds(10)));

        long expiry = read.siblings().get(0).expiryMillis();
        answer(write(D, request("new", read.contextToken(), null, false, new FixedExpiry(expiry, true))));
        world.pass(Duration.ofSeconds(6));

        assertThat(values(get(B, null))).containsExactly("new");
    }

    @Test
    void anIncrementReadsACompressedNumberAndRefusesTextAndOverflow() {
        answer(write(D, put("11111111")));
        assertThat(values(get(E, null))).containsExactly("11111111");
        assertThat(answer(write(D, increment(-1))).number()).isEqualTo(11_111_110);
        assertThat(failure(write(D, increment(Long.MAX_VALUE))).details()).containsEntry("field", "amount");

        answer(write(D, put("text")));
        assertThat(failure(write(D, increment(1))).kind()).isEqualTo(Failure.Kind.REQUEST_INVALID);
        assertThat(values(get(E, null))).containsExactly("text");
    }

    @Test
    void aRetryIsAnsweredByTheLedgerOrTheStateAndIsOtherwiseUnknown() {
        ClientWrite older = ClientCalls.identified(KEY, "", "older", 1).with(new Mutation.Increment(5));
        ClientWrite newer = ClientCalls.identified(KEY, "", "newer", 1).with(new Mutation.Increment(2));
        ClientAnswer first = answer(write(D, older));
        answer(write(D, newer));
        assertThat(answer(write(E, older.inLaterAttempt()))).isEqualTo(first);

        world.restart(A);
        assertThat(answer(write(E, newer.inLaterAttempt())).number()).isEqualTo(7);
        assertThat(failure(write(E, older.inLaterAttempt())).kind()).isEqualTo(Failure.Kind.OUTCOME_UNKNOWN);
        answer(write(
                E, ClientCalls.identified(KEY, "swapped", answer(get(E, null)).contextToken(), "never arrived", 2)));
    }

    @Test
    void aCoordinatorThatMissedItsVotesGivesTheAnswerOfItsFirstProposal() {
        world.park(answersToAcceptsOf(A));
        RegisterCall call = world.call(A, INCREMENT);
        world.dropParked();
        world.pass(PATIENCE);

        assertThat(call.ending()).isEqualTo(Ending.DONE);
        assertThat(values(get(B, null))).containsExactly("1");
    }

    @ParameterizedTest
    @ValueSource(ints = {A, B})
    void fullDisksRefusePutsAndServeReadsAndDeletes(int firstFull) {
        answer(write(A, put("v")));
        IntStream.rangeClosed(firstFull, C)
                .forEach(node -> world.node(node).storage.fill(true));
        world.restart(A);

        assertThat(failure(write(D, put("w"))).kind()).isEqualTo(Failure.Kind.STORAGE_FULL);
        assertThat(values(get(D, null))).containsExactly("v");
        answer(write(D, ManualCluster.delete(KEY)));
    }

    @Test
    void aKeyRefusesMoreRequestsThanItsQueueHolds() {
        List<CompletableFuture<Result<ClientAnswer>>> sent =
                Stream.generate(() -> send(A, increment(1))).limit(1 + 4096).toList();

        assertThat(failure(send(A, increment(1))).kind()).isEqualTo(Failure.Kind.OVERLOADED);
        assertThat(answer(await(sent.get(4096))).number()).isEqualTo(4097);
    }

    @Test
    @Tag("full")
    void aScanReadsSingleKeysOnlyWhileAnOwnerIsAway() {
        Map<String, Long> versions = new TreeMap<>();
        for (int key = 0; key < 200; key++) {
            versions.put(
                    "key" + key,
                    answer(write(A, ManualCluster.put("key" + key, "v", Bytes.EMPTY)))
                            .version());
        }
        answer(write(A, ManualCluster.delete("key7")));
        versions.remove("key7");

        assertThat(scanAll()).isEqualTo(versions);
        assertThat(world.count("consensus_reads_total")).isZero();
        world.node(A).crash();
        assertThat(scanAll()).isEqualTo(versions);
        assertThat(world.count("consensus_reads_total")).isEqualTo(200);
    }

    @Test
    void aScanOfOneReplicaIsRefused() {
        assertThat(await(world.router(D).scan(ConsensusWorld.scanOf(Consistency.ONE, Bytes.EMPTY), null))
                        .join()
                        .toString())
                .contains("WRONG_BUCKET_TYPE");
    }

    private Map<String, Long> scanAll() {
        Map<String, Long> versions = new TreeMap<>();
        Bytes token = Bytes.EMPTY;
        do {
            Result<ClientScan.ScanAnswer> result = await(
                            world.router(D).scan(ConsensusWorld.scanOf(Consistency.DEFAULT, token), null))
                    .join();
            ClientScan.ScanAnswer page = ((Result.Answered<ClientScan.ScanAnswer>) result).answer();
            page.keys()
                    .forEach(key -> assertThat(versions.put(key.key().utf8(), key.version()))
                            .isNull());
            token = page.nextPageToken();
        } while (!token.isEmpty());
        return versions;
    }

    private void takeRealisticTimes() {
        world.messagesTake(MILLI.dividedBy(5), MILLI);
        for (int node = A; node <= E; node++) {
            world.node(node).storage.syncsTake(MILLI.multipliedBy(2));
            world.node(node).start();
        }
        world.pass(Duration.ofSeconds(2));
    }

    private static ClientWrite put(String value) {
        return ManualCluster.put(KEY, value, Bytes.EMPTY);
    }

    private static ClientWrite increment(long amount) {
        return put("").with(new Mutation.Increment(amount));
    }

    private static ClientWrite request(String value, Bytes context, Duration life, boolean carried) {
        return request(value, context, life, carried, null);
    }

    private static ClientWrite request(
            String value, Bytes context, Duration life, boolean carried, FixedExpiry keptExpiry) {
        return new ClientWrite(
                "",
                Bytes.utf8(KEY),
                Bytes.utf8(value),
                context,
                Consistency.DEFAULT,
                NONE,
                NONE,
                false,
                false,
                Bytes.EMPTY,
                1,
                null,
                false,
                life,
                carried,
                null,
                keptExpiry);
    }

    private CompletableFuture<Result<ClientAnswer>> send(int node, ClientWrite write) {
        return world.router(node).write(write, Duration.ofSeconds(2)).toCompletableFuture();
    }

    private CompletableFuture<Result<ClientAnswer>> write(int node, ClientWrite write) {
        return await(send(node, write));
    }

    private CompletableFuture<Result<ClientAnswer>> get(int node, Duration touch) {
        return await(world.router(node)
                .get(new ClientGet("", Bytes.utf8(KEY), Consistency.DEFAULT, NONE, NONE, null, touch), null));
    }

    private <T> CompletableFuture<T> await(CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        for (int millis = 0; millis < 3000 && !future.isDone(); millis++) {
            world.pass(MILLI);
        }
        assertThat(future).isCompleted();
        return future;
    }
}
