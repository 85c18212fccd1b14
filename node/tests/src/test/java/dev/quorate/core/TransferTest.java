package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.antientropy.AntiEntropyConfig;
import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.Result;
import dev.quorate.core.peer.Compared.SlotRoot;
import dev.quorate.core.peer.MoveAttempt;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Bucket.BlindWrites;
import dev.quorate.core.ring.KeyHasher;
import dev.quorate.core.ring.Move;
import dev.quorate.core.ring.PreferenceList;
import dev.quorate.core.ring.RingEdit;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotTable;
import dev.quorate.core.storage.MerkleTree;
import dev.quorate.core.storage.Table;
import dev.quorate.core.transfer.TransferStatus;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.VersionedObject;
import dev.quorate.simulation.world.SimMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One slot of a ring with five nodes moves to another node, step by step. */
class TransferTest {
    private static final Duration SOON = Duration.ofSeconds(5);
    private static final Duration PURGED = Duration.ofMinutes(1);

    private ManualCluster cluster = new ManualCluster(5, 3, BlindWrites.OVERWRITE_SEEN);
    private final int slot = slotOf("k");
    private final List<NodeId> row = cluster.committedRing().table().owners(slot);
    private final NodeId from = row.get(0);
    private final NodeId second = row.get(1);
    private final NodeId third = row.get(2);
    // The first fallback for the third owner.
    private final NodeId to = PreferenceList.fallbacks(cluster.committedRing().table(), slot, third)
            .get(0);

    @Test
    void aSlotMovesToItsNewOwnerWithAllRecords() {
        List<String> keys = keysOfSlot(20);
        keys.forEach(key -> put(key, "v"));
        planMove();
        cluster.pass(SOON);
        assertThat(cluster.committedRing().table().owners(slot)).contains(to).doesNotContain(from);
        assertThat(root(to)).isEqualTo(root(second));
        // The old data stays until all nodes know the new owner, and a while longer.
        assertThat(records(from)).isEqualTo(20);
        cluster.allAdoptTheRing();
        cluster.pass(PURGED);
        assertThat(records(from)).isZero();
        assertThat(node(from).core().shard().transfers().isIdle()).isTrue();
        assertThat(records(to)).isEqualTo(20);
    }

    @Test
    void duringTheLastComparisonChangesAreAcknowledgedWhenBothNodesHaveThem() {
        put("k", "v");
        reach(TransferStatus.State.SYNC);
        cluster.hold(message -> isComparison(message) || isForward(message));
        CompletableFuture<Result<ClientAnswer>> write = write(second, "w", 3);
        cluster.deliver();
        assertThat(write).isNotDone();
        cluster.releaseAll();
        assertThat(write).isCompleted();
        assertThat(value(to)).isEqualTo("w");
    }

    @Test
    void unchangedRecordsAreAcknowledgedOnlyWhenBothNodesHaveThem() {
        put("k", "v");
        VersionedObject held = object(from);
        reach(TransferStatus.State.SYNC);
        cluster.hold(message -> isComparison(message) || isForward(message));
        List<PeerReply> replies = ask(from, write(held, epoch()));
        cluster.deliver();
        assertThat(replies).isEmpty();
        cluster.releaseAll();
        assertThat(replies).containsExactly(PeerReply.Replicated.INSTANCE);
    }

    @Test
    void clientsDoNotWaitLongForAReceiverThatCannotBeTheOwnerYet() {
        put("k", "v");
        reach(TransferStatus.State.SYNC);
        cluster.hold(message -> isComparison(message) || isForward(message));
        CompletableFuture<Result<ClientAnswer>> write = write(from, "w", 3);
        cluster.pass(Duration.ofMillis(300));
        assertThat(write).isCompleted();
        assertThat(state()).isNotIn(TransferStatus.State.SYNC, TransferStatus.State.FLIPPING);
        cluster.releaseAll();
        cluster.stopRegister(false);
        cluster.pass(SOON);
        assertThat(value(to)).isEqualTo("w");
        assertThat(cluster.committedRing().table().owners(slot)).contains(to);
    }

