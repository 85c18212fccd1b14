package dev.quorate.core.replica;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.node.NodeServices;
import dev.quorate.core.ring.Move;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.RingVersion;
import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.storage.ErasureFence;
import dev.quorate.core.storage.HashRange;
import dev.quorate.core.storage.ShardEntries;
import dev.quorate.core.storage.SlotSet;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The slots of which this node may have lost acknowledged writes, because it started on an empty disk or an older copy, or has erased a damaged block. It accepts
 * writes for them, but answers no reads until it has completed an exchange with every other owner (rules.md A7). An
 * absence that it reported would count towards R, and could hide a write of whose W replicas this node was one.
 *
 * <p>A node cannot tell a new cluster from its own lost disk, so the nodes of a new cluster begin the same way. They
 * finish as soon as each has completed exchanges with the other owners of its slots. Confined to the event loop.
 */
public final class RecoveringSlots {
    /**
     * One bit for each slot. A zero byte at the end says that only those in {@link ShardEntries#REFILLS} are being refilled, or none without that entry.
     * Without that byte, such an entry is a leftover, and does not count.
     */
    private static final Bytes KEY = Bytes.utf8("recovering-slots");
    /**
     * The number of slots to which the bits under {@link #KEY} refer, as a power of two: the slots may be split between
     * two starts. A second byte says that the disk is an older copy.
     */
    private static final Bytes CUT = Bytes.utf8("recovering-slots-cut");

    /** Limit for the ranges in {@link #lacking}; a slot that would exceed it stays recovering. */
    private static final int MOST_LACKING = 1024;

    private static final Storage.ScanBudget ANY = new Storage.ScanBudget(1, 1);

    private final NodeContext node;
    private final NodeServices whole;
    private final ShardRange range;
    private final IntSupplier fenceSize;
    private final ErasureFence erasures;
    private final boolean enabled;
    // The epoch by which this node had taken the place of another disk; 0 if it has not.
    private final long successorSince;
    private BitSet recovering = new BitSet();
    // Those that recover only because this node has erased a damaged block.
    private BitSet onlyDamaged = new BitSet();
    private final SortedMap<Integer, SortedSet<NodeId>> exchangedWith = new TreeMap<>();
    // By slot and peer: ranges with records of the peer that this node cannot store, in slots whose other reads it
    // answers.
    private final SortedMap<Integer, SortedMap<NodeId, List<HashRange>>> lacking = new TreeMap<>();
    // Ids of moves in which this node has completely replaced a dead one; the ring removes them soon.
    private final SortedSet<Long> done = new TreeSet<>();
    private final Metrics.Counter takenOver;
    private boolean loaded;
    // Whether the slots recover because the disk is an older copy.
    private boolean oldCopy;

    /**
     * @param enabled false if no slot ever counts as recovering
     * @param fenceSize other owners that have to know that this node replaced a dead one before its acknowledgements
     *     count: {@code N - min(W, R) + 1} (rules.md A18)
     */
    RecoveringSlots(
            NodeContext node,
            NodeServices whole,
            ShardRange range,
            IntSupplier fenceSize,
            ErasureFence erasures,
            boolean enabled) {
        this.erasures = erasures;
        this.node = node;
        this.whole = whole;
        this.range = range;
        this.fenceSize = fenceSize;
        this.enabled = enabled;
        RingState admitted = node.ring().state();
        this.successorSince =
                admitted.admitsSuccessor(node.self()) ? admitted.version().epoch() : 0;
        Metrics metrics = node.metrics();
        metrics.gauge("recovering_slots", "Slots not yet readable here", this::awaitedByReads);
        this.takenOver = metrics.counter("slots_taken_over_total", "Slots of dead nodes restored here");
        node.ring().onChange(this::follow);
    }

