package dev.quorate.core;

import static dev.quorate.core.ConsensusWorld.A;
import static dev.quorate.core.ConsensusWorld.B;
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
import dev.quorate.core.operation.ClientTransaction.KeyAction;
import dev.quorate.core.operation.ClientTransaction.KeyCondition;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.TransactionStep.Begin;
import dev.quorate.core.operation.TransactionStep.Decide;
import dev.quorate.core.operation.TransactionStep.Finish;
import dev.quorate.core.operation.TransactionStep.Lock;
import dev.quorate.core.operation.TransactionStep.Resolve;
import dev.quorate.core.ring.Feature;
import java.time.Duration;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All traces while runs are begun by their records, and those in which such runs meet named ones (M13). */
@Tag("full")
class Level11TransactionTracesTest extends TransactionTracesTest {
    @Override
    int level() {
        return Feature.OLDEST_LEVEL;
    }

    @Test
    void ofTwoTransactionsThatCheckEachOthersKeyOneFails() {
        Runnable ofD = world.park(D, Lock.class, "u");
        Runnable ofE = world.park(E, Lock.class, "v");
        var first = world.commit(D, "d", onlyIf(KeyCondition.ABSENT, look("v")), put("u", "1"));
        var second = world.commit(E, "e", onlyIf(KeyCondition.ABSENT, look("u")), put("v", "1"));
        ofD.run();
        ofE.run();
        answerOf(first);
        assertThat(failureOf(second).details()).containsEntry("action", "0").containsEntry("condition", "if_absent");
        assertThat(world.get("u", "v")).isEqualTo("1 -");
    }

    @Test
    void anAtomicReadSeesAllOfATransferOrNothing() {
        Runnable lock = world.park(D, Lock.class, "y");
        var read = world.read(D, look("x"), look("y"));
        answerOf(world.commit(E, "t", TRANSFER));
        lock.run();
        assertThat(textOf(answerOf(read).values())).isEqualTo("9 11");
    }

    @Test
    void theFeedReportsAValueThatHasExpiredUnderALock() {
        world.turnFeedOn();
        world.write(put("z", "1", WINDOW));
        Runnable resolve = world.park(D, Resolve.class);
        world.start(D, "t", onlyIf(KeyCondition.PRESENT, look("z")));
        // The value has not expired for the owner that will unlock it.
        world.nodes.node(B).clockAhead = WINDOW;
        world.nodes.pass(Duration.ofSeconds(2));
        long loggedBefore = world.nodes.node(B).count(LOGGED);
        resolve.run();
        world.nodes.pass(WINDOW.plusSeconds(3));
        assertThat(world.nodes.node(B).count(LOGGED)).isGreaterThan(loggedBefore);
    }

    @Test
    void aReusedIdOfAnOpenRunHasAnUnknownOutcome() {
        world.park(D, Decide.class);
        world.start(D, "t", TRANSFER);
        assertThat(failureOf(world.commit(E, "t", put("z", "1"))).details()).containsEntry("first_outcome", "unknown");
    }

    @Test
    void whatNodesOfThatLevelWouldIgnoreIsRefused() {
        assertThat(Stream.of(
                        TransactionWorld.keepingExpiry(put("x", "1")),
                        onlyIf(KeyCondition.NONE.within(0, 20), increment("x", 1)),
                        onlyIf(KeyCondition.ofValue(Bytes.utf8("10")), delete("x"))))
                .extracting(action -> failureOf(world.commit(D, "t", action)).kind())
                .containsOnly(Failure.Kind.NOT_BUILT);
        KeyAction[] many = IntStream.rangeClosed(0, 128)
                .mapToObj(key -> put("k" + key, "1"))
                .toArray(KeyAction[]::new);
        assertThat(failureOf(world.commit(D, "t", many)).details().get("cause"))
                .contains("128 keys, not 129", "cluster upgrade");
    }