    @Test
    void onceTheReceiverMayBeTheOwnerChangesNeedItsAcknowledgement() {
        put("k", "v");
        reach(TransferStatus.State.FLIPPING);
        cluster.hold(TransferTest::isForward);
        CompletableFuture<Result<ClientAnswer>> write = write(from, "w", 3);
        cluster.pass(Duration.ofMillis(1500));
        assertThat(write).isNotDone();
        cluster.dropHeld();
        cluster.pass(Duration.ofMillis(400));
        // It was sent again.
        assertThat(write).isCompleted();
        assertThat(value(to)).isEqualTo("w");
    }

    @Test
    void aChangeIsNotSentAgainWhileItCrossesASlowLine() {
        put("k", "v");
        reach(TransferStatus.State.FLIPPING);
        Set<SimMessage> sendings = Collections.newSetFromMap(new IdentityHashMap<>());
        cluster.hold(message -> {
            boolean held = isForward(message) && message.to().equals(to);
            if (held) {
                sendings.add(message);
            }
            return held;
        });
        CompletableFuture<Result<ClientAnswer>> write = write(from, "w", 3);
        for (int step = 0; step < 15; step++) {
            cluster.node(from).core().router().peers().onLineBusy(to);
            cluster.pass(Duration.ofMillis(100));
        }
        assertThat(sendings).hasSize(1);
        cluster.releaseAll();
        assertThat(write).isCompleted();
        assertThat(value(to)).isEqualTo("w");
    }

    @Test
    void onceTheReceiverMayBeTheOwnerItAnswersTheReads() {
        put("k", "v");
        reach(TransferStatus.State.FLIPPING);
        cluster.hold(TransferTest::isProxiedRead);
        CompletableFuture<Result<ClientAnswer>> read = cluster.get(second, "k", 3);
        cluster.deliver();
        assertThat(read).isNotDone();
        cluster.releaseAll();
        assertThat(read).isCompleted();
        assertThat(node(from).count("transfer_reads_proxied_total")).isPositive();
    }

    @Test
    void aRestartedNodeKnowsThatTheSlotMayHaveANewOwner() {
        put("k", "v");
        reach(TransferStatus.State.FLIPPING);
        node(from).start();
        cluster.deliver();
        assertThat(state()).isEqualTo(TransferStatus.State.FLIPPING);
        assertThat(node(from).core().shard().replica().moving().proxyOf(slot) != null)
                .isTrue();
        cluster.stopRegister(false);
        cluster.pass(SOON);
        assertThat(cluster.committedRing().table().owners(slot)).contains(to);
    }

    @Test
    void aReceiverThatLostItsDiskReceivesEverythingAgainInTheNextAttempt() {
        put("k", "v");
        reach(TransferStatus.State.FLIPPING);
        node(to).storage.clear();
        node(to).start();
        cluster.pass(SOON);
        assertThat(state()).isEqualTo(TransferStatus.State.FLIPPING);
        cluster.stopRegister(false);
        cluster.pass(SOON);
        cluster.allAdoptTheRing();
        cluster.pass(SOON);
        assertThat(cluster.committedRing().table().owners(slot)).contains(to);
        assertThat(value(to)).isEqualTo("v");
    }

    /** The copy has the marker of the move, but not all that was acknowledged under it (rules.md A23). */
    @ParameterizedTest
    @CsvSource({"true, w", "false, v"})
    void aReceiverThatFindsItsDiskAnOlderCopyReceivesEverythingAgain(boolean findsOut, String received) {
        put("k", "v");
        reach(TransferStatus.State.FLIPPING);
        Runnable restore = node(to).storage.snapshot();
        node(to).startAs(5);
        put("k", "w");
        cluster.pass(Duration.ofSeconds(2));
        assertThat(value(to)).isEqualTo("w");

        restore.run();
        node(to).startAs(findsOut ? 2 : 6);
        cluster.pass(SOON);
        cluster.stopRegister(false);
        cluster.pass(SOON);
        cluster.allAdoptTheRing();
        cluster.pass(SOON);

        assertThat(cluster.committedRing().table().owners(slot)).contains(to);
        assertThat(value(to)).isEqualTo(received);
    }

