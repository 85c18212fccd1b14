package dev.quorate.server.storage.engine;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.storage.LeafDelta;
import dev.quorate.core.storage.Storage.Entry;
import dev.quorate.core.storage.Storage.Page;
import dev.quorate.core.storage.Storage.ScanBudget;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch.TableMutation;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.server.storage.lmdb.LmdbReader;
import dev.quorate.server.storage.lmdb.TableScan;
import dev.quorate.server.storage.memtable.MemoryTable;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Builds one page of a scan by merging the entries on disk with the memory tables, whose newer values and deletions take precedence. */
final class ScanMerge {
    /** Skipping is cheap, and has a budget of its own: a slot of a small bucket should take one page, however full the memory tables are. */
    private static final int MOST_SKIPPED_BYTES = 512 << 10;

    /** An iterator whose next element can be looked at. */
    private static final class Peeking<T> {
        private final Iterator<T> source;
        private @Nullable T head;

        Peeking(Iterator<T> source) {
            this.source = source;
            advance();
        }

        @Nullable
        T head() {
            return head;
        }

        void advance() {
            head = source.hasNext() ? source.next() : null;
        }
    }

    /** The keys that one memory table adds to the scan, and what it holds under any key. */
    private interface MemorySource {
        @Nullable
        Bytes nextKey();

        /** Null if the table knows nothing of the key, which is not behind {@link #nextKey}. Moves beyond it. */
        @Nullable
        TableMutation take(Bytes key);
    }

    private record WholeTable(Peeking<TableMutation> changes) implements MemorySource {
        @Override
        public @Nullable Bytes nextKey() {
            @Nullable TableMutation change = changes.head();
            return change == null ? null : change.key();
        }

        @Override
        public @Nullable TableMutation take(Bytes key) {
            @Nullable TableMutation change = changes.head();
            if (change == null || !change.key().equals(key)) {
                return null;
            }
            changes.advance();
            return change;
        }
    }

    private record ListedTable(MemoryTable table, Peeking<Bytes> hashes) implements MemorySource {
        @Override
        public @Nullable Bytes nextKey() {
            return hashes.head();
        }

        @Override
        public @Nullable TableMutation take(Bytes key) {
            if (key.equals(hashes.head())) {
                hashes.advance();
            }
            // Also for a key that is not listed here: a deletion marker names no bucket.
            return table.get(Table.DATA, key);
        }
    }

    private final Table table;
    private final boolean descending;
    private final List<MemorySource> newestFirst;
    private final Peeking<Entry> onDisk;

    private ScanMerge(TableScan scan, List<MemorySource> newestFirst, Peeking<Entry> onDisk) {
        this.table = scan.table();
        this.descending = scan.descending();
        this.newestFirst = newestFirst;
        this.onDisk = onDisk;
    }

    /**
     * The range is not empty. If the scan names buckets, the records of other buckets in the memory tables are skipped.
     *
     * @param unlisted counts the memory tables that a scan of buckets reads whole
     */
    static Page page(List<MemoryTable> newestFirst, TableScan scan, LmdbReader.Found found, Metrics.Counter unlisted) {
        List<MemorySource> inMemory = new ArrayList<>(newestFirst.size());
        for (MemoryTable each : newestFirst) {
            // What LMDB has from a table already must not be added to it again.
            if (!scan.table().combining() || each.lastLsn() > found.checkpoint()) {
                inMemory.add(sourceOf(each, scan, unlisted));
            }
        }
        return new ScanMerge(scan, inMemory, new Peeking<>(found.entries().iterator()))
                .page(scan.bucketIds(), scan.budget(), found.coveredTo());
    }

    private static MemorySource sourceOf(MemoryTable memory, TableScan scan, Metrics.Counter unlisted) {
        @Nullable Set<Integer> bucketIds = scan.bucketIds();
        if (bucketIds != null) {
            @Nullable Iterator<Bytes> listed = memory.listed(bucketIds, scan.range());
            if (listed != null) {
                return new ListedTable(memory, new Peeking<>(listed));
            }
            unlisted.increment();
        }
        return new WholeTable(new Peeking<>(
                scan.descending()
                        ? memory.descending(scan.table(), scan.range())
                        : memory.range(scan.table(), scan.range())));
    }

    private Page page(@Nullable Set<Integer> bucketIds, ScanBudget budget, @Nullable Bytes coveredTo) {
        List<Entry> entries = new ArrayList<>();
        int looked = 0;
        long bytes = 0;
        long skippedBytes = 0;
        @Nullable Bytes last = null;
        while (true) {
            @Nullable Bytes key = nextKey();
            if (key == null || coveredTo != null && isBefore(coveredTo, key)) {
                // Beyond that key LMDB may have entries that were not read.
                return new Page(entries, coveredTo);
            }
            if (looked >= budget.maxEntries() || bytes >= budget.maxBytes() || skippedBytes >= MOST_SKIPPED_BYTES) {
                return new Page(entries, last);
            }
            @Nullable Entry read = onDisk.head();
            boolean onlyInMemory = read == null || !read.key().equals(key);
            @Nullable Bytes value = take(key);
            last = key;
            if (bucketIds != null && onlyInMemory && (value == null || !RecordCodec.mayBeIn(bucketIds, value))) {
                skippedBytes += key.length() + (value == null ? 0 : value.length());
                continue;
            }
            if (value != null) {
                entries.add(new Entry(key, value));
                bytes += value.length();
            }
            bytes += key.length();
            looked++;
        }
    }

    private boolean isBefore(Bytes key, Bytes other) {
        return descending ? key.compareTo(other) > 0 : key.compareTo(other) < 0;
    }

    private @Nullable Bytes nextKey() {
        @Nullable Entry entry = onDisk.head();
        @Nullable Bytes first = entry == null ? null : entry.key();
        for (MemorySource each : newestFirst) {
            @Nullable Bytes key = each.nextKey();
            if (key != null && (first == null || isBefore(key, first))) {
                first = key;
            }
        }
        return first;
    }

    /** The newest value of the key, or its sum in a combining table; null if deleted. Moves every source beyond it. */
    private @Nullable Bytes take(Bytes key) {
        @Nullable Entry entry = onDisk.head();
        @Nullable Bytes value = null;
        if (entry != null && entry.key().equals(key)) {
            value = entry.value();
            onDisk.advance();
        }
        for (int age = newestFirst.size() - 1; age >= 0; age--) {
            @Nullable TableMutation change = newestFirst.get(age).take(key);
            if (change != null) {
                Bytes newer = change.value();
                if (!table.combining()) {
                    value = newer;
                } else if (newer != null) {
                    value = LeafDelta.combine(value, newer);
                }
            }
        }
        return value;
    }
}
