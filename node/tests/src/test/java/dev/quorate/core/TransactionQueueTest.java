package dev.quorate.core;

import static dev.quorate.core.ConsensusWorld.D;
import static dev.quorate.core.TransactionWorld.TRANSFER;
import static dev.quorate.core.TransactionWorld.answerOf;
import static dev.quorate.core.TransactionWorld.failureOf;
import static dev.quorate.core.TransactionWorld.increment;
import static dev.quorate.core.TransactionWorld.look;
import static dev.quorate.core.TransactionWorld.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.coordination.transaction.TransactionCoordinator;
import dev.quorate.core.model.Key;
import dev.quorate.core.operation.ClientTransaction.KeyAction;
import dev.quorate.core.operation.ClientTransaction.TransactionAnswer;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Result;
import dev.quorate.core.operation.TransactionStep.Decide;
import dev.quorate.core.operation.TransactionStep.Lock;
import dev.quorate.core.operation.TransactionStep.ReadKey;
import dev.quorate.core.operation.TransactionStep.Resolve;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.runtime.Capacity;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rule M14: a crowd of transactions waits or is refused before it locks anything. */
class TransactionQueueTest {
    private static final int KEYS = 128;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final TransactionWorld world = new TransactionWorld();

    @Test
    void aTransactionBeyondTheLimitIsRefusedAfterHalfOfItsTimeoutWithoutALock() {
        world.park(D, Decide.class);
        fill();
        var transfer = world.send(D, "t", TIMEOUT, TRANSFER);
        world.nodes.pass(TIMEOUT.dividedBy(2).minusMillis(50));
        assertThat(transfer).isNotDone();
        world.nodes.pass(Duration.ofMillis(100));

        assertThat(failureOf(transfer).kind()).isEqualTo(Failure.Kind.OVERLOADED);
        assertThat(world.isLocked("x")).isFalse();
        assertThat(world.nodes.count("transactions_refused_total")).isEqualTo(1);
    }

    @Test
    void keysCountUntilTheyAreResolved() {
        Runnable resolve = world.park(D, Resolve.class);
        fill().forEach(TransactionWorld::answerOf);
        var transfer = world.afterAMoment(world.send(D, "t", TIMEOUT, TRANSFER));
        assertThat(transfer).isNotDone();
        resolve.run();
        answerOf(transfer);
    }

    @Test
    @Tag("full")
    void keysWhoseOwnerNeverAnswersStopCounting() {
        world.nodes.park(message -> message.request() instanceof PeerRequest.TakeStep take
                && take.step() instanceof Resolve
                && take.key().bytes().length() > 1);
        fill();
        world.nodes.pass(ConsensusWorld.TIMEOUT);
        answerOf(world.commit(D, "t", TRANSFER));
    }

    @Test
    void fewerKeysStartWhileTheNodesLag() {
        world.park(D, Decide.class);
        Set<Key> locked = watchLocks();
        messagesTake(Duration.ofMillis(60));
        fill();
        world.nodes.pass(Duration.ofSeconds(1));
        assertThat(locked).hasSize(2 * KEYS);

        messagesTake(Duration.ZERO);
        assertThat(locked).hasSize(TransactionCoordinator.MAX_KEYS_UNDER_WAY);
    }

    @Test
    void aFrozenNodeLowersNoLimit() {
        world.park(D, Decide.class);
        world.nodes.lose(message -> message.to().number() == ConsensusWorld.C);
        world.nodes.pass(Duration.ofSeconds(3));
        Set<Key> locked = watchLocks();
        fill();
        world.nodes.pass(Duration.ofSeconds(1));

        assertThat(locked).hasSize(TransactionCoordinator.MAX_KEYS_UNDER_WAY);
    }

    @Test
    void aQueueThatStandsRefusesSoon() {
        world.park(D, Decide.class);
        fill();
        var first = world.send(D, "first", Duration.ofMillis(400), TRANSFER);
        var second = world.send(D, "second", ConsensusWorld.TIMEOUT, TRANSFER);
        world.nodes.pass(Duration.ofMillis(300));
        failureOf(first);
        var third = world.send(D, "third", ConsensusWorld.TIMEOUT, TRANSFER);
        world.nodes.pass(Duration.ofMillis(100));

        assertThat(failureOf(third).kind()).isEqualTo(Failure.Kind.OVERLOADED);
        assertThat(second).isNotDone();
    }

    @Test
    @Tag("full")
    void aBusyKeyHoldsUpNoOtherTransaction() {
        Runnable busy = world.park(D, Lock.class, "x");
        var crowd = IntStream.range(0, 20)
                .mapToObj(id -> world.send(
                        D,
                        "crowd" + id,
                        ConsensusWorld.TIMEOUT,
                        IntStream.range(0, KEYS)
                                .mapToObj(key -> key == 0 ? increment("x", 1) : put(id + "-" + key, "1"))
                                .toArray(KeyAction[]::new)))
                .toList();
        answerOf(world.commit(D, "other", put("y", "1")));

        busy.run();
        crowd.forEach(TransactionWorld::answerOf);
        assertThat(world.get("x")).isEqualTo("30");
    }

    @Test
    void aLargeReadDoesNotHoldUpTheWritersOfItsKeys() {
        world.park(D, ReadKey.class, "x");
        ClientCalls.begun(world.read(
                D,
                IntStream.range(0, 300)
                        .mapToObj(key -> look(key == 0 ? "x" : "k" + key))
                        .toArray(KeyAction[]::new)));

        answerOf(world.commit(D, "t", TRANSFER));
    }

    @Test
    void thoseThatWaitLeaveHalfOfTheCapacityToThoseUnderWay() {
        world.park(D, Decide.class);
        fill();

        var crowd = IntStream.range(0, Capacity.DEFAULT_OPERATIONS)
                .mapToObj(id -> world.send(D, "t" + id, TIMEOUT, TRANSFER))
                .toList();

        assertThat(crowd.stream().filter(call -> !call.isDone()).count())
                .isBetween(Capacity.DEFAULT_OPERATIONS * 45L / 100, Capacity.DEFAULT_OPERATIONS * 52L / 100);
    }

    @Test
    void aRefusedRequestLeavesItsPlace() {
        KeyAction[] twice = Collections.nCopies(KEYS, put("x", "1")).toArray(KeyAction[]::new);
        IntStream.range(0, 20).forEach(id -> failureOf(world.send(D, "twice" + id, TIMEOUT, twice)));
        answerOf(world.commit(D, "t", TRANSFER));
    }

    /** The keys for which a lock is sent from now on. */
    private Set<Key> watchLocks() {
        Set<Key> locked = new HashSet<>();
        world.nodes.refuse(message -> {
            if (message.request() instanceof PeerRequest.TakeStep take && take.step() instanceof Lock) {
                locked.add(take.key());
            }
            return false;
        });
        return locked;
    }

    private void messagesTake(Duration time) {
        world.nodes.messagesTake(time, time.plusMillis(1));
        world.nodes.pass(Duration.ofSeconds(4));
    }

    /** Starts transactions with keys of their own until one would wait. */
    private List<CompletableFuture<Result<TransactionAnswer>>> fill() {
        var calls = IntStream.range(0, TransactionCoordinator.MAX_KEYS_UNDER_WAY / KEYS)
                .mapToObj(id -> world.send(
                        D,
                        "large" + id,
                        ConsensusWorld.TIMEOUT,
                        IntStream.range(0, KEYS)
                                .mapToObj(key -> put(id + "-" + key, "1"))
                                .toArray(KeyAction[]::new)))
                .toList();
        world.nodes.pass(Duration.ofMillis(100));
        return calls;
    }
}