    @Test
    void anOldOwnerThatFindsItsDiskAnOlderCopyDoubtsItsMove() {
        put("k", "v");
        Runnable restore = node(from).storage.snapshot();
        reach(TransferStatus.State.FLIPPING);
        node(from).startAs(5);
        cluster.pass(SOON);

        restore.run();
        node(from).startAs(2);
        var asked = node(from).core().checkForOldCopy();
        cluster.deliver();

        assertThat(asked).isCompleted();
        assertThat(state()).isEqualTo(TransferStatus.State.FLIPPING);
    }

    @Test
    void anOldOwnerThatLostItsDiskServesNothingAloneBeforeTheNextAttempt() {
        put("k", "v");
        reach(TransferStatus.State.FLIPPING);
        node(from).storage.clear();
        node(from).start();
        cluster.hold(TransferTest::isForward);
        CompletableFuture<Result<ClientAnswer>> write = write(second, "w", 3);
        cluster.pass(Duration.ofSeconds(1));
        assertThat(write).isNotDone();
        cluster.dropHeld();
        cluster.stopRegister(false);
        cluster.pass(Duration.ofSeconds(2));
        assertThat(cluster.committedRing().moves())
                .allSatisfy(move -> assertThat(move.attempt()).isEqualTo(1));
        assertThat(write).isCompleted();
    }

    @Test
    void aMoveBeginsAgainIfTheReceiverDoesNotAnswerAtTheEnd() {
        put("k", "v");
        reach(TransferStatus.State.FLIPPING);
        node(to).disconnect();
        cluster.pass(Duration.ofSeconds(10));
        cluster.stopRegister(false);
        cluster.pass(SOON);
        Move move = cluster.committedRing().currentMove(slot);
        assertThat(move).isNotNull();
        assertThat(move.attempt()).isEqualTo(1);
        // This node is certainly the owner, so it serves alone again.
        assertThat(write(from, "w", 3)).isNotCancelled();
        cluster.deliver();
        assertThat(node(from).core().shard().replica().moving().proxyOf(slot) != null)
                .isFalse();
        node(to).reconnect();
        cluster.allAdoptTheRing();
        cluster.pass(SOON);
        assertThat(value(to)).isEqualTo("w");
    }

    @Test
    void aCancelledMoveLeavesNoRecordsOnTheReceiver() {
        put("k", "v");
        reach(TransferStatus.State.SYNC);
        assertThat(records(to)).isEqualTo(1);
        cancel();
        cluster.pass(PURGED);
        assertThat(records(to)).isZero();
        assertThat(records(from)).isEqualTo(1);
        assertThat(node(from).core().shard().transfers().isIdle()).isTrue();
    }

    @Test
    void recordsWithHintsAreNotPurgedWithTheSlot() {
        assertThat(deliveredAfterAPurge()).isEqualTo("v");
    }

    @Test
    @WithMistakes
    void aPurgeOfRecordsWithHintsIsCaught() {
        // MoveLawTest does not find this mistake, since there is always a second copy.
        assertThat(Planted.with("M9", this::deliveredAfterAPurge)).isEmpty();
    }

    /** A write that the third owner missed, for which the receiver keeps a hint; then the move is cancelled. */
    private String deliveredAfterAPurge() {
        cluster = new ManualCluster(5, 3, BlindWrites.OVERWRITE_SEEN, AntiEntropyConfig.disabled());
        node(third).disconnect();
        put("k", "v");
        assertThat(records(to)).isEqualTo(1);
        reach(TransferStatus.State.SYNC);
        cancel();
        cluster.pass(PURGED);
        node(third).reconnect();
        cluster.allAdoptTheRing();
        cluster.pass(PURGED);
        return value(third);
    }

    @Test
    void theReceiverKeepsRecordsWhoseHintsItDelivers() {
        node(third).disconnect();
        put("k", "v");
        reach(TransferStatus.State.SYNC);
        node(third).reconnect();
        cluster.hold(TransferTest::isComparison);
        cluster.pass(Duration.ofSeconds(20));
        assertThat(value(third)).isEqualTo("v");
        assertThat(node(to).core().shard().hints().status()).isEmpty();
        assertThat(records(to)).isEqualTo(1);
    }

