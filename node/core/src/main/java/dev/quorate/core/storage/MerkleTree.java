package dev.quorate.core.storage;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionedObject;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The hash tree over all records of this node, with the newest sums of its leaves. Storage has the same sums, because
 * every change of a record commits its delta in the same batch, so nothing is computed again at a start. A slot is a
 * range of leaves, and its root is their sum. Confined to the event loop.
 */
public final class MerkleTree {
    private static final Storage.ScanBudget PAGE = new Storage.ScanBudget(8192, 1 << 20);

    private final Storage storage;
    private final ObjectDigest digests;
    private final LeafSums leaves = new LeafSums();
    private final NarrowSums narrow = new NarrowSums();
    // The leaves that are being counted. Only used for look-ups: their order is never visible.
    private final Map<Integer, LeafTally> watched = new HashMap<>();

    public MerkleTree(Storage storage, ObjectDigest digests) {
        this.storage = storage;
        this.digests = digests;
    }

    /** Reads the stored leaves. Call before anything else changes the records. */
    public CompletionStage<Void> load() {
        return load(Storage.KeyRange.ALL);
    }

    private CompletionStage<Void> load(Storage.KeyRange range) {
        return storage.scan(Table.MERKLE, range, PAGE).thenCompose(page -> {
            for (Storage.Entry entry : page.entries()) {
                add(LeafDelta.of(entry.key(), entry.value()));
            }
            return page.resumeAfter() == null
                    ? CompletableFuture.completedFuture(null)
                    : load(range.after(page.resumeAfter()));
        });
    }

    public NarrowSums narrow() {
        return narrow;
    }

    public static int leafOf(KeyHash hash) {
        return hash.slot(LeafSums.DEPTH);
    }

    /** The first leaf of a slot among {@code 2^log2Slots}. */
    public static int firstLeaf(int slot, int log2Slots) {
        return slot << LeafSums.DEPTH - log2Slots;
    }

    public static int endLeaf(int slot, int log2Slots) {
        return firstLeaf(slot + 1, log2Slots);
    }

    public long digest(KeyHash hash, VersionedObject object) {
        return digests.of(hash, object);
    }

    /** The change of a leaf when a record is replaced; null if the leaf stays the same. */
    @Nullable
    LeafDelta delta(KeyHash hash, @Nullable VersionedObject before, @Nullable VersionedObject after) {
        long xor = (before == null ? 0 : digests.of(hash, before)) ^ (after == null ? 0 : digests.of(hash, after));
        int count = (after == null ? 0 : 1) - (before == null ? 0 : 1);
        return xor == 0 && count == 0 ? null : new LeafDelta(leafOf(hash), xor, count);
    }

    /** The caller commits the same delta in the same task of the loop. */
    void add(LeafDelta delta) {
        leaves.add(delta.leaf(), delta.xor(), delta.count());
    }

    /** Tells a count of the record's leaf, if one is under way. */
    void replaced(KeyHash hash, @Nullable StoredRecord before, @Nullable StoredRecord after) {
        LeafTally tally = watched.isEmpty() ? null : watched.get(leafOf(hash));
        if (tally != null) {
            tally.replaced(hash, digestOf(hash, before), digestOf(hash, after));
        }
    }

    private LeafTally.@Nullable Digest digestOf(KeyHash hash, @Nullable StoredRecord record) {
        return record == null ? null : new LeafTally.Digest(record.key().bucketId(), digest(hash, record.object()));
    }

    /** A damaged record of the leaf was replaced, so the change of the leaf is unknown. */
    void changed(int leaf) {
        LeafTally tally = watched.get(leaf);
        if (tally != null) {
            tally.spoil();
        }
    }

    /** From now on the tally follows the writes to the leaf. */
    void watch(int leaf, LeafTally tally) {
        watched.put(leaf, tally);
    }

    void unwatch(int leaf) {
        watched.remove(leaf);
    }

    public long xor(int leaf) {
        return leaves.xor(leaf);
    }

    public int count(int leaf) {
        return leaves.count(leaf);
    }

    /**
     * The first leaf from {@code leaf} on that has records, continuing at the start after the last one; the one before
     * {@code leaf} if none has.
     */
    public int nextInUse(int leaf) {
        int next = leaves.nextInUse(leaf, LeafSums.LEAVES);
        if (next < 0) {
            next = leaves.nextInUse(0, leaf);
        }
        return next < 0 ? Math.floorMod(leaf - 1, LeafSums.LEAVES) : next;
    }

    public void visit(int fromLeaf, int endLeaf, LeafSums.Visitor visitor) {
        leaves.visit(fromLeaf, endLeaf, visitor);
    }

    /** The sum of a range of leaves. */
    public Root root(int fromLeaf, int endLeaf) {
        long[] sums = new long[2];
        leaves.visit(fromLeaf, endLeaf, (leaf, xor, count) -> {
            sums[0] ^= xor;
            sums[1] += count;
        });
        return new Root(sums[0], sums[1]);
    }

    /** The sum over all records of a range. */
    public record Root(long xor, long count) {
        Root plus(Root other) {
            return new Root(xor ^ other.xor, count + other.count);
        }
    }
}