    /** Slots in which this node replaces a dead one stay recovering until the ring has the end of that move. */
    private void follow(RingState before, RingState now) {
        if (!loaded) {
            // The stored state has to be read first: writing from here would overwrite it with an empty one.
            return;
        }
        // Other nodes may own the slot now and have the missing records: exchanges with all owners are needed again.
        lacking.keySet().removeIf(slot -> {
            boolean changed =
                    before.table().slots() != now.table().slots() || before.rowEpoch(slot) != now.rowEpoch(slot);
            recovering.set(slot, changed || recovering.get(slot));
            return changed;
        });
        if (now.table().log2Slots() > before.table().log2Slots()) {
            recovering = new SlotSet(recovering, before.table().log2Slots())
                    .splitInto(now.table().log2Slots());
            exchangedWith.clear();
            onlyDamaged = new SlotSet(onlyDamaged, before.table().log2Slots())
                    .splitInto(now.table().log2Slots());
        }
        BitSet former = (BitSet) recovering.clone();
        done.retainAll(now.moves().stream().map(Move::id).collect(Collectors.toSet()));
        markTakenOver(now);
        for (int slot = recovering.nextSetBit(0); slot >= 0; slot = recovering.nextSetBit(slot + 1)) {
            if (!now.table().owns(node.self(), slot) && !isArriving(slot)
                    || now.table().width() == 1) {
                recovering.clear(slot);
            }
            boolean sameRow =
                    before.table().slots() == now.table().slots() && before.rowEpoch(slot) == now.rowEpoch(slot);
            if (!sameRow) {
                // Only exchanges under the present row count (rules.md A18).
                exchangedWith.remove(slot);
            }
        }
        onlyDamaged.and(recovering);
        if (!former.equals(recovering)) {
            node.commitWithoutWaiting(batch());
        }
    }

    /** This node owns the slot, but may lack writes that it, or the owner that it replaces, acknowledged. */
    public void begin(int slot) {
        Check.state(node.table().owns(node.self(), slot), "only an owner recovers slot %d", slot);
        boolean wasOnlyDamaged = onlyDamaged.get(slot);
        onlyDamaged.clear(slot);
        if (node.table().width() > 1 && !recovering.get(slot)) {
            exchangedWith.remove(slot);
            recovering.set(slot);
            node.commitWithoutWaiting(batch());
        } else if (wasOnlyDamaged) {
            node.commitWithoutWaiting(batch());
        }
    }

    /**
     * Records of these slots are about to be erased, so earlier exchanges no longer count. A slot that is being received recovers once this node owns it,
     * since its old owner may have asked for that already (rules.md R7).
     */
    public void beginAnew(IntStream slots) {
        if (node.table().width() > 1) {
            slots.filter(slot -> node.table().owns(node.self(), slot) || isArriving(slot))
                    .forEach(slot -> {
                        onlyDamaged.set(slot, onlyDamaged.get(slot) || !recovering.get(slot));
                        exchangedWith.remove(slot);
                        recovering.set(slot);
                    });
            node.commitWithoutWaiting(batch());
        }
    }

    private boolean isArriving(int slot) {
        if (node.table().owns(node.self(), slot)) {
            return false;
        }
        Move move = node.ring().state().currentMove(slot);
        return move != null && move.to().equals(node.self());
    }

    /** The disk is an older copy, so each slot may lack writes that this node acknowledged (rules.md A21). */
    public void beginAll() {
        oldCopy = true;
        onlyDamaged.clear();
        exchangedWith.clear();
        markOwned();
        node.commitWithoutWaiting(batch());
    }

    private void markOwned() {
        for (int slot = 0; slot < node.table().slots(); slot++) {
            recovering.set(
                    slot,
                    isInRange(slot)
                            && (node.table().owns(node.self(), slot) || recovering.get(slot) && isArriving(slot))
                            && node.table().width() > 1);
        }
    }

    private void markTakenOver(RingState state) {
        for (Move move : state.moves()) {
            if (takesOver(move) && !done.contains(move.id()) && state.table().owns(node.self(), move.slot())) {
                recovering.set(move.slot());
            }
        }
    }

    private boolean isInRange(int slot) {
        return range.contains(slot, node.table().log2Slots());
    }

    private boolean takesOver(Move move) {
        return move.kind() == Move.MoveKind.RECOVER && move.to().equals(node.self()) && isInRange(move.slot());
    }

    /** The state of the storage at a start. */
    public enum DiskState {
        /** The storage was used before, by a version that stores leaves. */
        KNOWN,
        /** The storage is empty: all slots of this node are recovering now. */
        EMPTY,
        /** The storage has records without leaves. */
        WITHOUT_LEAVES
    }

    /** Call before the node serves. Completes when the state that a later start needs is durable. */
    public CompletionStage<DiskState> load() {
        return node.storage().get(Table.META, KEY).thenCompose(bytes -> {
            if (bytes != null) {
                return node.storage().get(Table.META, CUT).thenCompose(cut -> resume(bytes, cut));
            }
            return node.storage().scan(Table.DATA, Storage.KeyRange.ALL, ANY).thenCompose(page -> {
                boolean empty = page.entries().isEmpty() && page.resumeAfter() == null;
                if (empty) {
                    markOwned();
                    loaded = true;
                }
                return empty
                        ? node.storage().commit(batch()).thenApply(durable -> DiskState.EMPTY)
                        : CompletableFuture.completedFuture(DiskState.WITHOUT_LEAVES);
            });
        });
    }

