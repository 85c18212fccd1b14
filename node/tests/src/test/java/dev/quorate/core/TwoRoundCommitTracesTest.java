package dev.quorate.core;

import static dev.quorate.core.ConsensusWorld.A;
import static dev.quorate.core.ConsensusWorld.C;
import static dev.quorate.core.ConsensusWorld.D;
import static dev.quorate.core.ConsensusWorld.E;
import static dev.quorate.core.TransactionWorld.AGE;
import static dev.quorate.core.TransactionWorld.TRANSFER;
import static dev.quorate.core.TransactionWorld.WINDOW;
import static dev.quorate.core.TransactionWorld.answerOf;
import static dev.quorate.core.TransactionWorld.failureOf;
import static dev.quorate.core.TransactionWorld.onlyIf;
import static dev.quorate.core.TransactionWorld.put;
import static dev.quorate.core.TransactionWorld.textOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.operation.ClientTransaction.KeyAction;
import dev.quorate.core.operation.ClientTransaction.KeyCondition;
import dev.quorate.core.operation.TransactionStep.Decide;
import dev.quorate.core.operation.TransactionStep.Lock;
import dev.quorate.core.operation.TransactionStep.Resolve;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.RegisterState;
import dev.quorate.simulation.world.SimMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Orders of events for the rules that let a transaction lock its keys before it has a record, and answer before they are resolved. */
class TwoRoundCommitTracesTest {
    private static final Duration MESSAGE = Duration.ofMillis(1);

    private final TransactionWorld world = new TransactionWorld();

    @Test
    void twoTransactionsWithOneIdDoNotShareTheirIntents() {
        world.park(D, Decide.class);
        world.start(D, "t", put("x", "1"));
        answerOf(world.commit(E, "t", put("x", "2"), put("y", "2")));
        assertThat(world.get("x", "y")).isEqualTo("2 2");
    }

    @Test
    void aLaterRunDoesNotReplaceTheOutcome() {
        var first = world.commit(D, "t", TRANSFER);
        world.changeRing();
        assertThat(answerOf(world.commit(E, "t", TRANSFER))).isEqualTo(answerOf(first));
        assertThat(world.get("x", "y")).isEqualTo("9 11");
    }

    @Test
    void aTimeThatIsAheadTakesNoOutcomeFromARepetition() {
        var first = world.commit(D, "t", TRANSFER);
        world.nodes.moveClocks(AGE);
        world.start(E, "t", TRANSFER);
        world.nodes.moveClocks(AGE.negated());
        world.changeRing();
        assertThat(answerOf(world.commit(E, "t", TRANSFER))).isEqualTo(answerOf(first));
        assertThat(world.get("x", "y")).isEqualTo("9 11");
    }

    /** The id is used again just before its outcome expires. A reader frees one key of that call, whose commit arrives after the expiry. */
    @Test
    void aRunThatHasMetAnOutcomeStaysClosedWithoutIt() {
        Runnable decide = callAgainJustBeforeTheExpiry();
        assertThat(world.get("x")).isEqualTo("9");
        world.nodes.moveClocks(WINDOW.dividedBy(2));
        decide.run();
        assertThat(world.get("x", "y")).isEqualTo("8 12");
    }

    /** Running the result delivers the second call's commit. */
    private Runnable callAgainJustBeforeTheExpiry() {
        answerOf(world.commit(D, "t", TRANSFER));
        world.changeRing();
        world.nodes.moveClocks(WINDOW.multipliedBy(3).minusSeconds(5));
        world.startAgain("t", Duration.ZERO);
        Runnable decide = world.park(D, Decide.class);
        world.start(D, "t", TRANSFER);
        return decide;
    }

    @Test
    void aRunStaysClosedWhenItsRecordIsCollected() {
        Runnable decide = world.park(D, Decide.class);
        world.start(D, "t", TRANSFER);
        assertThat(world.get("x", "y")).isEqualTo("10 10");
        Duration began = world.wallTime();
        world.collectRecords();
        world.nodes.moveClocks(began.minus(world.wallTime()));
        decide.run();

        answerOf(world.commit(E, "t", TRANSFER));
        assertThat(world.get("x", "y")).isEqualTo("9 11");
    }

    @Test
    void aCallWhoseEarlierOutcomeExpiresMeanwhileStaysAtomic() {
        Runnable decide = callAgainJustBeforeTheExpiry();
        world.nodes.moveClocks(WINDOW.dividedBy(2));
        decide.run();
        assertThat(world.get("x", "y")).isEqualTo("8 12");
    }

    @Test
    void anOwnerThatHasMissedTheRecordLearnsItFromItsVoters() {
        Runnable missed = world.nodes.park(message -> message.to().number() == C && world.isVoteOnRecord(message));
        var first = world.commit(D, "t", TRANSFER);
        world.nodes.dropParked();
        missed.run();
        assertThat(answerOf(world.commit(C, "t", TRANSFER))).isEqualTo(answerOf(first));
        assertThat(world.get("x", "y")).isEqualTo("9 11");
    }

