package dev.quorate.core;

import static dev.quorate.core.ConsensusWorld.A;
import static dev.quorate.core.ConsensusWorld.C;
import static dev.quorate.core.ConsensusWorld.D;
import static dev.quorate.core.ConsensusWorld.E;
import static dev.quorate.core.TransactionWorld.AGE;
import static dev.quorate.core.TransactionWorld.TRANSFER;
import static dev.quorate.core.TransactionWorld.WINDOW;
import static dev.quorate.core.TransactionWorld.answerOf;
import static dev.quorate.core.TransactionWorld.delete;
import static dev.quorate.core.TransactionWorld.failureOf;
import static dev.quorate.core.TransactionWorld.increment;
import static dev.quorate.core.TransactionWorld.look;
import static dev.quorate.core.TransactionWorld.onlyIf;
import static dev.quorate.core.TransactionWorld.put;
import static dev.quorate.core.TransactionWorld.textOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.ClientTransaction.KeyAction;
import dev.quorate.core.operation.ClientTransaction.KeyCondition;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.TransactionStep.Begin;
import dev.quorate.core.operation.TransactionStep.Decide;
import dev.quorate.core.operation.TransactionStep.Finish;
import dev.quorate.core.operation.TransactionStep.Lock;
import dev.quorate.core.operation.TransactionStep.Resolve;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Feature;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** For each rule of transactions, an order of events in which it matters. */
class TransactionTracesTest {
    static final String LOGGED = "changes_logged_total";

    /** Less than the first lock timeout. */
    static final Duration SHORT = Duration.ofMillis(50);

    final TransactionWorld world = new TransactionWorld(level());

    /** {@link Level11TransactionTracesTest} runs all traces once more. */
    int level() {
        return Feature.LATEST_LEVEL;
    }

    @Test
    void aCommitIsOnlyForItsOwnRun() {
        Runnable decide = world.park(D, Decide.class);
        var first = world.commit(D, "t", TRANSFER);
        assertThat(world.get("x")).isEqualTo("10");
        Runnable locks = world.park(E, Lock.class);
        var second = world.commit(E, "t", TRANSFER);
        decide.run();
        locks.run();
        assertThat(answerOf(first)).isEqualTo(answerOf(second));
        assertThat(world.get("x", "y")).isEqualTo("9 11");
    }

    @Test
    void aGetEndsASlowRunAndTheNextOneCommits() {
        Runnable decide = world.park(D, Decide.class);
        var transfer = world.commit(D, "t", TRANSFER);
        assertThat(world.get("x")).isEqualTo("10");
        decide.run();
        assertThat(answerOf(transfer).results())
                .extracting(result -> result.number().orElseThrow())
                .containsExactly(9L, 11L);
        assertThat(world.get("x", "y")).isEqualTo("9 11");
    }

    @Test
    void aCommitWhoseRecordIsGoneChangesNothing() {
        Runnable decide = world.park(D, Decide.class);
        world.start(D, "t", TRANSFER);
        assertThat(world.get("x")).isEqualTo("10");
        world.nodes.moveClocks(AGE);
        decide.run();
        assertThat(world.get("x", "y")).isEqualTo("10 10");
    }

    @Test
    void aGetSeesACommitWhoseKeyIsStillLocked() {
        Runnable resolve = world.park(D, Resolve.class, "y");
        var transfer = world.commit(D, "t", TRANSFER);
        assertThat(world.get("x", "y")).isEqualTo("9 11");
        resolve.run();
        answerOf(transfer);
    }

    @Test
    void soDoesAScan() {
        world.park(D, Resolve.class, "y");
        world.start(D, "t", TRANSFER);
        assertThat(world.scan()).containsExactlyInAnyOrder("9", "11");
    }

    @Test
    void aPlainWriteBuildsOnSuchACommit() {
        world.park(D, Resolve.class, "y");
        world.start(D, "t", TRANSFER);
        world.write(increment("y", 5));
        assertThat(world.get("x", "y")).isEqualTo("9 16");
    }

