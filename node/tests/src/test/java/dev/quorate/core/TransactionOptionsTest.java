package dev.quorate.core;

import static dev.quorate.core.ConsensusWorld.D;
import static dev.quorate.core.ConsensusWorld.E;
import static dev.quorate.core.TransactionWorld.AGE;
import static dev.quorate.core.TransactionWorld.WINDOW;
import static dev.quorate.core.TransactionWorld.answerOf;
import static dev.quorate.core.TransactionWorld.delete;
import static dev.quorate.core.TransactionWorld.failureOf;
import static dev.quorate.core.TransactionWorld.increment;
import static dev.quorate.core.TransactionWorld.keepingExpiry;
import static dev.quorate.core.TransactionWorld.look;
import static dev.quorate.core.TransactionWorld.onlyIf;
import static dev.quorate.core.TransactionWorld.put;
import static dev.quorate.core.TransactionWorld.textOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientTransaction;
import dev.quorate.core.operation.ClientTransaction.KeyAction;
import dev.quorate.core.operation.ClientTransaction.KeyCondition;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.TransactionStep.Decide;
import dev.quorate.core.operation.TransactionStep.Lock;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Conditions on values, kept expiries, and the limits of a transaction. */
class TransactionOptionsTest {
    private final TransactionWorld world = new TransactionWorld();

    private static KeyAction bounded(String key, long amount, long least, long most) {
        return onlyIf(KeyCondition.NONE.within(least, most), increment(key, amount));
    }

    @Test
    void boundsHoldForTheNumberAfterTheIncrement() {
        answerOf(world.commit(D, "t", bounded("x", -10, 0, 5), bounded("z", 5, 5, 5)));

        assertThat(failureOf(world.commit(
                                D, "u", bounded("x", -1, 0, 5), bounded("y", 1, 0, 10), bounded("v", -1, 0, 0)))
                        .details())
                .containsEntry("failed", "at_least:0,2 at_most:1")
                .containsEntry("number", "0")
                .containsEntry("bound", "0");
        assertThat(world.get("x", "y", "z", "v")).isEqualTo("0 10 5 -");
    }

    @Test
    void theConditionIsJudgedBeforeTheBounds() {
        KeyAction action = onlyIf(KeyCondition.ABSENT.within(0, 0), increment("x", 1));
        assertThat(failureOf(world.commit(D, "t", action)).details()).containsEntry("failed", "if_absent:0");
    }

    @Test
    void boundsThatNoNumberMeetsAreInvalid() {
        assertThat(failureOf(world.commit(D, "t", bounded("x", 1, 5, 4))).kind())
                .isEqualTo(Failure.Kind.REQUEST_INVALID);
    }

    @Test
    void aRepetitionIsNotRefusedByItsOwnIncrement() {
        var first = world.commit(D, "t", bounded("x", -10, 0, 10));
        assertThat(answerOf(world.commit(E, "t", bounded("x", -10, 0, 10)))).isEqualTo(answerOf(first));
    }

    @Test
    void aValueMustBeEqualAndPresent() {
        KeyCondition ten = KeyCondition.ofValue(Bytes.utf8("10"));
        KeyCondition empty = KeyCondition.ofValue(Bytes.EMPTY);
        answerOf(world.commit(D, "t", onlyIf(ten, put("x", "")), onlyIf(ten, look("y"))));

        assertThat(failureOf(world.commit(
                                D,
                                "u",
                                onlyIf(empty, look("x")),
                                onlyIf(empty, look("y")),
                                onlyIf(empty, put("z", "1"))))
                        .details())
                .containsEntry("failed", "if_value:1,2");
        assertThat(failureOf(world.commit(D, "v", onlyIf(ten, delete("x")))).details())
                .containsEntry("failed", "if_value:0");
    }

