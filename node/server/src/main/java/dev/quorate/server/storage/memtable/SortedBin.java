package dev.quorate.server.storage.memtable;

import java.util.Arrays;
import java.util.NoSuchElementException;
import java.util.PrimitiveIterator;
import org.jspecify.annotations.Nullable;

/**
 * The addresses in one bin of a {@link SortedIndex}. All keys of a group share a bin, so it may hold the whole memory table, and neither a read nor an
 * addition may take time in proportion to its size.
 *
 * <p>Its array has three parts: the settled addresses and the recent ones, each in key order, and then the unsorted additions. A read sorts the additions
 * into the recent part, and walks both sorted parts side by side. The recent part is merged into the settled one whenever it reaches its limit.
 */
final class SortedBin {
    /** The most that one step sorts. It is above what a bin gets of evenly spread keys, so the writes of those sort nothing. */
    static final int MOST_RECENT = 1024;

    private final SortedIndex.Keys keys;
    private long[] addresses = new long[4];
    private int settledEnd;
    private int recentEnd;
    private int count;
    // Several threads read a frozen bin, so they sort its recent part and additions in a copy.
    private volatile long @Nullable [] frozenRecent;

    SortedBin(SortedIndex.Keys keys) {
        this.keys = keys;
    }

    boolean isEmpty() {
        return count == 0;
    }

    /** Keeps the array, unless it is far larger than this load needed: large groups fall into other bins as time goes by. */
    void clear() {
        if (addresses.length > Math.max(MOST_RECENT, 4 * count)) {
            addresses = new long[4];
        }
        settledEnd = 0;
        recentEnd = 0;
        count = 0;
        frozenRecent = null;
    }

    /** The key at this address must differ from all others. */
    void add(long address) {
        if (count == addresses.length) {
            addresses = Arrays.copyOf(addresses, 2 * count);
        }
        addresses[count++] = address;
        if (count - settledEnd == MOST_RECENT) {
            sortAdditions();
            mergeIn(addresses, 0, settledEnd, count);
            settledEnd = count;
        }
    }

    /**
     * The addresses on one side of a border: ascending from it, or descending below it.
     *
     * @param border null for all addresses
     * @param frozen any number of threads may iterate; without, it is good until the next {@link #add}
     */
    PrimitiveIterator.OfLong walk(byte @Nullable [] border, boolean descending, boolean frozen) {
        Part recent;
        if (frozen && recentEnd < count) {
            long[] copy = frozenRecent();
            recent = new Part(copy, 0, copy.length, border, descending);
        } else {
            if (recentEnd < count) {
                sortAdditions();
            }
            recent = new Part(addresses, settledEnd, count, border, descending);
        }
        return settledEnd == 0 ? recent : new Both(new Part(addresses, 0, settledEnd, border, descending), recent);
    }

    private void sortAdditions() {
        sortIn(addresses, settledEnd, recentEnd, count);
        recentEnd = count;
    }

    private long[] frozenRecent() {
        long[] copy = frozenRecent;
        if (copy == null) {
            copy = Arrays.copyOfRange(addresses, settledEnd, count);
            sortIn(copy, 0, recentEnd - settledEnd, copy.length);
            frozenRecent = copy;
        }
        return copy;
    }

    /** Sorts the addresses from {@code from} to {@code end}, of which those before {@code middle} are in order. */
    private void sortIn(long[] array, int from, int middle, int end) {
        if (end - middle > 1) {
            mergeSort(array, middle, end, new long[(end - middle) / 2]);
        }
        mergeIn(array, from, middle, end);
    }

    /** The JDK sorts primitives only by their value, and boxing would make an object of each address. */
    private void mergeSort(long[] array, int from, int end, long[] spare) {
        int leftLength = (end - from) / 2;
        if (leftLength == 0) {
            return;
        }
        int right = from + leftLength;
        mergeSort(array, from, right, spare);
        mergeSort(array, right, end, spare);
        if (keys.compare(array[right - 1], array[right]) < 0) {
            return;
        }
        System.arraycopy(array, from, spare, 0, leftLength);
        for (int left = 0, to = from; left < leftLength; to++) {
            array[to] = right < end && keys.compare(array[right], spare[left]) < 0 ? array[right++] : spare[left++];
        }
    }

    /** Merges the few sorted addresses from {@code middle} on into the many before. It finds their places by binary search, and moves each other once. */
    private void mergeIn(long[] array, int from, int middle, int end) {
        if (from == middle || middle == end || keys.compare(array[middle - 1], array[middle]) < 0) {
            return;
        }
        long[] added = Arrays.copyOfRange(array, middle, end);
        int unmovedEnd = middle;
        for (int i = added.length - 1; i >= 0; i--) {
            int low = from;
            for (int high = unmovedEnd; low < high; ) {
                int probe = (low + high) >>> 1;
                if (keys.compare(array[probe], added[i]) < 0) {
                    low = probe + 1;
                } else {
                    high = probe;
                }
            }
            System.arraycopy(array, low, array, low + i + 1, unmovedEnd - low);
            array[low + i] = added[i];
            unmovedEnd = low;
        }
    }

    /** A walk through one sorted part. */
    private final class Part implements PrimitiveIterator.OfLong {
        private final long[] array;
        private final int step;
        private final int stop;
        private int next;

        Part(long[] array, int from, int end, byte @Nullable [] border, boolean descending) {
            this.array = array;
            this.step = descending ? -1 : 1;
            this.stop = descending ? from - 1 : end;
            int above = border != null ? firstNotBelow(border, from, end) : descending ? end : from;
            this.next = descending ? above - 1 : above;
        }

        private int firstNotBelow(byte[] border, int from, int end) {
            int low = from;
            for (int high = end; low < high; ) {
                int probe = (low + high) >>> 1;
                if (keys.compare(array[probe], border) < 0) {
                    low = probe + 1;
                } else {
                    high = probe;
                }
            }
            return low;
        }

        boolean comesBefore(Part other) {
            return hasNext() && (!other.hasNext() || step * keys.compare(array[next], other.array[other.next]) < 0);
        }

        @Override
        public boolean hasNext() {
            return next != stop;
        }

        @Override
        public long nextLong() {
            if (next == stop) {
                throw new NoSuchElementException();
            }
            long address = array[next];
            next += step;
            return address;
        }
    }

    private record Both(Part settled, Part recent) implements PrimitiveIterator.OfLong {
        @Override
        public boolean hasNext() {
            return settled.hasNext() || recent.hasNext();
        }

        @Override
        public long nextLong() {
            return settled.comesBefore(recent) ? settled.nextLong() : recent.nextLong();
        }
    }
}
