package dev.quorate.core;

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
import dev.quorate.core.operation.ClientGet;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.ClientTransaction.KeyAction;
import dev.quorate.core.operation.ClientTransaction.KeyCondition;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.TransactionStep.Decide;
import dev.quorate.core.operation.TransactionStep.Lock;
import dev.quorate.core.operation.TransactionStep.ReadKey;
import dev.quorate.core.operation.TransactionStep.Resolve;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Orders of events for the checks and atomic reads that take no locks (M2, M10). */
class CheckReadsTracesTest {
    private static final String LOCKED = "transaction_checks_locked_total";

    private final TransactionWorld world = new TransactionWorld();

    @Test
    void anAtomicReadOfIdleKeysStoresNothing() {
        long rounds = storingRounds();

        assertThat(textOf(
                        answerOf(world.read(D, look("x"), look("z"), look("y"))).values()))
                .isEqualTo("10 - 10");
        answerOf(world.commit(D, "t", onlyIf(KeyCondition.PRESENT, look("x")), onlyIf(KeyCondition.ABSENT, look("z"))));
        failureOf(world.commit(D, "u", onlyIf(KeyCondition.ABSENT, look("x"))));

        assertThat(storingRounds()).isEqualTo(rounds);
    }

    @Test
    void aCheckBesideAWriteStoresNothingEither() {
        long before = storingRounds();
        answerOf(world.commit(D, "t", put("x", "1")));
        long alone = storingRounds() - before;

        var checked = answerOf(world.commit(
                D,
                "u",
                put("x", "2"),
                onlyIf(KeyCondition.PRESENT, look("y")),
                onlyIf(KeyCondition.ABSENT, look("z"))));

        assertThat(storingRounds() - before).isEqualTo(2 * alone);
        assertThat(checked.results()).extracting(result -> result.existed()).containsExactly(true, true, false);
    }

    private long storingRounds() {
        return world.nodes.count("consensus_prepares_total") + world.nodes.count("consensus_accepts_total");
    }

    /** Their locks are slower than their reads. */
    @Test
    void ofTwoTransactionsThatCheckEachOthersKeyOneFails() {
        writeSkew(onlyIf(KeyCondition.PRESENT, look("x")));
    }

    @Test
    void alsoIfEachChecksOnlyThatKey() {
        writeSkew(increment("x", 0));
    }

    private void writeSkew(KeyAction beside) {
        Runnable ofD = world.park(D, Lock.class, "u");
        Runnable ofE = world.park(E, Lock.class, "v");
        var first = world.commit(D, "d", onlyIf(KeyCondition.ABSENT, look("v")), put("u", "1"), beside);
        var second = world.commit(
                E, "e", onlyIf(KeyCondition.ABSENT, look("u")), put("v", "1"), onlyIf(KeyCondition.PRESENT, look("y")));
        ofE.run();
        ofD.run();

        answerOf(second);
        assertThat(failureOf(first).details()).containsEntry("failed", "if_absent:0");
        assertThat(world.get("u", "v")).isEqualTo("- 1");
    }

    @Test
    void anAtomicReadSeesAllOfATransferOrNothing() {
        Runnable slow = world.park(D, ReadKey.class, "y");
        var read = world.read(D, look("x"), look("y"));
        answerOf(world.commit(E, "t", TRANSFER));
        slow.run();

        assertThat(textOf(answerOf(read).values())).isEqualTo("9 11");
        assertThat(world.nodes.count(LOCKED)).isOne();
    }

    @Test
    void itSeesACommitWhoseKeyIsStillLocked() {
        world.park(E, Resolve.class, "y");
        world.start(E, "t", TRANSFER);

        assertThat(textOf(answerOf(world.read(D, look("x"), look("y"))).values()))
                .isEqualTo("9 11");
    }

    @Test
    void theLocksOfAnAtomicReadCountOnlyAfterItsCommit() {
        Runnable slow = world.park(D, ReadKey.class, "y");
        Runnable lock = world.park(D, Lock.class, "y");
        var read = world.read(D, look("x"), look("y"));
        answerOf(world.commit(E, "t", TRANSFER));
        slow.run();
        answerOf(world.commit(E, "u", TRANSFER));
        lock.run();

        assertThat(textOf(answerOf(read).values())).isEqualTo("8 12");
    }

    @Test
    void aKeyThatCameAndWentIsNotUnchanged() {
        assertThat(readWhileAKeyComesAndGoes(() -> {})).isEqualTo("- 12");
    }

    @Test
    void norIfItsTombstoneIsCollected() {
        assertThat(readWhileAKeyComesAndGoes(() -> {
                    Duration began = world.wallTime();
                    world.nodes.moveClocks(AGE.multipliedBy(2));
                    world.nodes.collect();
                    world.nodes.collect();
                    assertThat(world.nodes.records())
                            .as("x and y on three owners")
                            .isEqualTo(6);
                    world.nodes.moveClocks(began.minus(world.wallTime()));
                }))
                .isEqualTo("- 12");
    }

