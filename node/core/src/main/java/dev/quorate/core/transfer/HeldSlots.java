package dev.quorate.core.transfer;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.storage.ShardEntries;
import dev.quorate.core.storage.SlotSet;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The slots of which this node may have records of its own. A slot is added, durably, before its first record, and
 * removed when a purge has found none. So a restarted node knows which slots it has left to clear, and does not take
 * slots with hints only for such ones. Confined to the event loop.
 */
public final class HeldSlots {
    private static final Bytes KEY = Bytes.utf8("held-slots");

    private final Storage storage;
    private BitSet held = new BitSet();
    private int log2Slots;

    HeldSlots(Storage storage) {
        this.storage = storage;
    }

    /**
     * Call before the node serves. The stage gives false if nothing was stored before: then the node holds all slots
     * that it owns.
     */
    CompletionStage<Boolean> load(int slotsNow) {
        log2Slots = slotsNow;
        return storage.get(Table.META, KEY).thenApply(bytes -> {
            if (bytes == null) {
                return false;
            }
            SlotSet stored = decode(bytes);
            held = stored.slots();
            log2Slots = stored.log2Slots();
            cutInto(slotsNow);
            return true;
        });
    }

    /** The slots of the ring have been split. */
    void cutInto(int log2SlotsNow) {
        if (log2SlotsNow > log2Slots) {
            held = new SlotSet(held, log2Slots).splitInto(log2SlotsNow);
            log2Slots = log2SlotsNow;
        }
    }

    boolean contains(int slot) {
        return held.get(slot);
    }

    /** All held slots, ascending; a copy. */
    BitSet all() {
        return (BitSet) held.clone();
    }

    /** Returns false if the slot was there already. */
    boolean add(int slot) {
        boolean added = !held.get(slot);
        held.set(slot);
        return added;
    }

    void remove(int slot) {
        held.clear(slot);
    }

    /** Adds the held slots to a batch. */
    WriteBatch store(WriteBatch batch) {
        return batch.andPut(Table.META, KEY, encode(new SlotSet(held, log2Slots)));
    }

    /** Each new shard gets the held slots of its range. */
    static void divide(ShardEntries entries) {
        List<SlotSet> former = entries.take(KEY).stream().map(HeldSlots::decode).toList();
        if (former.size() == entries.formerLoops()) {
            int log2Slots = entries.ring().table().log2Slots();
            for (ShardRange range : entries.ranges()) {
                entries.put(range, KEY, encode(SlotSet.within(range, log2Slots, former)));
            }
        }
    }

    /** Those of all loops, among the entries of a copied table. */
    public static BitSet storedIn(ShardEntries entries) {
        List<SlotSet> ofLoops =
                entries.take(KEY).stream().map(HeldSlots::decode).toList();
        return SlotSet.within(ShardRange.ALL, entries.ring().table().log2Slots(), ofLoops)
                .slots();
    }

    /** One more bit, the last that is set, marks the number of slots. */
    private static Bytes encode(SlotSet set) {
        BitSet bits = (BitSet) set.slots().clone();
        bits.set(1 << set.log2Slots());
        return Bytes.owning(bits.toByteArray());
    }

    private static SlotSet decode(Bytes bytes) {
        BitSet bits = BitSet.valueOf(bytes.unsafeArray());
        int slots = bits.length() - 1;
        bits.clear(slots);
        return new SlotSet(bits, Integer.numberOfTrailingZeros(slots));
    }
}
