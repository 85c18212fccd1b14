package dev.quorate.core.storage;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.GroupedKey;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.storage.Storage.KeyRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.zip.CRC32C;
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
    private final CRC32C crc = new CRC32C();
    private final Metrics.Counter damaged;

    OrderTable(Storage storage, OrderKeys orderKeys, Metrics metrics) {
        this.storage = storage;
        this.orderKeys = orderKeys;
        this.damaged = metrics.counter(
                "order_entries_damaged_total", "Entries of the table order found with a wrong checksum");
    }

    /** Adds the entry of a key to the batch, if its bucket has a separator. */
    public void add(WriteBatch batch, Key key) {
        OrderKey entry = orderKeys.of(key);
        if (entry != null) {
            Bytes at = entry.toBytes();
            batch.andPut(Table.ORDER, at, checksum(at));
        }
    }

    void delete(WriteBatch batch, Key key) {
        OrderKey entry = orderKeys.of(key);
        if (entry != null) {
            batch.andDelete(Table.ORDER, entry.toBytes());
        }
    }

    /**
     * Lists the sort keys of a group. The stage fails if the table cannot be read, or if an entry is damaged, since a key could then be missing.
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
        if (range.isEmpty()) {
            return CompletableFuture.completedFuture(new Listing(List.of(), null));
        }
        Storage.ScanBudget budget = new Storage.ScanBudget(maxEntries, PAGE_BYTES);
        return (reverse ? storage.scanOrderDescending(range, budget) : storage.scan(Table.ORDER, range, budget))
                .thenCompose(page -> listing(group, page));
    }

    private CompletionStage<Listing> listing(KeyHash group, Storage.Page page) {
        List<Bytes> sortKeys = new ArrayList<>(page.entries().size());
        for (Storage.Entry entry : page.entries()) {
            if (!entry.value().equals(checksum(entry.key()))) {
                damaged.increment();
                return CompletableFuture.failedFuture(
                        new IllegalStateException("an entry of the group " + group + " is damaged"));
            }
            sortKeys.add(sortKeyIn(entry.key()));
        }
        Bytes last = page.resumeAfter();
        return CompletableFuture.completedFuture(new Listing(sortKeys, last == null ? null : sortKeyIn(last)));
    }

    private static Bytes sortKeyIn(Bytes at) {
        return Bytes.owning(Arrays.copyOfRange(at.unsafeArray(), KeyHash.LENGTH, at.length()));
    }

    private Bytes checksum(Bytes at) {
        crc.reset();
        crc.update(at.unsafeArray(), 0, at.length());
        return Bytes.owning(
                ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array());
    }

    private static Bytes filled(int length) {
        byte[] highest = new byte[length];
        Arrays.fill(highest, (byte) 0xff);
        return Bytes.owning(highest);
    }
}