    private CompletionStage<DiskState> resume(Bytes slots, @Nullable Bytes cut) {
        SlotSet stored = decode(slots, cut, node.table().log2Slots());
        CompletionStage<SlotSet> refills = listsRefills(slots)
                ? node.storage().get(Table.META, refillsKey(range.loop())).thenApply(bits -> refillsOf(stored, bits))
                : CompletableFuture.completedFuture(stored);
        return refills.thenApply(found -> {
            resume(stored, found);
            oldCopy = cut != null && marksOldCopy(cut) && !recovering.isEmpty();
            return DiskState.KNOWN;
        });
    }

    /** The last process may have stored the ring, but not yet the recovering slots that follow from it. */
    private void resume(SlotSet stored, SlotSet refills) {
        recovering = stored.splitInto(node.table().log2Slots());
        onlyDamaged = (BitSet) recovering.clone();
        onlyDamaged.andNot(refills.splitInto(node.table().log2Slots()));
        markTakenOver(node.ring().state());
        if (node.table().width() == 1) {
            // No other owner is left to recover from.
            recovering.clear();
        }
        loaded = true;
    }

    /** The leaves of the stored records are complete now. */
    public CompletionStage<Void> leavesComplete() {
        loaded = true;
        markTakenOver(node.ring().state());
        return node.storage().commit(batch()).thenAccept(durable -> {});
    }

    private WriteBatch batch() {
        BitSet notWhole = (BitSet) recovering.clone();
        lacking.keySet().forEach(notWhole::set);
        BitSet refills = (BitSet) recovering.clone();
        refills.andNot(onlyDamaged);
        WriteBatch batch = new WriteBatch();
        encode(range, notWhole, refills, (key, value) -> batch.andPut(Table.META, key, value));
        return batch.andPut(Table.META, CUT, cut(node.table().log2Slots(), oldCopy));
    }

    private static void encode(ShardRange range, BitSet slots, BitSet refills, BiConsumer<Bytes, Bytes> entries) {
        byte[] bits = slots.toByteArray();
        if (refills.equals(slots)) {
            entries.accept(KEY, Bytes.owning(bits));
        } else {
            entries.accept(KEY, Bytes.owning(Arrays.copyOf(bits, bits.length + 1)));
            entries.accept(refillsKey(range.loop()), Bytes.owning(refills.toByteArray()));
        }
    }

    private static Bytes refillsKey(int loop) {
        return ShardEntries.REFILLS.key(loop);
    }

    private static boolean listsRefills(Bytes slots) {
        return slots.length() > 0 && slots.at(slots.length() - 1) == 0;
    }

    private static SlotSet refillsOf(SlotSet stored, @Nullable Bytes listed) {
        return decode(listed == null ? Bytes.EMPTY : listed, null, stored.log2Slots());
    }

    private static Bytes cut(int log2Slots, boolean oldCopy) {
        return Bytes.owning(oldCopy ? new byte[] {(byte) log2Slots, 1} : new byte[] {(byte) log2Slots});
    }

    private static boolean marksOldCopy(Bytes cut) {
        return cut.length() > 1;
    }

    private static SlotSet decode(Bytes slots, @Nullable Bytes cut, int log2SlotsNow) {
        return new SlotSet(BitSet.valueOf(slots.unsafeArray()), cut == null ? log2SlotsNow : cut.at(0));
    }

    /** Each new shard gets the recovering slots of its range. */
    public static void divide(ShardEntries entries) {
        int log2Slots = entries.ring().table().log2Slots();
        List<Bytes> slots = entries.take(KEY);
        List<Bytes> cuts = entries.take(CUT);
        if (slots.size() < entries.formerLoops()) {
            return;
        }
        List<SlotSet> former = new ArrayList<>();
        List<SlotSet> refills = new ArrayList<>();
        for (int loop = 0; loop < slots.size(); loop++) {
            SlotSet stored = decode(slots.get(loop), cuts.isEmpty() ? null : cuts.get(loop), log2Slots);
            Bytes listed = entries.take(refillsKey(loop)).stream().findFirst().orElse(null);
            former.add(stored);
            refills.add(listsRefills(slots.get(loop)) ? refillsOf(stored, listed) : stored);
        }
        for (ShardRange range : entries.ranges()) {
            encode(
                    range,
                    SlotSet.within(range, log2Slots, former).slots(),
                    SlotSet.within(range, log2Slots, refills).slots(),
                    (key, value) -> entries.put(range, key, value));
            entries.put(range, CUT, cut(log2Slots, cuts.stream().anyMatch(RecoveringSlots::marksOldCopy)));
        }
    }