    @Test
    void aLockWaitsForItsRecord() {
        Runnable begin = world.park(D, Begin.class);
        Runnable decide = world.park(D, Decide.class);
        world.start(D, "t", TRANSFER);
        assertThat(world.get("x")).isEqualTo("10");
        begin.run();
        decide.run();
        assertThat(world.get("x", "y")).isEqualTo("9 11");
    }

    @Test
    void aCommitIsAnsweredAfterItsKeys() {
        Runnable resolve = world.park(D, Resolve.class, "y");
        var transfer = world.commit(D, "t", TRANSFER);
        assertThat(transfer).isNotDone();
        resolve.run();
        answerOf(transfer);
    }

    /** The timeout of a begun run counts from its first reader. */
    @Test
    void getsWithShortDeadlinesFreeAKey() {
        world.park(D, Decide.class);
        world.start(D, "t", TRANSFER);
        assertThat(failureOf(world.afterAMoment(world.sendGet("x", SHORT))).details())
                .containsKey("waiting");
        answerOf(world.afterAMoment(world.sendGet("x", SHORT)));
    }

    @Test
    void aRepetitionAtTheNewLevelFindsTheOutcome() {
        world.park(D, Finish.class);
        var first = world.commit(D, "t", TRANSFER);
        world.raiseLevel(A, B, C, D, E);
        assertThat(answerOf(world.commit(E, "t", TRANSFER))).isEqualTo(answerOf(first));
        assertThat(world.get("x", "y")).isEqualTo("9 11");
    }

    @Test
    void aRepetitionAtANodeThatIsBehindFindsTheOutcome() {
        world.raiseLevel(A, B, C, D);
        var first = world.commit(D, "t", TRANSFER);
        assertThat(answerOf(world.commit(E, "t", TRANSFER))).isEqualTo(answerOf(first));
        assertThat(world.get("x", "y")).isEqualTo("9 11");
    }

    @Test
    void aNodeThatIsBehindGoesOnWithANamedRun() {
        world.raiseLevel(A, B, C, D);
        Runnable decide = world.park(D, Decide.class);
        var first = world.commit(D, "t", TRANSFER);
        assertThat(world.get("x", "y")).isEqualTo("10 10");
        var second = world.commit(E, "t", TRANSFER);
        answerOf(second);
        decide.run();
        assertThat(answerOf(first)).isEqualTo(answerOf(second));
        assertThat(world.get("x", "y")).isEqualTo("9 11");
    }

    @Test
    void aNamedRunClosesAPendingOne() {
        Runnable decide = world.park(D, Decide.class);
        var first = world.commit(D, "t", TRANSFER);
        world.raiseLevel(A, B, C, D, E);
        var second = world.commit(E, "t", TRANSFER);
        decide.run();
        assertThat(answerOf(first)).isEqualTo(answerOf(second));
        assertThat(world.get("x", "y")).isEqualTo("9 11");
    }

    /** The record expires without a trace, the level rises, and the time goes back. */
    @Test
    void aLateCommitOfABegunRunStaysOut() {
        Runnable decide = world.park(D, Decide.class);
        var late = world.commit(D, "t", TRANSFER);
        world.nodes.moveClocks(AGE);
        assertThat(world.get("x")).isEqualTo("10");
        world.raiseLevel(A, B, C, D, E);
        world.nodes.moveClocks(AGE.negated());
        decide.run();
        assertThat(world.get("x", "y")).isEqualTo("10 10");
        assertThat(failureOf(late).kind()).isEqualTo(Failure.Kind.OUTCOME_UNKNOWN);
    }

    @Test
    void aBegunCommitWhoseOutcomeHasExpiredInANewRecordEndsUnknown() {
        Runnable decide = world.park(D, Decide.class);
        var late = world.commit(D, "t", TRANSFER);
        answerOf(world.commit(E, "t", TRANSFER));
        world.raiseLevel(A, B, C, D, E);
        answerOf(world.commit(E, "t", TRANSFER));
        world.reuseLater("t");
        decide.run();
        assertThat(failureOf(late).kind()).isEqualTo(Failure.Kind.OUTCOME_UNKNOWN);
    }
}
