package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Move;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotTable;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.transfer.TransferStatus;
import dev.quorate.core.transfer.TransferStatus.State;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The pace, the limits and the order of many small slots that move to a fourth node, with the default settings. */
@Tag("full")
class ManyTransfersTest {
    private static final int LOG2_SLOTS = 6;
    private static final int SLOTS = 1 << LOG2_SLOTS;
    private static final int KEYS = 200;
    private static final Duration ALL_SLOTS = Duration.ofMillis(50).multipliedBy(SLOTS);
    private static final NodeId FIRST = new NodeId(1);
    private static final NodeId SECOND = new NodeId(2);
    private static final NodeId FOURTH = new NodeId(4);

    private final ManualCluster cluster = new ManualCluster(RingState.of(SlotTable.of(
            1, LOG2_SLOTS, CoreNode.members(4), Collections.nCopies(SLOTS, List.of(FIRST, SECOND, new NodeId(3))))));

    @BeforeEach
    void write() {
        for (int key = 0; key < KEYS; key++) {
            var unused = cluster.write(FIRST, ManualCluster.put("k" + key, "v", Bytes.EMPTY));
        }
        cluster.pass(Duration.ofSeconds(1));
    }

    @Test
    void aSmallSlotTakesLessThan50Milliseconds() {
        cluster.messagesTake(Duration.ofMillis(1), Duration.ofMillis(1));
        moveAll(slot -> 0, FOURTH);

        cluster.pass(ALL_SLOTS);

        assertThat(cluster.committedRing().moves()).isEmpty();
        assertThat(records(FOURTH)).isEqualTo(KEYS);
    }

    @Test
    void aNodeWithManyClientsBeginsFourMovesInThreeSecondsAndTheRestOnceTheyAreGone() {
        countReads(10_000);
        moveAll(slot -> 0, FOURTH);

        readOnTheFirstNode(Duration.ofSeconds(2));
        assertThat(cluster.committedRing().moves()).hasSize(SLOTS - 4);
        readOnTheFirstNode(Duration.ofSeconds(3));
        assertThat(cluster.committedRing().moves()).hasSize(SLOTS - 8);

        cluster.pass(ALL_SLOTS.plusSeconds(5));
        assertThat(cluster.committedRing().moves()).isEmpty();
    }

    @Test
    void refusedMovesDoNotCountTowardsThePace() {
        countReads(10_000);
        cluster.node(FOURTH).storage.refuse(Storage.Pressure.OVERLOADED);
        moveAll(slot -> 0, FOURTH);
        readOnTheFirstNode(Duration.ofMillis(1500));
        assertThat(cluster.committedRing().moves()).hasSize(SLOTS);

        cluster.node(FOURTH).storage.refuse(null);
        readOnTheFirstNode(Duration.ofSeconds(1));

        assertThat(cluster.committedRing().moves()).hasSize(SLOTS - 4);
    }

    @Test
    void anOldOwnerWhoseCopiesFailLeavesTheReceiverToTheOthers() {
        cluster.lose(message -> message.from().equals(FIRST) && message.request() instanceof PeerRequest.SyncRange);
        moveTwoSlotsOfTheFirstNodeAndThenOthers();

        cluster.pass(Duration.ofSeconds(20));

        assertThat(cluster.committedRing().moves())
                .hasSize(2)
                .allMatch(move -> move.from().equals(FIRST));
    }

    @Test
    void anOldOwnerThatIsCutOffLeavesTheReceiverToTheOthers() {
        cluster.lose(message -> message.from().equals(FIRST) && message.request() instanceof PeerRequest.SyncRange);
        moveTwoSlotsOfTheFirstNodeAndThenOthers();

        cluster.isolate(FIRST.number());
        cluster.pass(Duration.ofSeconds(5));

        assertThat(cluster.committedRing().moves())
                .hasSize(2)
                .allMatch(move -> move.from().equals(FIRST));
    }

    /** The receiver loses its connection to the first node for a moment, while that node's requests are on their way. */
    @Test
    void anOldOwnerThatWasTakenForLostWaitsForAPlaceAgain() {
        cluster.hold(message -> message.isRequest() && message.request() instanceof PeerRequest.SyncRange);
        cluster.commit(edit -> edit.plan(Move.MoveKind.MOVE, 0, 0, FIRST, FOURTH));
        cluster.allAdoptTheRing();
        cluster.pass(Duration.ofMillis(300));
        assertThat(transfers(FIRST)).extracting(TransferStatus::state).containsExactly(State.SCAN);

        cluster.separate((from, to) -> from == FOURTH.number() && to == FIRST.number());
        cluster.commit(edit ->
                edit.plan(Move.MoveKind.MOVE, 1, 1, SECOND, FOURTH).plan(Move.MoveKind.MOVE, 2, 1, SECOND, FOURTH));
        cluster.allAdoptTheRing();
        cluster.pass(Duration.ofMillis(600));
        assertThat(transfers(SECOND)).extracting(TransferStatus::state).containsExactly(State.SCAN, State.SCAN);

        cluster.heal();
        cluster.releaseAllBut(
                message -> message.from().equals(SECOND) && message.request() instanceof PeerRequest.SyncRange);
        cluster.pass(Duration.ofMillis(300));
        assertThat(records(FOURTH)).as("both places are taken").isZero();

        cluster.releaseAll();
        cluster.pass(Duration.ofSeconds(2));
        assertThat(cluster.committedRing().moves()).isEmpty();
        assertThat(cluster.node(FIRST).count("transfers_set_back_total")).isZero();
    }