    @Test
    void aCommitOutlivesTheValueThatItReplaces() {
        world.write(put("y", "10", WINDOW));
        world.park(D, Resolve.class, "y");
        world.start(D, "t", put("x", "9"), put("y", "11"));
        world.nodes.moveClocks(WINDOW);
        assertThat(world.get("x", "y")).isEqualTo("9 11");
    }

    @Test
    void aNewKeyIsNotCollectedWhileItIsLocked() {
        world.park(D, Resolve.class, "z");
        world.start(D, "t", put("x", "9"), put("z", "1"));
        Runnable record = world.nodes.park(world::isVoteOnRecord);
        world.nodes.pass(WINDOW.multipliedBy(2));
        IntStream.range(0, 3).forEach(run -> world.nodes.collect());
        record.run();
        world.nodes.pass(WINDOW);
        assertThat(world.get("x", "z")).isEqualTo("9 1");
    }

    @Test
    void aLateCopyOfALockIsNotApplied() {
        Runnable lock = world.park(E, Lock.class, "x");
        world.park(D, Finish.class);
        var late = world.commit(E, "t", TRANSFER);
        var first = world.commit(D, "t", TRANSFER);
        lock.run();
        assertThat(answerOf(late)).isEqualTo(answerOf(first));
        assertThat(world.get("x", "y")).isEqualTo("9 11");
    }

    @Test
    void aLateAttemptLeavesNoLock() {
        Runnable lock = world.park(E, Lock.class, "x");
        var late = world.commit(E, "t", TRANSFER);
        answerOf(world.commit(D, "t", TRANSFER));
        lock.run();
        answerOf(late);
        assertThat(world.isLocked("x")).isFalse();
    }

    @Test
    void aLateResolveLeavesTheNextTransactionAlone() {
        Runnable late = world.park(D, Resolve.class);
        world.start(D, "t", TRANSFER);
        assertThat(world.get("x", "y")).isEqualTo("9 11");
        world.park(E, Resolve.class, "x");
        world.start(E, "u", TRANSFER);
        late.run();
        assertThat(world.get("x", "y")).isEqualTo("8 12");
    }

    @Test
    void anAttemptThatGivesUpLeavesItsLocksToAnother() {
        world.park(D, Lock.class, "y");
        world.park(D, Decide.class);
        Runnable commit = world.park(E, Decide.class);
        var first = world.afterAMoment(world.send(D, "t", Duration.ofSeconds(2), TRANSFER));
        var second = world.commit(E, "t", TRANSFER);
        world.nodes.pass(Duration.ofSeconds(3));
        commit.run();
        assertThat(failureOf(first).kind()).isEqualTo(Failure.Kind.OVERLOADED);
        answerOf(second);
        assertThat(world.get("x", "y")).isEqualTo("9 11");
    }

    @Test
    void aPollingReaderLetsASlowTransactionCommit() {
        Runnable lock = world.park(D, Lock.class, "y");
        var transfer = world.send(D, "t", ConsensusWorld.TIMEOUT, TRANSFER);
        for (int run = 0; run < 5 && !transfer.isDone(); run++) {
            world.nodes.pass(SHORT);
            ClientCalls.begun(world.sendGet("x", ConsensusWorld.TIMEOUT));
            world.nodes.pass(Duration.ofMillis(300));
            world.nodes.deliverParked();
        }
        answerOf(transfer);
        lock.run();
    }

    @Test
    void theLocksOfADeadNodeCostOneTimeout() {
        world.park(D, Decide.class);
        IntStream.range(0, 8)
                .forEach(
                        id -> ClientCalls.begun(world.send(D, "dead" + id, ConsensusWorld.TIMEOUT, increment("x", 1))));
        world.nodes.pass(SHORT);
        world.nodes.park(message -> message.from().number() == D);
        var next = world.send(E, "t", ConsensusWorld.TIMEOUT, TRANSFER);
        world.nodes.pass(Duration.ofMillis(300));
        answerOf(next);
    }

