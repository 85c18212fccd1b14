package dev.quorate.server.storage.lmdb;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.Storage.Entry;
import dev.quorate.core.storage.Storage.KeyRange;
import dev.quorate.core.storage.Storage.ScanBudget;
import dev.quorate.core.storage.Table;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;

/**
 * Reads one page of {@link Table#ORDER} from LMDB, in either direction, and proves that it lacks no entry. LMDB's pages have no checksums, and one wrong
 * bit in a key could mislead the search or pass for the end of the range, so that a query would silently skip keys.
 *
 * <p>A cursor steps from entry to entry without comparing keys. So the page is complete if its entries and their neighbours on both sides are sound and in
 * order. Otherwise it throws a {@link DamagedOrderException}.
 */
final class OrderScan {
    private final Cursor<ByteBuffer> cursor;
    private final KeyRange range;
    private final ScanBudget budget;
    private final boolean descending;

    OrderScan(Cursor<ByteBuffer> cursor, TableScan scan) {
        this.cursor = cursor;
        this.range = scan.range();
        this.budget = scan.budget();
        this.descending = scan.descending();
    }

    /** @param seek moves the cursor to the lowest key that is not below the given one, and returns whether there is one */
    LmdbReader.Found page(Predicate<Bytes> seek) {
        Entry outside = entryIf(descending ? seekAbove(seek) : seekBelow(seek));
        require(outside == null || isBeforeRange(outside.key()));
        Entry next = entryIf(outside != null ? step() : descending ? cursor.last() : cursor.first());
        require(next == null || !isBeforeRange(next.key()));
        List<Entry> entries = new ArrayList<>();
        long bytes = 0;
        while (next != null && !isBehindRange(next.key())) {
            if (entries.size() >= budget.maxEntries() || bytes >= budget.maxBytes()) {
                return new LmdbReader.Found(
                        entries, entries.get(entries.size() - 1).key(), 0);
            }
            Bytes key = next.key();
            entries.add(next);
            bytes += key.length() + next.value().length();
            next = entryIf(step());
            require(next == null || (descending ? next.key().compareTo(key) : key.compareTo(next.key())) < 0);
        }
        return new LmdbReader.Found(entries, null, 0);
    }

    private boolean seekAbove(Predicate<Bytes> seek) {
        Bytes end = range.endExclusive();
        return end != null && seek.test(end);
    }

    private boolean seekBelow(Predicate<Bytes> seek) {
        return seek.test(range.from()) ? cursor.prev() : cursor.last();
    }

    /** In the direction of the scan. */
    private boolean isBeforeRange(Bytes key) {
        return descending ? isAboveRange(key) : key.compareTo(range.from()) < 0;
    }

    private boolean isBehindRange(Bytes key) {
        return descending ? key.compareTo(range.from()) < 0 : isAboveRange(key);
    }

    private boolean isAboveRange(Bytes key) {
        Bytes end = range.endExclusive();
        return end != null && key.compareTo(end) >= 0;
    }

    private boolean step() {
        return descending ? cursor.prev() : cursor.next();
    }

    private @Nullable Entry entryIf(boolean found) {
        return found
                ? DamagedOrderException.requireSound(new Entry(Bytes.copyOf(cursor.key()), Bytes.copyOf(cursor.val())))
                : null;
    }

    private static void require(boolean holds) {
        if (!holds) {
            throw new DamagedOrderException("is out of place");
        }
    }
}