    /** The first node takes both places at the receiver, and the second then has four slots to send. */
    private void moveTwoSlotsOfTheFirstNodeAndThenOthers() {
        cluster.hold(message -> !message.from().equals(FIRST)
                && message.isRequest()
                && message.request() instanceof PeerRequest.MoveBegin);
        cluster.commit(edit -> {
            for (int slot = 0; slot < 6; slot++) {
                int position = slot < 2 ? 0 : 1;
                edit.plan(Move.MoveKind.MOVE, slot, position, new NodeId(position + 1), FOURTH);
            }
            return edit;
        });
        cluster.allAdoptTheRing();
        cluster.pass(Duration.ofMillis(600));
        assertThat(transfers(FOURTH)).hasSize(2);
        cluster.releaseAll();
    }

    /** Counts 5,000 reads a second. */
    private void readOnTheFirstNode(Duration time) {
        for (long millis = 0; millis < time.toMillis(); millis += 10) {
            countReads(50);
            cluster.pass(Duration.ofMillis(10));
        }
    }

    private void countReads(int reads) {
        for (int read = 0; read < reads; read++) {
            cluster.node(FIRST).core().shard().replica().work().read(KeyHash.LOWEST, 0);
        }
    }

    @Test
    void oldCopiesAreDeletedAsFastAsTheyMoved() {
        moveAll(slot -> 0, FOURTH);
        cluster.pass(ALL_SLOTS);
        cluster.allAdoptTheRing();

        // From the last move on, the purge delay of 30 s has passed, and no more.
        cluster.pass(Duration.ofSeconds(30));

        assertThat(transfers(FIRST)).isEmpty();
        assertThat(records(FIRST)).isZero();
    }

    @Test
    void slotsReturnAsFastToANodeThatHasToDeleteItsOldCopies() {
        moveAll(slot -> 0, FOURTH);
        cluster.pass(ALL_SLOTS);
        moveAll(slot -> 0, FIRST);

        cluster.pass(ALL_SLOTS);

        assertThat(cluster.committedRing().moves()).isEmpty();
        assertThat(records(FIRST)).isEqualTo(KEYS);
    }

    @Test
    void aBoundedNumberOfCopiedSlotsWaitForTheRing() {
        cluster.stopRegister(true);
        moveAll(slot -> 0, FOURTH);

        cluster.pass(Duration.ofSeconds(10));

        assertThat(transfers(FIRST))
                .filteredOn(status -> status.state() != State.WAITING)
                .hasSize(2 + 32)
                .allMatch(status -> status.state() == State.FLIPPING);
    }

    @Test
    void twoSlotsAreCopiedAtATimeWhileOthersWaitForTheRing() {
        cluster.stopRegister(true);
        moveAll(slot -> slot % 3, FOURTH);
        cluster.pass(Duration.ofMillis(350));
        cluster.hold(message -> message.request() instanceof PeerRequest.SyncRange);

        cluster.pass(Duration.ofMillis(1500));

        List<State> states = IntStream.rangeClosed(1, 3)
                .mapToObj(node -> transfers(new NodeId(node)))
                .flatMap(List::stream)
                .map(TransferStatus::state)
                .toList();
        assertThat(states).contains(State.FLIPPING);
        assertThat(states).filteredOn(state -> state == State.SCAN).hasSize(2);
    }

    /** Or the last of them would have its whole load until the end. */
    @Test
    void oldOwnersTakeTurnsAtABusyReceiver() {
        cluster.messagesTake(Duration.ofMillis(20), Duration.ofMillis(30));
        moveAll(slot -> slot % 3, FOURTH);

        for (int step = 0; step < 1000 && cluster.committedRing().moves().size() > SLOTS / 2; step++) {
            cluster.pass(Duration.ofMillis(50));
        }

        for (int node = 1; node <= 3; node++) {
            assertThat(SLOTS - cluster.committedRing().table().slotsOf(new NodeId(node)))
                    .isBetween(8, 14);
        }
    }

    private void moveAll(IntUnaryOperator positionOfSlot, NodeId to) {
        SlotTable table = cluster.committedRing().table();
        cluster.commit(edit -> {
            for (int slot = 0; slot < SLOTS; slot++) {
                int position = positionOfSlot.applyAsInt(slot);
                edit.plan(Move.MoveKind.MOVE, slot, position, table.owners(slot).get(position), to);
            }
            return edit;
        });
        cluster.allAdoptTheRing();
    }

    private List<TransferStatus> transfers(NodeId node) {
        return cluster.node(node).core().shard().transfers().status();
    }

    private long records(NodeId node) {
        return cluster.node(node)
                .core()
                .shard()
                .replica()
                .tree()
                .root(0, 1 << 16)
                .count();
    }
}
