package dev.quorate.core.antientropy;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.Compared.LeafHash;
import dev.quorate.core.peer.Compared.SlotRoot;
import dev.quorate.core.peer.PeerCalls;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.runtime.BackgroundActivity;
import dev.quorate.core.runtime.Strain;
import dev.quorate.core.storage.HashRange;
import dev.quorate.core.storage.MerkleTree;
import dev.quorate.core.storage.Storage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One exchange with one peer, led by this node. It compares roots, then leaves, and leaves once more after a pause, so
 * that writes under way do not count as differences. Then it goes through the ranges that still differ, page by page:
 * records that this node lacks are merged here, and those that the peer lacks are sent to it. A slot that another exchange
 * is reading waits for {@link SlotTurns its turn}. Confined to the event loop.
 *
 * <p>While this node is recovering, reads wait for the exchange. So there is no pause and no second comparison, more
 * slots are exchanged at a time, and a slot that the exchange with another peer has completed meanwhile is only
 * compared.
 */
final class Exchange {
    /** The result of the exchange. */
    enum Completeness {
        /** This node has durably stored all that the peer had, and the peer all that it accepted. */
        COMPLETE,
        /** A request was refused or got no answer: the exchange is repeated soon. */
        INCOMPLETE
    }

    /** The order of the slots, and how many are exchanged at a time. */
    enum Order {
        REPAIRING,
        RECOVERING,
        /** From the last slot on: slots fetched from one peer need not be fetched from the next one. */
        RECOVERING_BACKWARDS;

        boolean isRecovering() {
            return this != REPAIRING;
        }
    }

    /** Is called once at the end. */
    interface Ending {
        void ended(Completeness outcome, String why);
    }

    private static final int LEAVES_PER_MESSAGE = 4096;

    /**
     * Slots that a recovering node exchanges at a time. The exchange of a small slot is mostly waiting for answers, so
     * many at a time save time. A few large ones are enough, and clients' requests use the same connection.
     */
    private static final int SLOTS_AT_A_TIME = 32;

    private static final int RECORDS_AT_A_TIME = 4096;

    /** A repair reads so many slots at a time. Each page waits for a sync and a round trip, and scattered differences take a page for each leaf. */
    private static final int REPAIRS_AT_A_TIME = 4;

    /** Reading and correcting a leaf costs about as much as comparing that many consecutive keys. */
    private static final int KEYS_OF_A_LEAF = 32;

    private static final Duration BUSY_PAUSE = Duration.ofMillis(100);

    /** A recovery finds out without a message whether it has the turn. */
    private static final Duration RECOVERY_TURN_PAUSE = Duration.ofMillis(10);

    /** A repair asks the peer about each waiting slot, so its pauses grow up to this multiple of the first. */
    private static final int LONGEST_TURN_PAUSE = 2;

    // Also for its slots and pages.
    final ExchangeSide side;
    final Order order;
    final @Nullable SlotCopy copy;
    final ExchangeProblems problems;
    final AnswerWindow window = new AnswerWindow();

    private final LocalReplica local;
    private final NodeContext node;
    private final BackgroundActivity activity;
    private final NodeId peer;
    private final List<Integer> slots;

    private final ExchangeProgress progress;
    private final Ending ending;
    private final long erasureStamp;
    // By slot, then by leaf: the leaves that differ, with the number of records that may differ.
    private final SortedMap<Integer, SortedMap<Integer, Integer>> differing = new TreeMap<>();
    // By slot, the epoch of its row when the exchange began. Contains the slots that a recovering node need not compare
    // with this peer again.
    private final SortedMap<Integer, Long> counts = new TreeMap<>();
    // By slot, this node's root when its leaves were last compared.
    private final SortedMap<Integer, MerkleTree.Root> compared = new TreeMap<>();
    private final SortedSet<Integer> postponed = new TreeSet<>();
    private long hadTurnAtNanos;
    private int turnPauses;
    private boolean peerHasClients;

    private boolean anyIncomplete;

    private boolean busy;
    private long busySinceNanos;
    private boolean ended;

    Exchange(ExchangeSide side, NodeId peer, List<Integer> slots, Order order, Ending ending) {
        this(side, peer, slots, order, null, ending);
    }

    /** @param copy for which this exchange is made; null if it only makes replicas equal */
    Exchange(ExchangeSide side, NodeId peer, List<Integer> slots, Order order, @Nullable SlotCopy copy, Ending ending) {
        this.side = side;
        this.local = side.local();
        this.node = local.node();
        this.activity = copy != null
                ? BackgroundActivity.TRANSFER
                : order.isRecovering() ? BackgroundActivity.RECOVERY : BackgroundActivity.REPAIR;
        this.peer = peer;
        this.slots = slots;
        this.order = order;
        this.copy = copy;
        this.ending = ending;
        this.erasureStamp = local.erasures().stamp();
        this.progress = new ExchangeProgress(slots.size(), node.clock().nanos());
        this.problems = new ExchangeProblems(progress);
    }