    @Test
    void anOldOwnerIsNoFallbackForTheSlotBeforeItIsCleared() {
        put("k", "v");
        VersionedObject held = object(from);
        planMove();
        cluster.pass(SOON);
        cluster.allAdoptTheRing();
        PeerRequest.Replicate hint = write(held, epoch()).keptFor(third);
        assertThat(ask(from, hint)).containsExactly(new PeerReply.Refused(PeerReply.Refusal.NOT_READY));
        assertThat(ask(from, new PeerRequest.Read(key(), third, epoch())))
                .containsExactly(new PeerReply.Refused(PeerReply.Refusal.NOT_READY));
        cluster.pass(PURGED);
        assertThat(ask(from, hint)).containsExactly(PeerReply.Replicated.INSTANCE);
    }

    @Test
    void aReceiverIsNoFallbackForItsSlot() {
        put("k", "v");
        VersionedObject held = object(from);
        PeerRequest.Replicate hint = write(held, epoch()).keptFor(third);
        assertThat(ask(to, hint)).containsExactly(PeerReply.Replicated.INSTANCE);
        // Otherwise the two copies that such a write counts would be on one disk.
        reach(TransferStatus.State.SYNC);
        assertThat(ask(to, hint)).containsExactly(new PeerReply.Refused(PeerReply.Refusal.NOT_READY));
    }

    @Test
    void requestsOfAnUnknownMoveAreRefused() {
        put("k", "v");
        VersionedObject held = object(from);
        reach(TransferStatus.State.SYNC);
        Move move = cluster.committedRing().currentMove(slot);
        assertThat(move).isNotNull();
        PeerReply noMove = new PeerReply.Refused(PeerReply.Refusal.NO_MOVE);
        MoveAttempt other = new MoveAttempt(move.id(), 1);
        PeerRequest.Replicate write = write(held, PeerRequest.Keyed.ANY_ROW);
        assertThat(ask(to, write.within(new MoveAttempt(move.id(), 0)))).containsExactly(PeerReply.Replicated.INSTANCE);
        assertThat(ask(to, write.within(other))).containsExactly(noMove);
        assertThat(ask(to, new PeerRequest.Read(key(), null, PeerRequest.Keyed.ANY_ROW, other, false)))
                .containsExactly(noMove);
        assertThat(ask(to, new PeerRequest.MoveBegin(slot, other, false))).containsExactly(noMove);
        assertThat(ask(to, new PeerRequest.MoveBegin(1 << 10, other, false))).containsExactly(noMove);
        // Nor by the owners: this node is not one of them.
        assertThat(ask(second, write.within(new MoveAttempt(move.id(), 0)))).containsExactly(noMove);
        // Without a hint it does not own the key.
        assertThat(ask(to, write)).containsExactly(new PeerReply.Refused(PeerReply.Refusal.NOT_OWNER));
    }

    @Test
    void pausedTransfersDoNotContinue() {
        put("k", "v");
        cluster.commit(edit -> edit.plan(Move.MoveKind.MOVE, slot, 0, from, to).paused(true));
        cluster.allAdoptTheRing();
        cluster.pass(SOON);
        assertThat(records(to)).isZero();
        cluster.commit(edit -> edit.paused(false));
        cluster.allAdoptTheRing();
        cluster.pass(SOON);
        assertThat(cluster.committedRing().table().owners(slot)).contains(to);
    }

    @Test
    void aDamagedRecordIsNotTransferredAsAbsent() {
        put("k", "v");
        node(from).storage.damageData();
        planMove();
        cluster.pass(Duration.ofSeconds(30));
        assertThat(cluster.committedRing().table().owners(slot)).contains(from);
        assertThat(node(from).core().shard().transfers().status())
                .singleElement()
                .satisfies(status -> assertThat(status.problem()).contains("damaged"));
        // A read finds the damage, and the record is restored from the other owners.
        assertThat(cluster.get(second, "k", 3)).isNotCancelled();
        cluster.pass(SOON);
        assertThat(cluster.committedRing().table().owners(slot)).contains(to);
        assertThat(value(to)).isEqualTo("v");
    }