    @Test
    void aPutKeepsTheExpiryOfAPresentKeyOrItsLackOfOne() {
        world.write(put("z", "1", WINDOW));
        answerOf(world.commit(
                D,
                "t",
                keepingExpiry(put("x", "2", WINDOW)),
                keepingExpiry(put("z", "2", AGE)),
                keepingExpiry(put("v", "2", WINDOW))));
        assertThat(world.get("x", "z", "v")).isEqualTo("2 2 2");

        world.nodes.moveClocks(WINDOW);

        assertThat(world.get("x", "z", "v")).isEqualTo("2 - -");
    }

    @Test
    void soDoesARepeatedLock() {
        world.write(put("z", "1", WINDOW));
        world.park(D, Decide.class);
        world.start(D, "t", keepingExpiry(put("z", "2", AGE)));
        answerOf(world.commit(E, "t", keepingExpiry(put("z", "2", AGE))));

        world.nodes.moveClocks(WINDOW);

        assertThat(world.get("z")).isEqualTo("-");
    }

    @Test
    void eachOptionMakesAnotherTransactionAndAnActionWithoutOneKeepsItsBytes() {
        List<String> encoded = Stream.of(
                        put("x", "1"),
                        keepingExpiry(put("x", "1")),
                        onlyIf(KeyCondition.PRESENT, put("x", "1")),
                        onlyIf(KeyCondition.ofValue(Bytes.EMPTY), put("x", "1")),
                        onlyIf(KeyCondition.ofValue(Bytes.utf8("1")), put("x", "1")),
                        increment("x", 1),
                        bounded("x", 1, 0, Long.MAX_VALUE),
                        bounded("x", 1, Long.MIN_VALUE, 0))
                .map(action -> new ClientTransaction(List.of(action), false, "", Bytes.EMPTY, 0).encodedActions())
                .map(bytes -> HexFormat.of().formatHex(bytes.toByteArray()))
                .toList();

        assertThat(encoded).doesNotHaveDuplicates().startsWith("000178ffffffffffffffffff01020131000000");
    }

    @Test
    void aThousandEventsAndTheirHeadCommitAndAreReadAtOnce() {
        answerOf(world.commit(D, "t", forKeys(ClientTransaction.MAX_ACTIONS, 1, key -> put(key, key))));

        assertThat(answerOf(world.read(E, forKeys(ClientTransaction.MAX_ACTIONS, 1, TransactionWorld::look)))
                        .values())
                .extracting(value -> textOf(List.of(value)))
                .hasSize(1024)
                .endsWith("1022", "1023");
    }

    @Test
    void onlyAPartOfItsLocksIsUnderWayAtATime() {
        Runnable locks = world.park(D, Lock.class);
        var commit = world.send(
                D, "t", ConsensusWorld.TIMEOUT, forKeys(ClientTransaction.MAX_ACTIONS, 1, key -> put(key, key)));
        world.nodes.pass(Duration.ofMillis(1));
        assertThat(world.nodes.node(D).core().shard().stepsAfterAnswers()).isEqualTo(128);

        locks.run();

        assertThat(answerOf(commit).results()).hasSize(1024);
    }

    @Test
    void moreKeysOrLongerOnesAreRefused() {
        assertThat(failureOf(world.commit(D, "t", forKeys(1025, 1, TransactionWorld::delete)))
                        .details()
                        .get("cause"))
                .contains("1024 keys, not 1025");
        answerOf(world.commit(D, "u", forKeys(128, 2048, TransactionWorld::delete)));
        assertThat(failureOf(world.commit(D, "v", forKeys(129, 2048, TransactionWorld::delete)))
                        .details()
                        .get("cause"))
                .contains("264192 bytes", "262144");
    }

    private static KeyAction[] forKeys(int count, int length, Function<String, KeyAction> action) {
        return IntStream.range(0, count)
                .mapToObj(key -> String.format("%0" + length + "d", key))
                .map(action)
                .toArray(KeyAction[]::new);
    }
}
