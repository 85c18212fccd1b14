package dev.quorate.core;

import static dev.quorate.core.ConsensusWorld.A;
import static dev.quorate.core.ConsensusWorld.B;
import static dev.quorate.core.ConsensusWorld.C;
import static dev.quorate.core.ConsensusWorld.D;
import static dev.quorate.core.ConsensusWorld.E;
import static dev.quorate.core.TransactionWorld.AGE;
import static dev.quorate.core.TransactionWorld.TRANSFER;
import static dev.quorate.core.TransactionWorld.answerOf;
import static dev.quorate.core.TransactionWorld.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.TransactionStep.Begin;
import dev.quorate.core.operation.TransactionStep.Decide;
import dev.quorate.core.operation.TransactionStep.Finish;
import dev.quorate.core.operation.TransactionStep.Resolve;
import dev.quorate.core.ring.Feature;
import org.junit.jupiter.api.Test;

/** All traces while runs are begun by their records, and those in which such runs meet named ones (M13). */
class Level11TransactionTracesTest extends TransactionTracesTest {
    @Override
    int level() {
        return Feature.OLDEST_LEVEL;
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
