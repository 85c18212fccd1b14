package dev.quorate.server.storage.memtable;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.Storage.KeyRange;
import java.util.Arrays;
import java.util.Iterator;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.PrimitiveIterator;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The entries of {@link NewestChanges} in the order of their keys, which are sorted only when a caller needs it. An entry is in the {@link SortedBin} of
 * the first bits of its key, and a bin is sorted when it is read, so that a page of a scan sorts little. Where all keys begin alike, those bits come
 * after the beginning, and each beginning has bins of its own.
 */
final class SortedIndex {
    private static final int BITS = 10;
    private static final int COUNT = 1 << BITS;
    private static final int MOST_PREFIX_BYTES = Integer.BYTES;
    private static final long NONE = -1;

    /** Compares the keys of entries, which are given by their addresses, as unsigned bytes. */
    interface Keys {
        int compare(long left, long right);

        int compare(long address, byte[] key);
    }

    private final int prefixBytes;
    private final Keys keys;
    private final TreeMap<Integer, PrefixBins> byPrefix = new TreeMap<>(Integer::compareUnsigned);
    private @Nullable PrefixBins lastUsed;

    /** The bins of the keys that begin alike. */
    private static final class PrefixBins {
        private final int prefix;
        private final @Nullable SortedBin[] bins = new SortedBin[COUNT];

        PrefixBins(int prefix) {
            this.prefix = prefix;
        }

        boolean isEmpty() {
            return Arrays.stream(bins).allMatch(bin -> bin == null || bin.isEmpty());
        }
    }

    /** @param prefixBytes how many bytes at the beginning of a key many others share, 0 to 4 */
    SortedIndex(int prefixBytes, Keys keys) {
        if (prefixBytes < 0 || prefixBytes > MOST_PREFIX_BYTES) {
            throw new IllegalArgumentException("a prefix of " + prefixBytes + " bytes; 0 to " + MOST_PREFIX_BYTES);
        }
        this.prefixBytes = prefixBytes;
        this.keys = keys;
    }

    /** @param keepArrays for a load like the one before; what was empty in it goes in any case */
    void clear(boolean keepArrays) {
        lastUsed = null;
        byPrefix.values().removeIf(each -> !keepArrays || each.isEmpty());
        for (PrefixBins each : byPrefix.values()) {
            for (SortedBin bin : each.bins) {
                if (bin != null) {
                    bin.clear();
                }
            }
        }
    }

    /** The entry at this address must have its key already. */
    void add(byte[] key, long address) {
        PrefixBins alike = binsOf(prefixOf(key));
        int number = binOf(key);
        SortedBin bin = alike.bins[number];
        if (bin == null) {
            bin = new SortedBin(keys);
            alike.bins[number] = bin;
        }
        bin.add(address);
    }

    private PrefixBins binsOf(int prefix) {
        PrefixBins alike = lastUsed;
        if (alike == null || alike.prefix != prefix) {
            alike = byPrefix.computeIfAbsent(prefix, PrefixBins::new);
            lastUsed = alike;
        }
        return alike;
    }

    /**
     * The addresses of the keys in the range. It sorts no bin outside the range.
     *
     * @param frozen any number of threads may iterate; without, it is good until the next {@link #add}
     */
    PrimitiveIterator.OfLong walk(KeyRange range, boolean descending, boolean frozen) {
        return new Walk(range, descending, frozen);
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

    private final class Walk implements PrimitiveIterator.OfLong {
        private final byte[] from;
        private final byte @Nullable [] end;
        private final boolean descending;
        private final boolean frozen;
        private final Iterator<PrefixBins> prefixes;
        private @Nullable PrefixBins alike;
        private int nextBin;
        private int binsLeft;
        private PrimitiveIterator.@Nullable OfLong inBin;
        private long next;

        Walk(KeyRange range, boolean descending, boolean frozen) {
            Bytes endExclusive = range.endExclusive();
            this.from = range.from().unsafeArray();
            this.end = endExclusive == null ? null : endExclusive.unsafeArray();
            this.descending = descending;
            this.frozen = frozen;
            int first = prefixOf(from);
            NavigableMap<Integer, PrefixBins> within = range.isEmpty()
                    ? byPrefix.subMap(first, false, first, false)
                    : byPrefix.subMap(first, true, end == null ? -1 : prefixOf(end), true);
            this.prefixes =
                    (descending ? within.descendingMap() : within).values().iterator();
            this.next = find();
        }

        private long find() {
            PrimitiveIterator.OfLong addresses = inBin;
            while (addresses == null || !addresses.hasNext()) {
                SortedBin bin = nextBin();
                if (bin == null) {
                    return NONE;
                }
                // The border lies in the first bin that holds anything, or before it.
                byte[] border = addresses != null ? null : descending ? end : from;
                addresses = bin.walk(border, descending, frozen);
                inBin = addresses;
            }
            long address = addresses.nextLong();
            boolean inRange =
                    descending ? keys.compare(address, from) >= 0 : end == null || keys.compare(address, end) < 0;
            return inRange ? address : NONE;
        }

        private @Nullable SortedBin nextBin() {
            while (true) {
                while (alike != null && binsLeft > 0) {
                    SortedBin bin = alike.bins[nextBin];
                    nextBin += descending ? -1 : 1;
                    binsLeft--;
                    if (bin != null && !bin.isEmpty()) {
                        return bin;
                    }
                }
                if (!prefixes.hasNext()) {
                    return null;
                }
                alike = prefixes.next();
                int lowest = alike.prefix == prefixOf(from) ? binOf(from) : 0;
                int highest = end != null && alike.prefix == prefixOf(end) ? binOf(end) : COUNT - 1;
                nextBin = descending ? highest : lowest;
                binsLeft = highest - lowest + 1;
            }
        }

        @Override
        public boolean hasNext() {
            return next != NONE;
        }

        @Override
        public long nextLong() {
            if (next == NONE) {
                throw new NoSuchElementException();
            }
            long address = next;
            next = find();
            return address;
        }
    }
}