    NodeId peer() {
        return peer;
    }

    ExchangeProgress progress() {
        return progress;
    }

    /** Ends the exchange without calling {@code ending}. */
    void cancel() {
        ended = true;
        window.close();
        if (copy == null) {
            side.turns().ended(peer);
        }
    }

    boolean hasEnded() {
        return ended;
    }

    /** For slots whose records are all compared, even if their hashes are equal. */
    void beginWithEveryKey() {
        for (int slot : slots) {
            progress.expect(local.root(slot).count());
            differing.put(slot, new TreeMap<>());
        }
        syncSlots();
    }

    void begin() {
        if (activity == BackgroundActivity.RECOVERY) {
            side.turns().recoveryBegan(peer);
        }
        List<SlotRoot> roots = new ArrayList<>(slots.size());
        for (int slot : slots) {
            if (local.recovering().countsFrom(slot, peer)) {
                counts.put(slot, node.ring().state().rowEpoch(slot));
            }
            MerkleTree.Root root = side.tree().root(peer, slot);
            roots.add(new SlotRoot(slot, root.xor(), root.count()));
        }
        call(new PeerRequest.CompareRoots(node.table().log2Slots(), roots), reply -> {
            if (reply instanceof PeerReply.RootsCompared compared) {
                Set<Integer> differ = new TreeSet<>(compared.differing());
                for (int slot : slots) {
                    if (!differ.contains(slot)) {
                        slotDone(slot, List.of());
                    }
                }
                forEach(differ, this::compareLeaves, this::comparedOnce);
            } else {
                incomplete(reply);
            }
        });
    }

    /** Does the work for all slots, a few at a time, then continues. */
    private void forEach(Collection<Integer> all, BiConsumer<Integer, Runnable> work, Runnable then) {
        List<Integer> inOrder = new ArrayList<>(all);
        if (order == Order.RECOVERING_BACKWARDS) {
            Collections.reverse(inOrder);
        }
        new Lanes(inOrder, work, then).advance();
    }

    private void compareLeaves(int slot, Runnable done) {
        compareLeaves(slot, null, done);
    }

    private void compareLeaves(int slot, @Nullable Runnable ifTaken, Runnable done) {
        MerkleTree.Root root = local.root(slot);
        compareLeaves(slot, side.firstLeaf(slot), new TreeMap<>(), ifTaken, found -> {
            SortedMap<Integer, Integer> before = differing.remove(slot);
            if (before != null) {
                found.keySet().retainAll(before.keySet());
            }
            if (found.isEmpty()) {
                slotDone(slot, List.of());
            } else {
                differing.put(slot, found);
                compared.put(slot, root);
            }
            done.run();
        });
    }

    /**
     * @param ifTaken runs if the peer gives the turn to another exchange; null if this one does not ask for it
     * @param then receives the leaves of the slot that differ now, with the number of records that may differ
     */
    void compareLeaves(
            int slot,
            int from,
            SortedMap<Integer, Integer> found,
            @Nullable Runnable ifTaken,
            Consumer<SortedMap<Integer, Integer>> then) {
        if (!local.ownership().isInRange(slot)) {
            end(Completeness.INCOMPLETE, "the slots were split");
            return;
        }
        int end = Math.min(side.endLeaf(slot), from + LEAVES_PER_MESSAGE);
        List<LeafHash> mine = side.tree().leaves(peer, from, end);
        progress.leavesCompared();
        call(new PeerRequest.CompareLeaves(from, end, mine, ifTaken != null), reply -> {
            if (ifTaken != null && reply.refusal() == PeerReply.Refusal.NOT_READY) {
                ifTaken.run();
                return;
            }
            if (!(reply instanceof PeerReply.LeavesCompared compared)) {
                incomplete(reply);
                return;
            }
            for (LeafHash theirs : compared.differing()) {
                found.put(theirs.leaf(), Math.max(theirs.count(), local.tree().count(theirs.leaf())));
            }
            if (end < side.endLeaf(slot)) {
                compareLeaves(slot, end, found, ifTaken, then);
            } else {
                then.accept(found);
            }
        });
    }

    private void comparedOnce() {
        if (order.isRecovering() || differing.isEmpty()) {
            syncSlots();
            return;
        }
        node.timers()
                .after(side.config().settle(), () -> forEach(differing.keySet(), this::compareLeaves, this::syncSlots));
    }

