package dev.quorate.core;

import static dev.quorate.core.ConsensusWorld.D;
import static dev.quorate.core.TransactionWorld.TRANSFER;
import static dev.quorate.core.TransactionWorld.answerOf;
import static dev.quorate.core.TransactionWorld.failureOf;
import static dev.quorate.core.TransactionWorld.increment;
import static dev.quorate.core.TransactionWorld.look;
import static dev.quorate.core.TransactionWorld.onlyIf;
import static dev.quorate.core.TransactionWorld.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.operation.ClientPause;
import dev.quorate.core.operation.ClientTransaction.KeyAction;
import dev.quorate.core.operation.ClientTransaction.KeyCondition;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.LockCensus;
import dev.quorate.core.operation.TransactionStep.Decide;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Rule X16: a backup holds back the transactions that write, for a short time. */
class TransactionPauseTest {
    private static final long ID = 7;

    private final TransactionWorld world = new TransactionWorld();
    private final BackupWorld backup = new BackupWorld(world);

    @Test
    void aWriteWaitsWithoutALockUntilItsPauseIsEnded() {
        LockCensus before = backup.pause(ID, ClientPause.MAX_DURATION);
        var transfer = world.commit(D, "t", TRANSFER);
        backup.pause(ID + 1, Duration.ZERO);
        backup.count();
        assertThat(world.afterAMoment(transfer)).isNotDone();

        var ended = world.afterAMoment(backup.send(ID, Duration.ZERO, before));
        assertThat(answerOf(ended).buckets().get(0).quiet()).containsExactly(true);
        answerOf(transfer);
    }

    @Test
    void plainCallsAtomicReadsAndChecksPass() {
        backup.pause(ID, ClientPause.MAX_DURATION);
        var crowd = IntStream.range(0, 300)
                .mapToObj(id -> world.send(D, "t" + id, ConsensusWorld.TIMEOUT, TRANSFER))
                .toList();

        world.write(put("x", "1"));
        answerOf(world.read(D, look("x"), look("y")));
        answerOf(world.commit(D, "check", onlyIf(KeyCondition.PRESENT, look("x"))));
        assertThat(crowd).noneMatch(call -> call.isDone());
    }

    @Test
    void aPauseThatNobodyEndsLapsesAndCannotBeRenewedBeyondTheLimit() {
        backup.pause(ID, ClientPause.MAX_DURATION);
        var transfer = world.send(D, "t", ConsensusWorld.TIMEOUT, TRANSFER);
        world.nodes.pass(ClientPause.MAX_DURATION.minusSeconds(1));
        backup.pause(ID + 1, ClientPause.MAX_DURATION);
        assertThat(transfer).isNotDone();

        world.nodes.pass(Duration.ofSeconds(2));
        answerOf(transfer);
    }

    @Test
    void aWriteIsRefusedShortlyBeforeItsDeadline() {
        backup.pause(ID, ClientPause.MAX_DURATION);
        var transfer = world.send(D, "t", Duration.ofSeconds(2), TRANSFER);
        world.nodes.pass(Duration.ofMillis(1700));
        assertThat(transfer).isNotDone();
        world.nodes.pass(Duration.ofMillis(100));

        assertThat(failureOf(transfer).kind()).isEqualTo(Failure.Kind.OVERLOADED);
        backup.pause(ID, Duration.ZERO);
        assertThat(world.get("x", "y")).isEqualTo("10 10");
    }

    @Test
    void theCountsWaitForTransactionsUnderWay() {
        Runnable decide = world.park(D, Decide.class);
        world.start(D, "t", TRANSFER);
        var counts = world.afterAMoment(backup.send(ID, ClientPause.MAX_DURATION));
        assertThat(counts).isNotDone();

        decide.run();
        answerOf(counts);
    }

    @Test
    void butOnlyForHalfOfThePause() {
        world.park(D, Decide.class);
        world.start(D, "t", TRANSFER);
        var counts = backup.send(ID, Duration.ofSeconds(2));
        world.nodes.pass(Duration.ofMillis(1100));

        assertThat(answerOf(counts).census().missing()).isEmpty();
    }

    @Test
    void aWriteThatWaitsInTheQueueIsPausedToo() {
        Runnable decide = world.park(D, Decide.class);
        // These two fill the line of x.
        IntStream.range(0, 2)
                .forEach(id -> world.start(
                        D,
                        "large" + id,
                        IntStream.range(0, 128)
                                .mapToObj(key -> key == 0 ? increment("x", 1) : put(id + "-" + key, "1"))
                                .toArray(KeyAction[]::new)));
        var transfer = world.commit(D, "t", TRANSFER);
        var counts = world.afterAMoment(backup.send(ID, ClientPause.MAX_DURATION));
        decide.run();
        world.nodes.pass(Duration.ofSeconds(2));

        answerOf(counts);
        assertThat(transfer).isNotDone();
        backup.pause(ID, Duration.ZERO);
        answerOf(world.afterAMoment(transfer));
    }
}