    /** The slots that a start from these entries would recover. */
    public static BitSet storedIn(ShardEntries entries) {
        int log2Slots = entries.ring().table().log2Slots();
        List<Bytes> slots = entries.take(KEY);
        List<Bytes> cuts = entries.take(CUT);
        BitSet all = new BitSet();
        if (slots.size() < entries.formerLoops()) {
            all.set(0, 1 << log2Slots);
        }
        for (int i = 0; i < slots.size(); i++) {
            all.or(decode(slots.get(i), cuts.isEmpty() ? null : cuts.get(i), log2Slots)
                    .splitInto(log2Slots));
        }
        return entries.ring().table().width() == 1 ? new BitSet() : all;
    }

    /** Completes when the disk knows of all slots that have recovered so far, which a busy storage may have missed. */
    public CompletionStage<Storage.Durable> store() {
        storeUnlessBusy();
        return node.storage().barrier();
    }

    public boolean contains(int slot) {
        return enabled && recovering.get(slot);
    }

    /** Whether this node may have lost acknowledged writes of the key with this hash. */
    public boolean mayLack(KeyHash hash) {
        int slot = hash.slot(node.table().log2Slots());
        return contains(slot)
                || !lacking.isEmpty()
                        && lacking.getOrDefault(slot, new TreeMap<>()).values().stream()
                                .flatMap(List::stream)
                                .anyMatch(HashRange.of(hash)::meets);
    }

    /** Whether this node may have lost any record of the slot, even if it answers reads of most keys. */
    public boolean mayLackAny(int slot) {
        return contains(slot) || lacking.containsKey(slot);
    }

    /** Whether this node may have lost any write that it acknowledged. */
    public boolean mayLackAny() {
        return count() > 0 || !lacking.isEmpty();
    }

    /** The slots that this node owns and has yet to fetch, ascending. Those that lack only a damaged block are not among them. */
    public List<Integer> refilling() {
        return recovering.stream()
                .filter(slot -> enabled && !onlyDamaged.get(slot) && !isAppended(slot) && !isArriving(slot))
                .boxed()
                .toList();
    }

    public int count() {
        return enabled ? awaitedByReads() : 0;
    }

    private int awaitedByReads() {
        return node.ring().state().growth().isUnderWay()
                        || !node.ring().state().moves().isEmpty()
                ? (int) recovering.stream()
                        .filter(slot -> !isAppended(slot) && !isArriving(slot))
                        .count()
                : recovering.cardinality();
    }

    /** No read waits for such a slot, and a transfer fills it. If its move ends without {@link #copied}, it recovers like any other. */
    private boolean isAppended(int slot) {
        return node.ring().state().isAppended(slot, node.self());
    }

    /** This node has copied the slot from all its old owners (rules.md H2). */
    public void copied(int slot) {
        if (isAppended(slot) && recovering.get(slot)) {
            exchangedWith.remove(slot);
            recovering.clear(slot);
            storeUnlessBusy();
        }
    }

    /** The slots that still need a complete exchange with that peer, ascending. */
    public List<Integer> pendingWith(NodeId peer) {
        List<Integer> pending = new ArrayList<>();
        for (int slot = recovering.nextSetBit(0); slot >= 0; slot = recovering.nextSetBit(slot + 1)) {
            if (node.table().owns(peer, slot)
                    && !isAppended(slot)
                    && !isArriving(slot)
                    && !erasures.covers(slot, node.table().log2Slots())
                    && !exchangedWith(slot).contains(peer)) {
                pending.add(slot);
            }
        }
        return pending;
    }

    private SortedSet<NodeId> exchangedWith(int slot) {
        return exchangedWith.computeIfAbsent(slot, s -> new TreeSet<>());
    }

    /**
     * Whether an exchange of the slot with this peer counts, which depends on the ring that the peer has on disk. Check
     * it before the exchange begins.
     */
    public boolean countsFrom(int slot, NodeId peer) {
        long theirs = whole.ringOf(peer);
        if (oldCopy
                && recovering.get(slot)
                && (theirs == 0 || theirs > node.ring().state().version().packed())) {
            // The ring of the copy may lack owners that have acknowledged writes together with this node.
            return false;
        }
        long since = replacesSince(slot);
        return since == 0 || knows(peer, since);
    }

    /**
     * Whether this node may not acknowledge anything of the slot yet: it replaces a dead owner or a lost disk, and so few other owners
     * know this that they could still reach a quorum together with the dead one (rules.md A18).
     */
    public boolean isUnfenced(int slot) {
        if (!contains(slot)) {
            return false;
        }
        long since = replacesSince(slot);
        if (since == 0) {
            return false;
        }
        int survivors = 0;
        int know = 0;
        for (NodeId owner : node.table().owners(slot)) {
            if (isOtherDisk(owner) && !isTakenOver(slot, owner)) {
                survivors++;
                know += knows(owner, since) ? 1 : 0;
            }
        }
        // If fewer are left, an operator has accepted that with {@code unsafe}.
        return know < Math.min(fenceSize.getAsInt(), survivors);
    }