    @Test
    void slotsMoveWithinTheLimitsOfBothNodes() {
        cluster.hold(message -> message.request() instanceof PeerRequest.SyncRange);
        cluster.commit(edit -> {
            for (int each = 0; each < 8; each++) {
                List<NodeId> owners = cluster.committedRing().table().owners(each);
                if (!owners.contains(to)) {
                    edit.plan(Move.MoveKind.MOVE, each, 0, owners.get(0), to);
                }
            }
            return edit;
        });
        assertThat(cluster.committedRing().moves()).hasSizeGreaterThan(2);
        cluster.allAdoptTheRing();
        cluster.pass(SOON);
        long receiving = node(to).core().shard().transfers().status().stream()
                .filter(status -> status.state() == TransferStatus.State.RECEIVING)
                .count();
        assertThat(receiving).isEqualTo(2);
        cluster.releaseAll();
        for (int i = 0; i < 10; i++) {
            cluster.pass(SOON);
            cluster.allAdoptTheRing();
        }
        assertThat(cluster.committedRing().moves()).isEmpty();
    }

    @Test
    void receiversWithFullDisksDoNotTakeAllTurns() {
        cluster = new ManualCluster(RingState.of(SlotTable.of(
                1, 4, CoreNode.members(10), Collections.nCopies(16, List.of(new NodeId(1), new NodeId(2))))));
        NodeId healthy = new NodeId(10);
        cluster.commit(edit -> {
            for (int each = 0; each < 14; each++) {
                NodeId full = new NodeId(3 + each % 7);
                node(full).storage.fill(true);
                edit.plan(Move.MoveKind.MOVE, each, 0, new NodeId(1), full);
            }
            return edit.plan(Move.MoveKind.MOVE, 15, 0, new NodeId(1), healthy);
        });
        cluster.allAdoptTheRing();
        cluster.pass(Duration.ofSeconds(30));

        assertThat(cluster.committedRing().table().owners(15)).contains(healthy);
        assertThat(cluster.committedRing().moves()).hasSize(14);
    }

    @Test
    void theStatusShowsTheProgress() {
        keysOfSlot(20).forEach(key -> put(key, "v"));
        reach(TransferStatus.State.SYNC);
        TransferStatus status = node(from).core().shard().transfers().status().get(0);
        assertThat(status.keys()).isEqualTo(20);
        assertThat(status.bytes()).isPositive();
        assertThat(status.from()).isEqualTo(from);
        assertThat(status.to()).isEqualTo(to);
        assertThat(node(to).core().shard().transfers().status()).singleElement().satisfies(theirs -> {
            assertThat(theirs.state()).isEqualTo(TransferStatus.State.RECEIVING);
            assertThat(theirs.keys()).isEqualTo(20);
        });
    }

    @Test
    void anOwnerThatDidNotReceiveItsSlotRecoversItFirst() {
        cluster = new ManualCluster(5, 3, BlindWrites.OVERWRITE_SEEN, AntiEntropyConfig.DEFAULTS);
        cluster.pass(Duration.ofMinutes(1));
        put("k", "v");
        reach(TransferStatus.State.FLIPPING);
        // Its disk is lost meanwhile, and the ring changes before any node notices.
        node(to).storage.clear(Table.DATA);
        node(to).storage.clear(Table.MERKLE);
        node(to).storage.clear(Table.META);
        node(to).start();
        cluster.commit(edit -> edit.finish(cluster.committedRing().moves().get(0)));
        node(to).learnRing();
        assertThat(node(to).core().shard().replica().recovering().contains(slot))
                .isTrue();
        cluster.allAdoptTheRing();
        cluster.pass(Duration.ofMinutes(1));
        assertThat(node(to).core().shard().replica().recovering().contains(slot))
                .isFalse();
        assertThat(value(to)).isEqualTo("v");
    }

    @Test
    void splittingSlotsLosesNoDataAndClearingContinues() {
        cluster = new ManualCluster(5, 3, BlindWrites.OVERWRITE_SEEN, AntiEntropyConfig.DEFAULTS);
        cluster.pass(Duration.ofMinutes(1));
        put("k", "v");
        planMove();
        cluster.pass(SOON);
        cluster.commit(RingEdit::split);
        cluster.allAdoptTheRing();
        for (int number = 1; number <= 5; number++) {
            assertThat(cluster.node(number)
                            .core()
                            .shard()
                            .antiEntropy()
                            .status()
                            .recoveringSlots())
                    .isZero();
        }
        assertThat(records(from)).isEqualTo(1);
        cluster.pass(PURGED);
        assertThat(records(from)).isZero();
        assertThat(value(to)).isEqualTo("v");
    }

