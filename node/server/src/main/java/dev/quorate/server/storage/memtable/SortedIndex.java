package dev.quorate.server.storage.memtable;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.PrimitiveIterator;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The entries of {@link NewestChanges} in the order of their keys, which are sorted only when a caller needs it. An entry is in the bin of the
 * first bits of its key, and a bin is sorted when it is read, so that a page of a scan sorts little. That holds as long as keys are spread
 * over the bins, so where all keys begin alike, those bits come after the beginning, and each beginning has bins of its own.
 */
final class SortedIndex {
    private static final int BITS = 10;
    private static final int COUNT = 1 << BITS;
    private static final int MOST_PREFIX_BYTES = Integer.BYTES;

    private final int prefixBytes;
    private final Comparator<Long> byKey;
    private final TreeMap<Integer, PrefixGroup> groups = new TreeMap<>(Integer::compareUnsigned);
    private @Nullable PrefixGroup lastUsed;

    /** The bins of the keys that begin alike. */
    private static final class PrefixGroup {
        private final int prefix;
        private final long[][] entries = new long[COUNT][];
        private final int[] counts = new int[COUNT];
        private final boolean[] unsorted = new boolean[COUNT];

        PrefixGroup(int prefix) {
            this.prefix = prefix;
        }
    }

    /**
     * @param prefixBytes how many bytes at the beginning of a key many others share, 0 to 4
     * @param byKey orders two entries, given by their addresses
     */
    SortedIndex(int prefixBytes, Comparator<Long> byKey) {
        if (prefixBytes < 0 || prefixBytes > MOST_PREFIX_BYTES) {
            throw new IllegalArgumentException("a prefix of " + prefixBytes + " bytes; 0 to " + MOST_PREFIX_BYTES);
        }
        this.prefixBytes = prefixBytes;
        this.byKey = byKey;
    }

    /** @param keepArrays for a load like the one before; what was empty in it goes in any case */
    void clear(boolean keepArrays) {
        lastUsed = null;
        groups.values()
                .removeIf(group -> !keepArrays || Arrays.stream(group.counts).allMatch(count -> count == 0));
        for (PrefixGroup group : groups.values()) {
            Arrays.fill(group.counts, 0);
            Arrays.fill(group.unsorted, false);
        }
    }

    void add(byte[] key, long address) {
        PrefixGroup group = groupOf(prefixOf(key));
        int bin = binOf(key);
        long[] entries = group.entries[bin];
        int count = group.counts[bin];
        if (entries == null) {
            entries = new long[4];
        } else if (count == entries.length) {
            entries = Arrays.copyOf(entries, 2 * count);
        }
        entries[count] = address;
        group.entries[bin] = entries;
        group.counts[bin] = count + 1;
        group.unsorted[bin] = true;
    }

    private PrefixGroup groupOf(int prefix) {
        PrefixGroup group = lastUsed;
        if (group == null || group.prefix != prefix) {
            group = groups.computeIfAbsent(prefix, PrefixGroup::new);
            lastUsed = group;
        }
        return group;
    }

    /**
     * The addresses in key order, from the first bin that can hold the key or a greater one: what comes first may be smaller.
     *
     * @param frozen any number of threads may iterate; without, it is good until the next {@link #add}
     */
    PrimitiveIterator.OfLong from(byte[] key, boolean frozen) {
        return new Walk(key, frozen);
    }

    /** Bytes that a short key lacks count as zero: it sorts before all keys that it is the beginning of. */
    private int prefixOf(byte[] key) {
        int prefix = 0;
        for (int i = 0; i < prefixBytes; i++) {
            prefix = prefix << Byte.SIZE | byteOf(key, i);
        }
        return prefix;
    }

    /** Of keys with the same prefix, those of a lower bin sort before those of a higher one. */
    private int binOf(byte[] key) {
        return (byteOf(key, prefixBytes) << Byte.SIZE | byteOf(key, prefixBytes + 1)) >>> 2 * Byte.SIZE - BITS;
    }

    private static int byteOf(byte[] key, int at) {
        return at < key.length ? key[at] & 0xff : 0;
    }

    /** The entries of a bin in key order. Frozen ones are read by two threads, so they are sorted in a copy. */
    private long[] sorted(PrefixGroup group, int bin, boolean frozen) {
        long[] entries = group.entries[bin];
        int count = group.counts[bin];
        if (entries == null || !group.unsorted[bin]) {
            return entries == null ? new long[0] : Arrays.copyOf(entries, count);
        }
        Long[] order = new Long[count];
        Arrays.setAll(order, i -> entries[i]);
        Arrays.sort(order, byKey);
        long[] result = new long[count];
        Arrays.setAll(result, i -> order[i]);
        if (!frozen) {
            System.arraycopy(result, 0, entries, 0, count);
            group.unsorted[bin] = false;
        }
        return result;
    }

    private final class Walk implements PrimitiveIterator.OfLong {
        private final boolean frozen;
        private @Nullable PrefixGroup group;
        private int bin;
        private long[] entries = new long[0];
        private int next;

        Walk(byte[] key, boolean frozen) {
            this.frozen = frozen;
            int prefix = prefixOf(key);
            Map.@Nullable Entry<Integer, PrefixGroup> first = groups.ceilingEntry(prefix);
            enter(first, first != null && first.getKey() == prefix ? binOf(key) : 0);
        }

        private void enter(Map.@Nullable Entry<Integer, PrefixGroup> found, int firstBin) {
            group = found == null ? null : found.getValue();
            bin = firstBin;
            next = 0;
            entries = group == null ? new long[0] : sorted(group, bin, frozen);
        }

        @Override
        public boolean hasNext() {
            while (group != null && next == entries.length) {
                if (bin == COUNT - 1) {
                    enter(groups.higherEntry(group.prefix), 0);
                } else {
                    entries = sorted(group, ++bin, frozen);
                    next = 0;
                }
            }
            return next < entries.length;
        }

        @Override
        public long nextLong() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            return entries[next++];
        }
    }
}
