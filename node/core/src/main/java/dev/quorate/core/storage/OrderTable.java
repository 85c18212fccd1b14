package dev.quorate.core.storage;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.GroupedKey;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.storage.Storage.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The index that lists the keys of each group in the order of their sort keys. Records lie in the order of their hashes, so a query lists this table and
 * then looks each record up. Confined to the event loop.
 *
 * <p>Every record of a bucket with a separator has an entry, also a tombstone, and both are written and erased in one batch (groups.md Q2). After damage
 * an entry may lack its record, so a reader must expect that.
 */
public final class OrderTable {
    /** Sorts after every sort key. */
    private static final Bytes ABOVE_ALL = filled(GroupedKey.MAX_SORT_KEY_LENGTH + 1);

    private static final int PAGE_BYTES = 1 << 20;

    /** Says where a key belongs in the table. */
    public interface OrderKeys {
        /** Null for a key that has no entry, since its bucket has no separator. */
        @Nullable
        OrderKey of(Key key);
    }

    /** The key of an entry: the hash of a group, and a sort key. */
    public record OrderKey(KeyHash group, Bytes sortKey) {
        public Bytes toBytes() {
            return group.toBytes().concat(sortKey);
        }
    }

    /**
     * A part of a group's sort keys, in the direction that was asked for.
     *
     * @param resumeAfter the last sort key that storage has read, which may be an erased one; null at the end of the range. Few or no keys do not mean
     *     the end
     */
    public record Listing(List<Bytes> sortKeys, @Nullable Bytes resumeAfter) {}

    private final Storage storage;
    private final OrderKeys orderKeys;
    private final SpanCache spans;
    private final UnlistedLeaves unlisted;
    // Damaged entries that a repair will drop, unless it finds that a record needs their place.
    private final SortedSet<Bytes> condemned = new TreeSet<>();
    private final Metrics.Counter damaged;

    OrderTable(Storage storage, OrderKeys orderKeys, Metrics metrics) {
        this.storage = storage;
        this.spans = new SpanCache(metrics);
        this.unlisted = new UnlistedLeaves(storage, spans);
        this.orderKeys = orderKeys;
        this.damaged = metrics.counter(
                "order_listings_damaged_total", "Listings of the table order that met a wrong checksum");
    }

    public UnlistedLeaves unlisted() {
        return unlisted;
    }

    public SpanCache spans() {
        return spans;
    }

    /** The record of this key is being stored or erased. */
    void changed(Key key) {
        OrderKey entry = spans.isEmpty() ? null : orderKeys.of(key);
        if (entry != null) {
            spans.changed(entry);
        }
    }

    /** Adds the entry of a key to the batch, if its bucket has a separator. */
    public void add(WriteBatch batch, Key key) {
        OrderKey entry = orderKeys.of(key);
        if (entry != null) {
            Bytes at = entry.toBytes();
            condemned.remove(at);
            batch.andPut(Table.ORDER, at, OrderChecksum.of(at));
        }
    }

    void delete(WriteBatch batch, Key key) {
        OrderKey entry = orderKeys.of(key);
        if (entry != null) {
            batch.andDelete(Table.ORDER, entry.toBytes());
        }
    }

    /**
     * Lists the sort keys of a group. The stage fails if the table cannot be read, or if a key could be missing because of damage.
     *
     * @param sortKeys each bound has at most one byte more than the longest sort key. Continue with {@link KeyRange#after} or {@link KeyRange#before}
     * @param reverse begins with the highest key
     */
    public CompletionStage<Listing> list(KeyHash group, KeyRange sortKeys, boolean reverse, int maxEntries) {
        Bytes end = sortKeys.endExclusive() == null ? ABOVE_ALL : sortKeys.endExclusive();
        Check.argument(
                Math.max(sortKeys.from().length(), end.length()) <= ABOVE_ALL.length(),
                "a bound is longer than any sort key");
        KeyRange range =
                new KeyRange(new OrderKey(group, sortKeys.from()).toBytes(), new OrderKey(group, end).toBytes());
        if (unlisted.contains(MerkleTree.leafOf(group))) {
            return beingRestored(group);
        }
        if (range.isEmpty()) {
            return CompletableFuture.completedFuture(new Listing(List.of(), null));
        }
        Storage.ScanBudget budget = new Storage.ScanBudget(maxEntries, PAGE_BYTES);
        return (reverse ? storage.scanOrderDescending(range, budget) : storage.scan(Table.ORDER, range, budget))
                .thenCompose(page -> listing(group, page));
    }

    private CompletionStage<Listing> listing(KeyHash group, Storage.Page page) {
        int leaf = MerkleTree.leafOf(group);
        if (!page.entries().stream().allMatch(OrderChecksum::isSound)) {
            // The damage may have changed the entry's key, so any page of the group may lack it.
            damaged.increment();
            unlisted.add(leaf);
        }
        if (unlisted.contains(leaf)) {
            return beingRestored(group);
        }
        List<Bytes> sortKeys = new ArrayList<>(page.entries().size());
        page.entries().forEach(entry -> sortKeys.add(sortKeyIn(entry.key())));
        Bytes last = page.resumeAfter();
        return CompletableFuture.completedFuture(new Listing(sortKeys, last == null ? null : sortKeyIn(last)));
    }

    private static CompletionStage<Listing> beingRestored(KeyHash group) {
        return CompletableFuture.failedFuture(
                new IllegalStateException("the entries of the partition " + group + " are being restored"));
    }

    /** Whether the key of a record has a sound entry, or needs none. */
    public CompletionStage<Boolean> lists(Key key) {
        OrderKey entry = orderKeys.of(key);
        if (entry == null) {
            return CompletableFuture.completedFuture(true);
        }
        Bytes at = entry.toBytes();
        return storage.get(Table.ORDER, at).thenApply(value -> {
            boolean sound = OrderChecksum.of(at).equals(value);
            if (sound) {
                // It was written again after the damaged one had been read.
                condemned.remove(at);
            }
            return sound;
        });
    }

    /** Notes the damaged entries of a page of this table for {@link #dropCondemned}. Returns how many are noted now. */
    public int condemnDamaged(Storage.Page page) {
        page.entries().stream()
                .filter(entry -> !OrderChecksum.isSound(entry))
                .forEach(entry -> condemned.add(entry.key()));
        return condemned.size();
    }

    /** Adds the removal of the noted entries to the batch, except for those that were written again. Call it when every record has its entry. */
    public void dropCondemned(WriteBatch batch) {
        condemned.forEach(at -> batch.andDelete(Table.ORDER, at));
        condemned.clear();
    }

    /** Leaves the noted entries where they are. */
    public void spareCondemned() {
        condemned.clear();
    }

    private static Bytes sortKeyIn(Bytes at) {
        return Bytes.owning(Arrays.copyOfRange(at.unsafeArray(), KeyHash.LENGTH, at.length()));
    }

    private static Bytes filled(int length) {
        byte[] highest = new byte[length];
        Arrays.fill(highest, (byte) 0xff);
        return Bytes.owning(highest);
    }
}