    /** The epoch from which this node owns the slot in the place of another node or disk; 0 if it replaces none. */
    private long replacesSince(int slot) {
        Move takeover = takeover(slot);
        return Math.max(successorSince, takeover == null ? 0 : takeover.sinceEpoch());
    }

    private boolean knows(NodeId peer, long epoch) {
        long version = whole.ringOf(peer);
        if (version == 0) {
            return false;
        }
        RingVersion theirs = RingVersion.ofPacked(version);
        // A ring of an earlier generation may have been abandoned, whatever its epoch.
        return theirs.generation() >= node.ring().state().version().generation() && theirs.epoch() >= epoch;
    }

    private @Nullable Move takeover(int slot) {
        for (Move move : node.ring().state().movesOf(slot)) {
            if (takesOver(move)) {
                return move;
            }
        }
        return null;
    }

    private boolean isTakenOver(int slot, NodeId owner) {
        for (Move move : node.ring().state().movesOf(slot)) {
            if (move.kind() == Move.MoveKind.RECOVER && move.to().equals(owner)) {
                return true;
            }
        }
        return false;
    }

    /** Moves in which this node replaced a dead one and has received everything from the other owners. */
    public List<Move> finished() {
        List<Move> finished = new ArrayList<>();
        for (Move move : node.ring().state().moves()) {
            if (takesOver(move) && !recovering.get(move.slot())) {
                finished.add(move);
            }
        }
        return finished;
    }

    /**
     * This node has durably stored all that the peer had of the slot, except records that would exceed the log after a
     * merge with its own version. It may have acknowledged those before it lost its disk, so it answers no reads of
     * such keys until an exchange finds them equal.
     */
    public void exchanged(int slot, NodeId peer, List<HashRange> notTaken) {
        if (!recovering.get(slot)) {
            lackOnly(slot, peer, notTaken);
            return;
        }
        if (lackingRanges() + notTaken.size() > MOST_LACKING) {
            return;
        }
        lacks(slot, peer, notTaken);
        SortedSet<NodeId> complete = exchangedWith(slot);
        complete.add(peer);
        for (NodeId owner : node.table().owners(slot)) {
            if (isOtherDisk(owner) && !complete.contains(owner)) {
                return;
            }
        }
        exchangedWith.remove(slot);
        recovering.clear(slot);
        onlyDamaged.clear(slot);
        oldCopy &= !recovering.isEmpty();
        Move takeover = takeover(slot);
        if (takeover != null) {
            done.add(takeover.id());
            takenOver.increment();
        }
        storeUnlessBusy();
    }

    /** A vacant owner has nothing to give. */
    private boolean isOtherDisk(NodeId owner) {
        return !owner.equals(node.self()) && !node.ring().state().isVacant(owner);
    }

    private int lackingRanges() {
        return lacking.values().stream()
                .flatMap(peers -> peers.values().stream())
                .mapToInt(List::size)
                .sum();
    }

    /**
     * Records that the peer has now but did not have then were never acknowledged by this node, so it may answer reads
     * of them.
     */
    private void lackOnly(int slot, NodeId peer, List<HashRange> notTaken) {
        List<HashRange> before = lacking.getOrDefault(slot, new TreeMap<>()).getOrDefault(peer, List.of());
        if (before.isEmpty()) {
            return;
        }
        lacks(
                slot,
                peer,
                before.stream()
                        .filter(each -> notTaken.stream().anyMatch(each::meets))
                        .toList());
        if (!lacking.containsKey(slot)) {
            storeUnlessBusy();
        }
    }

    private void lacks(int slot, NodeId peer, List<HashRange> ranges) {
        SortedMap<NodeId, List<HashRange>> ofSlot = lacking.computeIfAbsent(slot, none -> new TreeMap<>());
        if (ranges.isEmpty()) {
            ofSlot.remove(peer);
        } else {
            ofSlot.put(peer, ranges);
        }
        if (ofSlot.isEmpty()) {
            lacking.remove(slot);
        }
    }

    /** If the storage is busy, the next start finds these slots recovering once more. */
    private void storeUnlessBusy() {
        if (node.storage().refusal(Storage.WriteKind.BACKGROUND) == null) {
            node.commitWithoutWaiting(batch());
        }
    }
}
