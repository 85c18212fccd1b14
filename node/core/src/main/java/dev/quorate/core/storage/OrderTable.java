package dev.quorate.core.storage;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.Watched;
import dev.quorate.core.storage.Storage.KeyRange;
import dev.quorate.core.version.IndexEntry;
import dev.quorate.core.version.StoredRecord;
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
 * <p>Every record of a bucket with a separator that {@link #isListed} has an entry, and both change in one batch (groups.md Q2). After damage an entry
 * may lack its record, so a reader must expect that.
 */
public final class OrderTable {
    /** Says where a key belongs in the table. */
    public interface OrderKeys {
        /** Null for a key that has no entry, since its bucket has no separator. */
        @Nullable
        OrderKey of(Key key);
    }

    /** The key of an entry: the hash of a group, and a sort key. */
    public record OrderKey(KeyHash group, Bytes sortKey) {
        public Bytes toBytes() {
            return OrderLayout.keyOf(group, sortKey);
        }
    }

    /**
     * A part of a group's sort keys, in the direction that was asked for.
     *
     * @param resumeAfter the last sort key that the listing covers, which may be an erased one; null at the end of the range. Few or no keys do not mean
     *     the end
     */
    public record Listing(List<Bytes> sortKeys, @Nullable Bytes resumeAfter) {}

    private final Storage storage;
    private final EventLoop loop;
    private final OrderKeys orderKeys;
    private final SpanCache spans;
    private final UnlistedLeaves unlisted;
    // Damaged entries that a repair will drop, unless it finds that a record needs their place.
    private final SortedSet<Bytes> condemned = new TreeSet<>();
    private final Metrics.Counter damaged;
    private final Metrics.Counter furtherPages;

    OrderTable(Storage storage, EventLoop loop, OrderKeys orderKeys, Metrics metrics) {
        this.loop = loop;
        this.storage = storage;
        this.spans = new SpanCache(metrics);
        this.unlisted = new UnlistedLeaves(storage, spans);
        this.orderKeys = orderKeys;
        this.damaged = metrics.counter(
                "order_listings_damaged_total", "Listings of the table order that met a wrong checksum");
        this.furtherPages = metrics.counter(
                "order_long_key_pages_total",
                "Further pages of the table order that listings read to sort keys with equal first 480 bytes");
    }

    /**
     * Whether the record has an entry, if its bucket has a separator. A tombstone has one, since it must hide the value on an owner that missed the delete.
     * A deleted entry of an index has none: queries check what they find, and would otherwise pass all that has left a partition (indexes.md IX12).
     */
    public static boolean isListed(StoredRecord record) {
        return !(record.object().isDeleted() && IndexEntry.isEntry(record.object()));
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

    /** Adds what the change of a record needs to its batch. {@code held} is null if there was none, or it is unknown; {@code record} if it is erased. */
    void index(WriteBatch batch, @Nullable StoredRecord held, @Nullable StoredRecord record) {
        if (record != null && isListed(record)) {
            if (held == null || !isListed(held)) {
                add(batch, record);
            }
        } else if (held != null && isListed(held)) {
            delete(batch, held.key());
        } else if (held == null && record != null) {
            // Damage may have left the entry of an earlier record.
            delete(batch, record.key());
        }
    }

    /** Adds the entry of a record to the batch, if it should have one. */
    public void add(WriteBatch batch, StoredRecord record) {
        OrderKey entry = entryOf(record);
        if (entry != null) {
            Bytes at = entry.toBytes();
            condemned.remove(at);
            batch.andPut(Table.ORDER, at, OrderLayout.valueOf(at, entry.sortKey()));
        }
    }

    private @Nullable OrderKey entryOf(StoredRecord record) {
        OrderKey entry = orderKeys.of(record.key());
        return entry != null && isListed(record) ? entry : null;
    }

    private void delete(WriteBatch batch, Key key) {
        OrderKey entry = orderKeys.of(key);
        if (entry != null) {
            batch.andDelete(Table.ORDER, entry.toBytes());
        }
    }

    /**
     * Lists the sort keys of a group. The stage fails if the table cannot be read, or if a key could be missing because of damage.
     *
     * @param sortKeys with bounds of any length. Continue with {@link KeyRange#after} or {@link KeyRange#before}
     * @param reverse begins with the highest key
     */
    public CompletionStage<Listing> list(KeyHash group, KeyRange sortKeys, boolean reverse, int maxEntries) {
        CompletableFuture<Listing> done = new CompletableFuture<>();
        if (unlisted.contains(MerkleTree.leafOf(group))) {
            done.completeExceptionally(beingRestored(group));
        } else if (sortKeys.isEmpty()) {
            done.complete(new Listing(List.of(), null));
        } else {
            readPage(group, new OrderListing(group, sortKeys, reverse, maxEntries), done);
        }
        return done;
    }

    private void readPage(KeyHash group, OrderListing listing, CompletableFuture<Listing> done) {
        Watched.whenComplete(listing.scanIn(storage), loop, (page, failure) -> {
            if (page == null || !isComplete(group, page)) {
                done.completeExceptionally(failure == null ? beingRestored(group) : failure);
                return;
            }
            Listing whole = listing.take(page);
            if (whole == null) {
                furtherPages.increment();
                // As a task, so that other clients get their turn.
                loop.execute(() -> readPage(group, listing, done));
            } else {
                done.complete(whole);
            }
        });
    }

    private boolean isComplete(KeyHash group, Storage.Page page) {
        int leaf = MerkleTree.leafOf(group);
        if (!page.entries().stream().allMatch(OrderChecksum::isSound)) {
            // The damage may have changed the entry's key, so any page of the group may lack it.
            damaged.increment();
            unlisted.add(leaf);
        }
        return !unlisted.contains(leaf);
    }

    private static IllegalStateException beingRestored(KeyHash group) {
        return new IllegalStateException("the entries of the partition " + group + " are being restored");
    }

    /** Whether a record has a sound entry, or needs none. */
    public CompletionStage<Boolean> lists(StoredRecord record) {
        OrderKey entry = entryOf(record);
        if (entry == null) {
            return CompletableFuture.completedFuture(true);
        }
        Bytes at = entry.toBytes();
        return storage.get(Table.ORDER, at).thenApply(value -> {
            boolean sound = OrderLayout.valueOf(at, entry.sortKey()).equals(value);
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
}