    @Test
    void afterAFailedPrepareNoKeyIsLockedUntilARecordAnswers() {
        Runnable records = world.nodes.park(world::isVoteOnRecord);
        ClientCalls.begun(world.afterAMoment(world.send(D, "first", Duration.ofMillis(300), put("z", "1"))));
        var transfer = world.commit(D, "t", TRANSFER);
        assertThat(world.isLocked("x")).isFalse();
        records.run();
        world.nodes.pass(Duration.ofSeconds(2));
        answerOf(transfer);
    }

    @Test
    void noKeyIsLockedDuringTheHoldOfASnapshot() {
        world.nodes.nodes().forEach(node -> node.core().holdTransactions("snapshot", AGE));
        world.start(D, "t", TRANSFER);
        assertThat(world.get("x", "y")).isEqualTo("10 10");
    }

    @Test
    void aCommitIsAnsweredWhenItsRecordIsChosen() {
        Runnable decide = world.park(D, Decide.class);
        world.park(D, Resolve.class);
        var transfer = world.commit(D, "t", TRANSFER);
        assertThat(transfer).isNotDone();
        decide.run();
        answerOf(transfer);
        assertThat(world.isLocked("x")).isTrue();
    }

    @Test
    void withAFeedItIsAnsweredAfterItsKeys() {
        world.turnFeedOn();
        Runnable resolve = world.park(D, Resolve.class, "y");
        var transfer = world.commit(D, "t", TRANSFER);
        assertThat(transfer).isNotDone();
        resolve.run();
        answerOf(transfer);
    }

    @Test
    void aRefusedTransactionLeavesTheFeedQuiet() {
        world.turnFeedOn();
        long before = world.nodes.count(TransactionTracesTest.LOGGED);
        failureOf(world.commit(D, "t", put("z", "1"), onlyIf(KeyCondition.ABSENT, put("x", "1"))));
        assertThat(world.nodes.count(TransactionTracesTest.LOGGED)).isEqualTo(before);
    }

    @Test
    void afterACommitEachNodeShowsAllKeysWithoutALockTimeout() {
        world.nodes.messagesTake(MESSAGE.dividedBy(10), MESSAGE.multipliedBy(3));
        for (int node = A; node <= E; node++) {
            int reader = node;
            var seen = world.send(1 + node % E, "t" + node, ConsensusWorld.TIMEOUT, TRANSFER)
                    .thenCompose(committed -> world.sendScan(reader)
                            .thenCombine(world.sendGet(reader, "y", ConsensusWorld.TIMEOUT), (page, get) -> {
                                List<String> values = new ArrayList<>(TransactionWorld.textsOf(page));
                                values.add(textOf(List.of(answerOf(CompletableFuture.completedFuture(get)))));
                                return values;
                            }));
            assertThat(world.afterAMoment(seen).getNow(null))
                    .containsExactlyInAnyOrder("" + (10 - node), "" + (10 + node), "" + (10 + node));
        }
        assertThat(world.nodes.count("transaction_lock_timeouts_total")).isZero();
    }

    @Test
    void whoeverFindsAnAbandonedCommitResolvesAllItsKeys() {
        world.park(D, Resolve.class);
        world.start(D, "t", TRANSFER);
        assertThat(world.get("x")).isEqualTo("9");
        assertThat(world.isLocked("y")).isFalse();
    }

    @Test
    void theKeysOfAnAbandonedRunDoNotEachWaitAnew() {
        world.park(D, Decide.class);
        world.start(D, "t", TRANSFER);
        for (String key : List.of("x", "y")) {
            var get = world.sendGet(key, ConsensusWorld.TIMEOUT);
            world.nodes.pass(TransactionTracesTest.SHORT);
            answerOf(get);
        }
    }

    @Test
    void aLaterAttemptDoesNotWaitBehindItsOwnRun() {
        Runnable resolve = world.park(E, Resolve.class);
        world.park(D, Decide.class);
        world.startJustNow(E, "holder", put("x", "1"));
        world.startJustNow(D, "t", put("x", "2"));
        world.startJustNow(E, "stranger", put("x", "3"));
        var again = world.send(E, "t", ConsensusWorld.TIMEOUT, put("x", "2"));
        world.nodes.pass(MESSAGE);
        resolve.run();
        answerOf(again);
        assertThat(world.nodes.count("transaction_lock_timeouts_total")).isZero();
    }

    @Test
    void aTransactionLeavesRemindersOnlyForItsRecord() {
        world.nodes.pass(Duration.ofSeconds(2));
        int before = reminders();
        answerOf(world.commit(D, "t", TRANSFER));
        assertThat(reminders() - before).as("one at each owner").isEqualTo(3);
    }