    /**
     * Rule A7: otherwise a recovering node that does not know of the move would count an exchange with the cleared
     * former owner.
     */
    @Test
    void formerOwnersAreNotComparedAnyMore() {
        put("k", "v");
        planMove();
        cluster.pass(SOON);
        cluster.allAdoptTheRing();
        int log2Slots = node(from).core().whole().ring().table().log2Slots();
        PeerRequest roots = new PeerRequest.CompareRoots(log2Slots, List.of(new SlotRoot(slot, 0, 0)));
        KeyHash hash = hashOf("k");
        PeerRequest range = new PeerRequest.SyncRange(hash, hash, List.of());
        PeerReply stale = new PeerReply.Refused(PeerReply.Refusal.STALE_RING);
        assertThat(ask(from, roots)).containsExactly(stale);
        assertThat(ask(from, range)).containsExactly(stale);
        cluster.pass(PURGED);
        assertThat(ask(from, roots)).containsExactly(stale);
        assertThat(ask(to, roots)).containsExactly(new PeerReply.RootsCompared(List.of(slot)));
    }

    /** Rule A18: the answer of a node with the former row would count in two quorums that need not share a node. */
    @Test
    void requestsWithAnOutdatedRowAreRefused() {
        put("k", "v");
        VersionedObject held = object(second);
        long before = epoch();
        planMove();
        cluster.pass(SOON);
        cluster.allAdoptTheRing();
        assertThat(epoch()).isGreaterThan(before);
        PeerReply stale = new PeerReply.Refused(PeerReply.Refusal.STALE_RING);
        assertThat(ask(second, new PeerRequest.Read(key(), null, before))).containsExactly(stale);
        assertThat(ask(second, write(held, before))).containsExactly(stale);
        assertThat(ask(second, new PeerRequest.Read(key(), null, epoch())))
                .containsExactly(new PeerReply.ReadReply(held));
    }

    /**
     * Rule A18: together with the dead owner, coordinators with the former row could still reach a quorum without its
     * successor.
     */
    @Test
    void aDeadOwnersSuccessorAcknowledgesNothingBeforeEnoughOthersKnowIt() {
        cluster = new ManualCluster(5, 3, BlindWrites.OVERWRITE_SEEN, AntiEntropyConfig.DEFAULTS);
        cluster.pass(Duration.ofMinutes(1));
        put("k", "v");
        PeerRequest write = write(object(second), PeerRequest.Keyed.ANY_ROW);
        PeerReply notReady = new PeerReply.Refused(PeerReply.Refusal.NOT_READY);
        cluster.commit(edit -> edit.plan(Move.MoveKind.RECOVER, slot, 0, from, to));
        node(to).learnRing();
        assertThat(ask(to, write)).containsExactly(notReady);
        cluster.allAdoptTheRing();
        assertThat(ask(to, write)).containsExactly(notReady);
        // They have announced it.
        cluster.pass(SOON);
        assertThat(ask(to, write)).containsExactly(PeerReply.Replicated.INSTANCE);
    }

    /** The process on the lost disk may be alive too (rules.md F5). */
    @Test
    void aLostDisksSuccessorAcknowledgesNothingBeforeEnoughOthersKnowIt() {
        cluster = new ManualCluster(5, 3, BlindWrites.OVERWRITE_SEEN, AntiEntropyConfig.DEFAULTS);
        cluster.pass(Duration.ofMinutes(1));
        put("k", "v");
        PeerRequest write = write(object(second), PeerRequest.Keyed.ANY_ROW);
        cluster.hold(message -> message.request() instanceof PeerRequest.FetchRing);
        cluster.commit(edit -> edit.setOwner(slot, 0, from));
        node(from).learnRing();
        node(from).storage.clear();
        node(from).start();
        cluster.pass(SOON);
        assertThat(ask(from, write)).containsExactly(new PeerReply.Refused(PeerReply.Refusal.NOT_READY));
        cluster.allAdoptTheRing();
        cluster.pass(SOON);
        assertThat(ask(from, write)).containsExactly(PeerReply.Replicated.INSTANCE);
    }