    @Test
    void anOlderTransactionDoesNotWaitForAYoungerOne() {
        world.park(E, Decide.class);
        Runnable locks = world.park(D, Lock.class);
        var older = world.commit(D, "older", TRANSFER);
        world.startJustNow(E, "younger", TRANSFER);
        locks.run();
        answerOf(older);
        assertThat(world.nodes.count("transaction_lock_timeouts_total")).isZero();
    }

    /** A turn takes about 11 ms, so the keys can serve some 200 of these 2,000. */
    @Test
    @Tag("full")
    void overloadedKeysGoOnCommitting() {
        assertThat(world.commitsOfTransfers(1, 2_000, Duration.ofMillis(400))).isGreaterThan(170);
    }

    @Test
    void aBurstThatFitsIntoItsTimeoutCommitsWhole() {
        assertThat(world.commitsOfTransfers(75, 1, Duration.ofSeconds(1))).isEqualTo(75);
        // A lock joins the queue again when its step is repeated, but not at each turn.
        assertThat(world.nodes.node(A).count("transaction_waits_total")).isLessThan(2 * 75 * 10);
    }

    @Test
    void aLateLockKeepsItsTurnInAShortQueue() {
        world.park(D, Resolve.class);
        world.startJustNow(D, "first", TRANSFER);
        world.startAgain("late", WINDOW.dividedBy(2));
        var late = world.send(E, "late", Duration.ofSeconds(1), TRANSFER);
        world.nodes.pass(Duration.ofMillis(5));
        var fresh = world.send(E, "fresh", Duration.ofSeconds(1), TRANSFER);
        world.nodes.pass(Duration.ofMillis(5));
        world.nodes.deliverParked();
        answerOf(world.afterAMoment(late));
        answerOf(fresh);
    }

    @Test
    void aLockWhoseConditionFailsLeavesTheKeyToTheOthers() {
        world.park(D, Resolve.class);
        world.startJustNow(D, "first", put("z", "1"));
        var claim = world.send(E, "claim", ConsensusWorld.TIMEOUT, onlyIf(KeyCondition.ABSENT, put("z", "2")));
        world.nodes.pass(Duration.ofMillis(5));
        var later = world.send(E, "later", ConsensusWorld.TIMEOUT, increment("z", 2));
        world.nodes.pass(Duration.ofMillis(5));
        world.nodes.deliverParked();
        world.nodes.pass(SHORT);
        assertThat(failureOf(claim).kind()).isEqualTo(Failure.Kind.PRECONDITION_FAILED);
        assertThat(answerOf(later).results().get(0).number()).hasValue(3);
    }

    @Test
    void aCommitOutlivesTheUsualLifeOfItsRecord() {
        world.park(D, Resolve.class, "y");
        world.start(D, "t", TRANSFER);
        world.nodes.moveClocks(AGE);
        assertThat(world.get("x", "y")).isEqualTo("9 11");
    }

    @Test
    void theSweepEndsWhatADeadCoordinatorHasLeft() {
        world.park(D, Resolve.class);
        world.start(D, "committed", TRANSFER);
        world.park(D, Decide.class);
        world.start(D, "pending", put("z", "1"));
        assertThat(Stream.of("x", "y", "z")).allMatch(world::isLocked);
        world.nodes.node(D).kill();
        world.nodes.dropParked();
        world.nodes.pass(AGE);
        assertThat(Stream.of("x", "y", "z")).noneMatch(world::isLocked);
        assertThat(world.get("x", "y", "z")).isEqualTo("9 11 -");
    }

    @Test
    void aConditionThatTheOwnCommitHasBrokenIsNoFailure() {
        Runnable lock = world.park(E, Lock.class);
        var late = world.commit(E, "t", onlyIf(KeyCondition.ABSENT, put("z", "1")));
        var first = world.commit(D, "t", onlyIf(KeyCondition.ABSENT, put("z", "1")));
        lock.run();
        assertThat(answerOf(late)).isEqualTo(answerOf(first));
    }