    private void syncSlots() {
        differing.values().forEach(leaves -> leaves.values().forEach(progress::expect));
        hadTurnAtNanos = node.clock().nanos();
        syncSlots(differing.keySet());
    }

    private void syncSlots(Collection<Integer> all) {
        List<Integer> inTurn = new ArrayList<>(all);
        postponed.clear();
        if (!order.isRecovering()) {
            // One difference in a large group compares its whole leaf, and a busy group differs in every exchange.
            // The repair of other keys does not wait for that.
            inTurn.sort(Comparator.comparingInt(slot -> largestLeafIn(slot) / RECORDS_AT_A_TIME));
        }
        forEach(inTurn, this::syncSlot, this::allSynced);
    }

    /** The most records in one of the slot's differing leaves. */
    private int largestLeafIn(int slot) {
        return differing.getOrDefault(slot, new TreeMap<>()).values().stream().reduce(0, Math::max);
    }

    private void syncSlot(int slot, Runnable done) {
        SortedMap<Integer, Integer> leaves = differing.getOrDefault(slot, new TreeMap<>());
        if (copy != null) {
            new SlotSync(this, slot, leaves, done).nextRange();
            return;
        }
        Runnable leave = () -> {
            side.turns().release(slot, peer);
            done.run();
        };
        Runnable postpone = () -> {
            side.turns().countPostponed();
            postponed.add(slot);
            leave.run();
        };
        // Exchanges that fail again and again must not keep this one from the slot for ever.
        boolean waits =
                node.clock().nanos() - hadTurnAtNanos < side.config().interval().toNanos();
        boolean hasTurn = order.isRecovering()
                ? side.turns().recover(slot, peer)
                : side.turns().ask(slot, peer);
        if (waits && !hasTurn) {
            postpone.run();
        } else if (!order.isRecovering()) {
            // Its turn may come hours after the comparison, and hints or other exchanges may have removed differences.
            countShares(
                    side.tree().withUnknownShares(peer, slot, leaves.keySet()).iterator(),
                    () -> compareAndSync(slot, leaves, waits ? postpone : null, leave));
        } else if (local.root(slot).equals(compared.get(slot))) {
            read(slot, leaves, leave);
        } else {
            compareAndSync(slot, leaves, null, leave);
        }
    }

    private void read(int slot, SortedMap<Integer, Integer> leaves, Runnable done) {
        new SlotSync(this, slot, leaves, () -> {
                    hadTurnAtNanos = node.clock().nanos();
                    turnPauses = 0;
                    done.run();
                })
                .nextRange();
    }

    /** After a start, every leaf with a key of a narrow bucket differs (rules.md A20). Reading those keys spares both nodes reading all others. */
    private void countShares(Iterator<Integer> leaves, Runnable then) {
        if (leaves.hasNext()) {
            long beganNanos = node.clock().nanos();
            local.rebuild()
                    .countNarrow(
                            leaves.next(),
                            result -> pauseAfterLeaf(result.records(), beganNanos, () -> countShares(leaves, then)));
        } else {
            then.run();
        }
    }

    private void compareAndSync(
            int slot, SortedMap<Integer, Integer> leaves, @Nullable Runnable ifTaken, Runnable done) {
        compareLeaves(slot, ifTaken, () -> {
            SortedMap<Integer, Integer> left = differing.getOrDefault(slot, new TreeMap<>());
            leaves.forEach((leaf, keys) -> {
                if (!left.containsKey(leaf)) {
                    progress.passed(keys);
                }
            });
            if (left.isEmpty()) {
                hadTurnAtNanos = node.clock().nanos();
                done.run();
            } else if (ifTaken != null && !side.turns().confirm(slot, peer)) {
                ifTaken.run();
            } else {
                read(slot, left, done);
            }
        });
    }

    private void allSynced() {
        if (postponed.isEmpty()) {
            end(anyIncomplete ? Completeness.INCOMPLETE : Completeness.COMPLETE, problems.text());
            return;
        }
        if (!order.isRecovering() && local.recovering().count() > 0) {
            // The recovery may need this peer, or the place of this exchange among the sessions.
            end(Completeness.INCOMPLETE, "another exchange is reading the slots that differ");
            return;
        }
        turnPauses = Math.min(turnPauses + 1, LONGEST_TURN_PAUSE);
        node.timers()
                .after(
                        order.isRecovering()
                                ? RECOVERY_TURN_PAUSE
                                : side.config().settle().multipliedBy(turnPauses),
                        () -> syncSlots(postponed));
    }

    void slotIncomplete() {
        anyIncomplete = true;
    }