    /** Both reads of x find 11, and both reads of u find nothing. But u has a value for as long as x is 11. */
    private String readWhileAKeyComesAndGoes(Runnable afterwards) {
        Runnable firstOfX = world.park(D, ReadKey.class, "x");
        Runnable secondOfU = world.parkSecondRead(D, "u");
        var read = world.read(D, look("u"), look("x"));
        answerOf(world.commit(E, "comes", put("u", "1"), put("x", "11")));
        firstOfX.run();
        answerOf(world.commit(E, "goes", delete("u"), put("x", "12")));
        afterwards.run();
        secondOfU.run();
        return textOf(answerOf(read).values());
    }

    @Test
    void aValueThatExpiresBetweenTheReadsIsNotUnchanged() {
        world.write(put("z", "1", WINDOW.dividedBy(2)));
        Runnable slow = world.park(D, ReadKey.class, "u");
        var read = world.read(D, look("z"), look("u"));
        world.nodes.moveClocks(WINDOW.dividedBy(2));
        answerOf(world.commit(E, "t", onlyIf(KeyCondition.ABSENT, look("z")), put("u", "1")));
        slow.run();

        assertThat(textOf(answerOf(read).values())).isEqualTo("- 1");
    }

    @Test
    void norForACheck() {
        world.write(put("z", "1", WINDOW.dividedBy(2)));
        Runnable slow = world.park(D, ReadKey.class, "u");
        var check =
                world.commit(D, "c", onlyIf(KeyCondition.PRESENT, look("z")), onlyIf(KeyCondition.PRESENT, look("u")));
        world.nodes.moveClocks(WINDOW.dividedBy(2));
        answerOf(world.commit(E, "t", onlyIf(KeyCondition.ABSENT, look("z")), put("u", "1")));
        slow.run();

        assertThat(failureOf(check).details()).containsEntry("failed", "if_present:0");
    }

    @Test
    void anAtomicReadHasTheExpiryOfItsMoment() {
        world.write(put("z", "1", WINDOW));
        Runnable slow = world.park(D, ReadKey.class, "y");
        var read = world.read(D, look("z"), look("y"));
        ClientGet touch = new ClientGet(
                "", Bytes.utf8("z"), Consistency.DEFAULT, OptionalInt.empty(), OptionalInt.empty(), null, AGE);
        var touched = world.nodes.router(E).get(touch, ConsensusWorld.TIMEOUT).toCompletableFuture();
        answerOf(world.commit(E, "t", put("x", "1")));
        int expirySeconds = answerOf(touched).siblings().get(0).expirySeconds();
        answerOf(world.commit(E, "u", put("y", "after the touch")));
        slow.run();

        assertThat(textOf(answerOf(read).values())).isEqualTo("1 after the touch");
        assertThat(answerOf(read).values().get(0).siblings().get(0).expirySeconds())
                .isEqualTo(expirySeconds);
    }

    @Test
    void theLockOfACheckDoesNotMakeOtherChecksLock() {
        lockForACheck("y");

        assertThat(textOf(answerOf(world.read(E, look("y"), look("z"))).values()))
                .isEqualTo("10 -");
        assertThat(world.nodes.count(LOCKED)).isOne();
    }

    @Test
    void butItDoesNotHideAnExpiry() {
        world.write(put("z", "1", WINDOW));
        lockForACheck("z");
        world.nodes.moveClocks(WINDOW);

        assertThat(textOf(answerOf(world.read(E, look("z"))).values())).isEqualTo("-");
    }

    /** An atomic read of that key and x meets a writer of x, and stays undecided. */
    private void lockForACheck(String key) {
        Runnable resolve = world.park(E, Resolve.class);
        world.park(D, Decide.class);
        world.startJustNow(E, "writer", put("x", "1"));
        ClientCalls.begun(world.read(D, look("x"), look(key)));
        resolve.run();
        assertThat(world.isLocked(key)).isTrue();
    }

    @Test
    void writersCannotStarveAnAtomicRead() {
        world.nodes.messagesTake(Duration.ofMillis(1), Duration.ofMillis(2));
        var read = world.nodes
                .router(D)
                .transact(ClientTransaction.reading(List.of(look("x"), look("y"))), ConsensusWorld.TIMEOUT)
                .toCompletableFuture();
        for (int writer = 0; writer < 100 && !read.isDone(); writer++) {
            ClientCalls.begun(world.send(E, "t" + writer, ConsensusWorld.TIMEOUT, TRANSFER));
            world.nodes.pass(Duration.ofMillis(2));
        }

        assertThat(Stream.of(textOf(answerOf(read).values()).split(" "))
                        .mapToInt(Integer::parseInt)
                        .sum())
                .isEqualTo(20);
    }
}