    private int reminders() {
        return world.nodes.nodes().stream()
                .mapToInt(node -> node.storage.content(Table.DUE).size())
                .sum();
    }

    @Test
    void aLockWithLittleTimeStaysAtItsFirstOwner() {
        world.nodes.park(message -> message.request() instanceof PeerRequest.Vote && !world.isVoteOnRecord(message));
        assertThat(ownersAskedForLocksWithin(Duration.ofMillis(150))).containsOnly(A);
    }

    @Test
    void soDoesALockThatWaitsForItsKey() {
        world.park(E, Decide.class);
        world.startJustNow(E, "holder", TRANSFER);
        world.nodes.park(message ->
                world.isVoteOnRecord(message) && ConsensusWorld.sent(message).accepted() != 0);
        world.nodes.messagesTake(MESSAGE.multipliedBy(20), MESSAGE.multipliedBy(20));
        assertThat(ownersAskedForLocksWithin(Duration.ofSeconds(3))).containsOnly(A);
    }

    private List<Integer> ownersAskedForLocksWithin(Duration timeout) {
        List<Integer> asked = new ArrayList<>();
        world.nodes.refuse(message -> message.request() instanceof PeerRequest.TakeStep take
                && take.step() instanceof Lock
                && !asked.add(message.to().number()));
        var transfer = world.send(D, "t", timeout, TRANSFER);
        world.nodes.pass(timeout);
        failureOf(world.afterAMoment(transfer));
        return asked;
    }

    @Test
    void aFreshLockKeepsItsTimeout() {
        Runnable decide = world.park(D, Decide.class);
        var transfer = world.send(D, "t", ConsensusWorld.TIMEOUT, TRANSFER);
        world.nodes.pass(MESSAGE.multipliedBy(10));
        var get = world.sendGet("x", ConsensusWorld.TIMEOUT);
        world.nodes.pass(TransactionTracesTest.SHORT);
        decide.run();
        answerOf(transfer);
        assertThat(textOf(List.of(answerOf(get)))).isEqualTo("9");
    }

    @Test
    void aNodeThatStopsHasWorkUntilItsKeysAreResolved() {
        Runnable resolve = world.park(D, Resolve.class);
        answerOf(world.commit(D, "t", TRANSFER));
        world.nodes.node(D).core().drain();
        assertThat(world.nodes.node(D).core().shard().stepsAfterAnswers()).isPositive();
        resolve.run();
        assertThat(world.nodes.node(D).core().shard().stepsAfterAnswers()).isZero();
        assertThat(world.isLocked("x")).isFalse();
    }

    @Test
    void anAcknowledgedCommitOutlivesTheDiskOfAnOwner() {
        world.park(D, Resolve.class);
        Runnable votes = world.nodes.park(message -> message.isRequest()
                && message.request() instanceof PeerRequest.Vote vote
                && vote.key().bytes().utf8().equals("x")
                && RegisterState.of(vote.object()).intent() != null);
        var transfer = world.commit(D, "t", TRANSFER);
        assertThat(transfer).isNotDone();
        votes.run();
        answerOf(transfer);
        world.nodes.wipe(A);
        world.nodes.pass(Duration.ofSeconds(3));
        assertThat(world.get("x", "y")).isEqualTo("9 11");
    }

    /** The coordinator is the first owner of both keys, and has their terms. */
    @Test
    void aCommitTakesTwoRoundsInARow() {
        world.nodes.messagesTake(MESSAGE, MESSAGE);
        var transfer = world.send(A, "t", ConsensusWorld.TIMEOUT, TRANSFER);
        world.nodes.pass(MESSAGE.multipliedBy(5));
        answerOf(transfer);
    }

    @ParameterizedTest
    @CsvSource({"2, true", "10, true", "2, false", "10, false"})
    void aCommitCostsItsRoundsAndRecords(int keys, boolean withTerms) {
        KeyAction[] puts =
                IntStream.range(0, keys).mapToObj(key -> put("k" + key, "1")).toArray(KeyAction[]::new);
        if (withTerms) {
            Stream.of(puts).forEach(world::write);
        }
        long roundsBefore = rounds();
        List<SimMessage> votes = new ArrayList<>();
        world.nodes.refuse(message -> ConsensusWorld.sent(message).highest() != 0 && !votes.add(message));

        answerOf(world.commit(D, "t", puts));

        long rounds = rounds() - roundsBefore;
        assertThat(rounds).isEqualTo((withTerms ? 2L : 3L) * keys + 3);
        assertThat(rounds + votes.size()).as("records in all logs").isEqualTo((withTerms ? 6L : 8L) * keys + 8);
    }

    private long rounds() {
        return world.nodes.count("consensus_prepares_total") + world.nodes.count("consensus_accepts_total");
    }
}