    private void planMove() {
        cluster.commit(edit -> edit.plan(Move.MoveKind.MOVE, slot, 0, from, to));
        cluster.allAdoptTheRing();
    }

    private void cancel() {
        cluster.dropHeld();
        cluster.commit(edit -> edit.cancel(cluster.committedRing().moves().get(0)));
        cluster.allAdoptTheRing();
    }

    /** Begins the move, and stops it in that state. */
    private void reach(TransferStatus.State state) {
        cluster.stopRegister(true);
        if (state == TransferStatus.State.SYNC) {
            cluster.hold(TransferTest::isComparison);
        }
        planMove();
        cluster.pass(Duration.ofSeconds(3));
        assertThat(state()).isEqualTo(state);
    }

    private TransferStatus.State state() {
        return node(from).core().shard().transfers().status().get(0).state();
    }

    /** A copy compares record by record first, and hashes only at the end. */
    private static boolean isComparison(SimMessage message) {
        return message.request() instanceof PeerRequest.CompareRoots;
    }

    private static boolean isForward(SimMessage message) {
        return message.request() instanceof PeerRequest.Replicate replicate
                && replicate.moveAttempt() != null
                && replicate.cause() == PeerRequest.Cause.CLIENT;
    }

    private static boolean isProxiedRead(SimMessage message) {
        return message.request() instanceof PeerRequest.Read read && read.moveAttempt() != null;
    }

    private void put(String key, String value) {
        assertThat(cluster.write(second, ManualCluster.put(key, value, Bytes.EMPTY)))
                .isNotCancelled();
        cluster.deliver();
    }

    private CompletableFuture<Result<ClientAnswer>> write(NodeId coordinator, String value, int w) {
        return cluster.write(
                coordinator,
                new ClientWrite(
                        "",
                        Bytes.utf8("k"),
                        Bytes.utf8(value),
                        Bytes.EMPTY,
                        Consistency.DEFAULT,
                        OptionalInt.of(w),
                        OptionalInt.empty(),
                        false,
                        false,
                        Bytes.EMPTY,
                        1,
                        Mode.STRICT));
    }

    private List<PeerReply> ask(NodeId at, PeerRequest request) {
        List<PeerReply> replies = new ArrayList<>();
        node(at).core().router().onPeerRequest(second, request, Duration.ofSeconds(1), replies::add);
        return replies;
    }

    private Key key() {
        return new Key(1, Bytes.utf8("k"));
    }

    private PeerRequest.Replicate write(VersionedObject object, long rowEpoch) {
        return PeerRequest.Replicate.toOwner(key(), object, rowEpoch, 0, false);
    }

    private long epoch() {
        return cluster.committedRing().rowEpoch(slot);
    }

    private VersionedObject object(NodeId at) {
        List<PeerReply> replies = new ArrayList<>();
        node(at).core()
                .router()
                .onPeerRequest(second, new PeerRequest.Inspect(key()), Duration.ofSeconds(1), replies::add);
        VersionedObject object = ((PeerReply.Inspected) replies.get(0)).object();
        return object == null ? VersionedObject.of(CausalContext.EMPTY, List.of()) : object;
    }

    private String value(NodeId at) {
        List<String> values = new ArrayList<>();
        object(at).values().forEach(sibling -> values.add(sibling.value().utf8()));
        return String.join(" ", values);
    }

    private ManualCluster.Node node(NodeId id) {
        return cluster.node(id);
    }

    private long records(NodeId id) {
        return root(id).count();
    }

    private MerkleTree.Root root(NodeId id) {
        return node(id).core()
                .shard()
                .replica()
                .tree()
                .root(MerkleTree.firstLeaf(slot, 3), MerkleTree.endLeaf(slot, 3));
    }

    private List<String> keysOfSlot(int count) {
        List<String> keys = new ArrayList<>();
        for (int i = 0; keys.size() < count; i++) {
            if (slotOf("k" + i) == slot) {
                keys.add("k" + i);
            }
        }
        return keys;
    }

    private static KeyHash hashOf(String key) {
        return new KeyHasher(Bytes.owning(new byte[16])).hash(new Key(1, Bytes.utf8(key)));
    }

    private static int slotOf(String key) {
        return hashOf(key).slot(3);
    }
}