    /** @param lacking ranges with a record of the peer that this node could not store */
    void slotDone(int slot, List<HashRange> lacking) {
        progress.slotDone();
        Long rowAtFirst = counts.get(slot);
        // An exchange that began before an erasure ends no recovery (rules.md R7).
        boolean stillHeld =
                local.erasures().sparedSince(erasureStamp, slot, node.table().log2Slots());
        if (stillHeld && rowAtFirst != null && rowAtFirst == node.ring().state().rowEpoch(slot)) {
            local.recovering().exchanged(slot, peer, lacking);
        }
    }

    /** The storage of one side is busy: repeats the step after a pause, unless that has lasted too long. */
    void whenLessBusy(String why, Runnable again) {
        long nowNanos = node.clock().nanos();
        if (!busy) {
            busy = true;
            busySinceNanos = nowNanos;
        }
        if (nowNanos - busySinceNanos > side.config().callTimeout().toNanos()) {
            progress.refused();
            end(Completeness.INCOMPLETE, why);
            return;
        }
        node.timers().after(order.isRecovering() ? BUSY_PAUSE : side.config().retry(), () -> {
            if (!ended) {
                again.run();
            }
        });
    }

    void notBusy() {
        busy = false;
    }

    void call(PeerRequest request, Consumer<PeerReply> reaction) {
        node.peers().call(peer, request, side.config().callTimeout(), new PeerCalls.Waiter() {
            @Override
            public void answered(PeerReply reply) {
                if (!ended) {
                    reaction.accept(reply);
                }
            }

            @Override
            public void failed(PeerCalls.CallFailure failure) {
                end(Completeness.INCOMPLETE, failure.toString());
            }
        });
    }

    /** The limits of the next page. */
    Storage.ScanBudget page() {
        return side.page(peerHasClients);
    }

    /** Whether this node may well have the later versions. One that recovers or grows fetches what its peer has in any case. */
    boolean mayKeepBack() {
        return copy == null ? !order.isRecovering() : copy.moveAttempt() != null;
    }

    void pauseAfterPage(int keys, long bytes, Strain ofBoth, Runnable then) {
        peerHasClients = ofBoth.clientsPercent() > 0;
        pauseAfter(keys, bytes, ofBoth, then);
    }

    void pauseAfterLeaf(int records, long beganNanos, Runnable then) {
        pauseAfter(KEYS_OF_A_LEAF + records, 0, side.throttle().strainSince(beganNanos), then);
    }

    /** Continues when the throttle allows it, and only after other work had a turn on the loop. */
    void pauseAfter(int keys, long bytes, Strain strain, Runnable then) {
        side.throttle().afterPage(activity, keys, bytes, strain, () -> {
            if (!ended) {
                then.run();
            }
        });
    }

    void incomplete(PeerReply reply) {
        end(Completeness.INCOMPLETE, reply.problem());
    }

    void end(Completeness outcome, String why) {
        if (!ended) {
            cancel();
            ending.ended(outcome, why);
        }
    }

    /** Works on several slots at a time. */
    private final class Lanes {
        private final Deque<Integer> waiting;
        private final BiConsumer<Integer, Runnable> work;
        private final Runnable then;
        private int slots;
        private int records;
        private boolean anyEnded;
        private boolean advancing;
        private boolean over;

        Lanes(Collection<Integer> slots, BiConsumer<Integer, Runnable> work, Runnable then) {
            this.waiting = new ArrayDeque<>(slots);
            this.work = work;
            this.then = then;
        }

        void advance() {
            if (advancing) {
                // A slot has ended at once. Thousands of those in a row would overflow the stack.
                return;
            }
            advancing = true;
            while (!ended && !waiting.isEmpty() && fits(recordsAtOnce(waiting.peek()))) {
                int slot = waiting.remove();
                int expected = recordsAtOnce(slot);
                slots++;
                records += expected;
                work.accept(slot, () -> {
                    anyEnded = true;
                    slots--;
                    records -= expected;
                    advance();
                });
            }
            advancing = false;
            if (!ended && !over && waiting.isEmpty() && slots == 0) {
                over = true;
                then.run();
            }
        }

        private boolean fits(int expected) {
            if (slots == 0) {
                return true;
            }
            return order.isRecovering()
                    ? slots < SLOTS_AT_A_TIME && records + expected <= RECORDS_AT_A_TIME
                    // The first slot goes alone, and shows whether the peer takes records at all.
                    : anyEnded && slots < REPAIRS_AT_A_TIME;
        }

        /** The approximate number of records in one answer; 0 before leaves were compared. */
        private int recordsAtOnce(int slot) {
            int expected = 0;
            for (int differ : differing.getOrDefault(slot, new TreeMap<>()).values()) {
                expected += Math.min(differ, ExchangeSide.PAGE.maxEntries());
            }
            return Math.min(expected, ExchangeSide.PAGE.maxEntries());
        }
    }
}
