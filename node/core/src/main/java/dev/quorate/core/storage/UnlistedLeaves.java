package dev.quorate.core.storage;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.ShardRange;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The leaves in which a record may lack its entry in the table {@code order}. A listing of their groups could silently miss a key, so it is refused until
 * the entries are restored (groups.md Q2). The set is stored, since a restart would not find the gap again. Confined to the event loop.
 */
public final class UnlistedLeaves {
    private static final Bytes KEY = Bytes.utf8("unlisted-leaves");

    private final Storage storage;
    private final SpanCache spans;
    private final BitSet leaves = new BitSet();
    // Those that were added since their last repair began, which may have passed the new gap already.
    private final BitSet addedSinceRepair = new BitSet();
    private boolean stored = true;
    private Runnable listener = () -> {};

    UnlistedLeaves(Storage storage, SpanCache spans) {
        this.spans = spans;
        this.storage = storage;
    }

    public CompletionStage<Void> load() {
        return storage.get(Table.META, KEY).thenAccept(value -> {
            if (value != null) {
                leaves.or(BitSet.valueOf(value.unsafeArray()));
            }
        });
    }

    /** Each leaf goes to its new shard. */
    public static void divide(ShardEntries entries) {
        List<SlotSet> former = entries.take(KEY).stream()
                .map(value -> new SlotSet(BitSet.valueOf(value.unsafeArray()), LeafSums.DEPTH))
                .toList();
        for (ShardRange range : entries.ranges()) {
            BitSet own = SlotSet.within(range, LeafSums.DEPTH, former).slots();
            if (!own.isEmpty()) {
                entries.put(range, KEY, Bytes.owning(own.toByteArray()));
            }
        }
    }

    /** The listener runs after each {@link #add}. */
    public void onAdded(Runnable next) {
        listener = next;
    }

    public boolean contains(int leaf) {
        return leaves.get(leaf);
    }

    public int count() {
        return leaves.cardinality();
    }

    /** The lowest leaf from this one on; -1 if there is none. */
    public int next(int from) {
        return leaves.nextSetBit(from);
    }

    public void add(int leaf) {
        stored &= leaves.get(leaf);
        leaves.set(leaf);
        addedSinceRepair.set(leaf);
        spans.forgetAll();
        listener.run();
    }

    public void repairBegins(int leaf) {
        addedSinceRepair.clear(leaf);
    }

    /** Removes the leaf, unless it was added again during its repair. */
    public void repaired(int leaf) {
        if (!addedSinceRepair.get(leaf)) {
            leaves.clear(leaf);
            stored = false;
        }
    }

    /** Whether the disk has the present set, or a committed batch has it. */
    public boolean isStored() {
        return stored;
    }

    /** Call it only while storage takes writes. */
    public CompletionStage<Storage.Durable> store() {
        stored = true;
        return storage.commit(
                leaves.isEmpty()
                        ? new WriteBatch().andDelete(Table.META, KEY)
                        : WriteBatch.put(Table.META, KEY, Bytes.owning(leaves.toByteArray())));
    }
}