    @Test
    void aRefusalOfAnAbortedRunIsNotReported() {
        Runnable decide = world.park(D, Decide.class);
        var first = world.commit(D, "t", put("x", "9"), onlyIf(KeyCondition.PRESENT, look("z")));
        assertThat(world.get("x")).isEqualTo("10");
        world.write(put("z", "1"));
        decide.run();
        answerOf(first);
    }

    @Test
    void aFailureIsFinal() {
        Failure first = failureOf(world.commit(D, "t", put("x", "9"), onlyIf(KeyCondition.PRESENT, look("z"))));
        world.write(put("z", "1"));
        assertThat(failureOf(world.commit(E, "t", put("x", "9"), onlyIf(KeyCondition.PRESENT, look("z")))))
                .isEqualTo(first);
        assertThat(world.get("x")).isEqualTo("10");
    }

    @Test
    void withoutItsRecordACommitEndsUnknown() {
        Runnable decide = world.park(D, Decide.class);
        var late = world.commit(D, "t", TRANSFER);
        answerOf(world.commit(E, "t", TRANSFER));
        world.reuseLater("t");
        // A further run would end as if nothing had been written.
        world.park(D, Begin.class);
        world.park(D, Lock.class);
        decide.run();
        assertThat(failureOf(late).kind()).isEqualTo(Failure.Kind.OUTCOME_UNKNOWN);
    }

    @Test
    void anAttemptAfterTheEndOfTheRecordIsRefused() {
        answerOf(world.commit(D, "t", TRANSFER));
        world.collectRecords();
        assertThat(failureOf(world.commit(E, "t", TRANSFER)).kind()).isEqualTo(Failure.Kind.OUTCOME_UNKNOWN);
        assertThat(world.get("x", "y")).isEqualTo("9 11");
    }

    @Test
    void aRequestRunsOnceAlthoughTheTimeGoesBackByAWindow() {
        var first = world.commit(D, "t", TRANSFER);
        world.nodes.moveClocks(WINDOW.multipliedBy(2));
        assertThat(answerOf(world.commit(E, "t", TRANSFER))).isEqualTo(answerOf(first));
        world.nodes.moveClocks(WINDOW.plusSeconds(3).negated());
        assertThat(answerOf(world.commit(E, "t", TRANSFER))).isEqualTo(answerOf(first));
        assertThat(world.get("x", "y")).isEqualTo("9 11");
    }

    @Test
    void aLaterCallWithTheIdOfAnOpenRunGetsAWholeWindow() {
        world.park(D, Lock.class);
        world.start(D, "t", TRANSFER);
        world.nodes.moveClocks(WINDOW.multipliedBy(3).minusSeconds(3));
        world.startAgain("t", Duration.ZERO);
        var first = world.commit(E, "t", TRANSFER);
        world.nodes.moveClocks(WINDOW.dividedBy(2));
        assertThat(answerOf(world.commit(E, "t", TRANSFER))).isEqualTo(answerOf(first));
    }

    @Test
    void aStartTimeInThePastWoundsNoEarlierRun() {
        world.park(D, Decide.class);
        world.startJustNow(D, "earlier", TRANSFER);
        world.startAgain("backdated", WINDOW.dividedBy(2));
        var backdated = world.send(E, "backdated", ConsensusWorld.TIMEOUT, TRANSFER);
        world.nodes.pass(SHORT);
        assertThat(backdated).isNotDone();
    }

    @Test
    void anIdIsRefusedWithOtherActions() {
        answerOf(world.commit(D, "t", TRANSFER));
        Failure reused = failureOf(world.commit(E, "t", put("x", "0")));
        assertThat(reused.details()).containsEntry("field", "request_id").containsEntry("first_outcome", "committed");
        assertThat(reused.details().get("cause")).doesNotContain("new id");
        assertThat(world.get("x", "y")).isEqualTo("9 11");
    }

    @Test
    void onlyAfterAFailureDoesThatRefusalAdviseANewId() {
        failureOf(world.commit(D, "t", onlyIf(KeyCondition.ABSENT, put("x", "1"))));
        Failure reused = failureOf(world.commit(E, "t", put("x", "0")));
        assertThat(reused.details()).containsEntry("first_outcome", "failed");
        assertThat(reused.details().get("cause")).contains("new id");
    }

    @Test
    void aRefusalWaitsForAllKeysAndNamesEachFailedAction() {
        world.write(put("text", "a"));
        Runnable lock = world.park(D, Lock.class, "x");
        var call = world.commit(
                D,
                "t",
                increment("text", 1),
                onlyIf(KeyCondition.ABSENT, put("x", "1")),
                put("z", "1"),
                onlyIf(KeyCondition.PRESENT, look("v")),
                onlyIf(KeyCondition.ABSENT, delete("y")));
        lock.run();

        assertThat(failureOf(call).details())
                .containsEntry("failed", "if_absent:1,4 if_present:3")
                .containsEntry("action", "1")
                .containsEntry("condition", "if_absent");
        assertThat(world.get("x", "y", "z")).isEqualTo("10 10 -");
    }

    @Test
    void aTransactionWithoutKeysSucceedsAndStoresNothing() {
        long records = world.nodes.records();
        assertThat(answerOf(world.commit(D, "t")).results()).isEmpty();
        assertThat(answerOf(world.read(D)).values()).isEmpty();
        assertThat(world.nodes.records()).isEqualTo(records);
    }

    @Test
    void aTransactionThatChangesNoKeyIgnoresItsId() {
        KeyAction check = onlyIf(KeyCondition.PRESENT, look("z"));
        failureOf(world.commit(D, "t", check));
        world.write(put("z", "1"));
        world.nodes.moveClocks(AGE);
        answerOf(world.commit(E, "t", check));
    }

    @Test
    void aHoldDelaysTransactionsAndNoPlainCall() {
        hold(AGE);
        var transfer = world.commit(D, "t", TRANSFER);
        world.write(put("z", "1"));
        assertThat(transfer).isNotDone();
        assertThat(release()).containsOnly(true);
        world.nodes.pass(Duration.ofSeconds(3));
        answerOf(transfer);
    }

    @Test
    void aHoldKeepsRepairsOut() {
        List<PeerRequest.Vote> missed = new ArrayList<>();
        world.nodes.refuse(message ->
                message.to().number() == C && message.request() instanceof PeerRequest.Vote vote && missed.add(vote));
        answerOf(world.commit(D, "t", TRANSFER));
        PeerRequest.Vote last = missed.stream()
                .filter(vote -> world.replica(C).keyspace().isTransactionRecord(vote.key()))
                .reduce((one, next) -> next)
                .orElseThrow();
        hold(AGE);
        PeerRequest repair = PeerRequest.Replicate.of(
                last.key(),
                last.object(),
                PeerRequest.Cause.READ_REPAIR,
                world.replica(C).node().ring().state().version().packed());
        world.nodes.router(C).onPeerRequest(new NodeId(A), repair, AGE, reply -> {});
        world.nodes.pass(SHORT);
        assertThat(release()).containsOnly(true);
    }

    @Test
    void aHoldThatHasLapsedSaysSo() {
        hold(Duration.ofSeconds(1));
        var transfer = world.commit(D, "t", TRANSFER);
        world.nodes.pass(Duration.ofSeconds(3));
        answerOf(transfer);
        assertThat(release()).contains(false);
    }

    @Test
    void aTransactionGoesAroundAFrozenOwner() {
        world.nodes.park(message -> message.to().number() == A || message.from().number() == A);
        var transfer = world.commit(D, "t", TRANSFER);
        world.nodes.pass(Duration.ofSeconds(1));
        answerOf(transfer);
    }

    @Test
    void aRetryOfAnOldCallLeavesALongQueueToFreshOnes() {
        world.park(D, Resolve.class);
        world.startJustNow(D, "first", TRANSFER);
        IntStream.range(0, 8)
                .forEach(id -> ClientCalls.begun(world.send(E, "fresh" + id, ConsensusWorld.TIMEOUT, TRANSFER)));
        world.nodes.pass(Duration.ofMillis(10));
        world.startAgain("late", WINDOW.dividedBy(2));
        var late = world.send(E, "late", Duration.ofSeconds(1), TRANSFER);
        world.nodes.pass(SHORT);
        assertThat(failureOf(late).kind()).isEqualTo(Failure.Kind.OVERLOADED);
    }

    @Test
    void aLockJudgesAndSetsExpiries() {
        answerOf(world.commit(D, "t", put("z", "1", WINDOW)));
        answerOf(world.commit(D, "u", onlyIf(KeyCondition.PRESENT, look("z"))));
        world.nodes.moveClocks(WINDOW);
        assertThat(failureOf(world.commit(D, "v", onlyIf(KeyCondition.PRESENT, look("z"))))
                        .kind())
                .isEqualTo(Failure.Kind.PRECONDITION_FAILED);
    }

    @Test
    void aRepeatedLockSeesThatItsValueHasExpired() {
        world.write(put("z", "1", Duration.ofSeconds(3)));
        world.park(D, Decide.class);
        world.start(D, "t", onlyIf(KeyCondition.PRESENT, delete("z")), put("x", "9"));
        world.nodes.moveClocks(Duration.ofSeconds(3));
        assertThat(failureOf(world.commit(E, "t", onlyIf(KeyCondition.PRESENT, delete("z")), put("x", "9")))
                        .kind())
                .isEqualTo(Failure.Kind.PRECONDITION_FAILED);
    }

    @Test
    void fullDisksTakeAllStepsThatAddNoValue() {
        Runnable decide = world.park(D, Decide.class);
        var transfer = world.commit(D, "t", TRANSFER);
        world.nodes.nodes().forEach(node -> node.storage.fill(true));
        decide.run();
        answerOf(transfer);
        assertThat(failureOf(world.commit(D, "u", TRANSFER)).kind()).isEqualTo(Failure.Kind.STORAGE_FULL);
        answerOf(world.commit(D, "v", delete("x"), onlyIf(KeyCondition.PRESENT, look("y"))));
        assertThat(textOf(answerOf(world.read(D, look("x"), look("y"))).values()))
                .isEqualTo("- 11");
    }

    @Test
    void aCommitIsFinishedAlthoughABucketWasDropped() {
        world.changeBuckets(all -> all.with(new Bucket(
                        "other",
                        all.nextId(),
                        3,
                        2,
                        2,
                        Bucket.BlindWrites.OVERWRITE_SEEN,
                        Mode.STRICT,
                        Mode.STRICT,
                        Bucket.Repair.ASYNC,
                        Bytes.EMPTY)
                .withType(BucketType.LINEARIZABLE, 1)));
        Runnable decide = world.park(D, Decide.class);
        var transfer = world.commit(
                D,
                "t",
                increment("x", -1),
                new KeyAction(
                        "other",
                        Bytes.utf8("z"),
                        KeyCondition.ABSENT,
                        ClientTransaction.write("other", Bytes.utf8("z"), null, null, null, null)));
        world.changeBuckets(all -> all.without(all.named("other").id()));
        decide.run();
        answerOf(transfer);
        assertThat(world.get("x")).isEqualTo("9");
    }

    private void hold(Duration limit) {
        world.nodes.nodes().forEach(node -> node.core().holdTransactions("snapshot", limit));
    }

    /** By node, whether it has stored no record meanwhile. */
    private List<Boolean> release() {
        return world.nodes.nodes().stream()
                .map(node -> node.core()
                        .releaseTransactions("snapshot")
                        .toCompletableFuture()
                        .getNow(null))
                .toList();
    }
}
