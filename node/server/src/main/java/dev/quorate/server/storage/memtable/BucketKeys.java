package dev.quorate.server.storage.memtable;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.storage.Storage.KeyRange;
import dev.quorate.core.version.RecordCodec;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The hashes under which one memory table has received records of each small bucket, so that a scan need not read the records of the others. A hash stays
 * listed when its record is deleted. One thread writes; after the last write, any thread may read.
 */
final class BucketKeys {
    /** A bucket with more loses its list. That bounds the bytes that an insertion moves. */
    static final int MAX_LISTED_KEYS = 4096;

    /** What a bucket costs beyond its hashes: its list, and its entry in the map. */
    private static final int OVERHEAD_BYTES = 96;

    private static final int LENGTH = KeyHash.LENGTH;

    /** Ascending, side by side in one array. They are sorted on insertion, since several threads read a frozen table. */
    private static final class HashList {
        private byte[] hashes = new byte[LENGTH];
        private int size;
        private boolean overflowed;

        void add(byte[] hash) {
            int at = ceiling(hash);
            if (at < size && compare(at, hash) == 0) {
                return;
            }
            if (size == MAX_LISTED_KEYS) {
                overflowed = true;
                hashes = new byte[0];
                size = 0;
                return;
            }
            if (size * LENGTH == hashes.length) {
                hashes = Arrays.copyOf(hashes, 2 * hashes.length);
            }
            System.arraycopy(hashes, at * LENGTH, hashes, (at + 1) * LENGTH, (size - at) * LENGTH);
            System.arraycopy(hash, 0, hashes, at * LENGTH, LENGTH);
            size++;
        }

        /** The lowest hash that is not below the key, which may have any length. */
        @Nullable
        Bytes firstFrom(Bytes key) {
            int at = ceiling(key.unsafeArray());
            return at == size ? null : Bytes.owning(Arrays.copyOfRange(hashes, at * LENGTH, (at + 1) * LENGTH));
        }

        private int ceiling(byte[] key) {
            int low = 0;
            int high = size;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (compare(middle, key) < 0) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }

        private int compare(int at, byte[] key) {
            return Arrays.compareUnsigned(hashes, at * LENGTH, (at + 1) * LENGTH, key, 0, key.length);
        }
    }

    private final Map<Integer, HashList> byBucket = new HashMap<>();
    private boolean hasDamagedRecord;
    private long bytes;

    void add(Bytes hash, Bytes record) {
        int bucketId = RecordCodec.bucketOf(ByteBuffer.wrap(record.unsafeArray()));
        if (bucketId == RecordCodec.UNKNOWN_BUCKET) {
            // It may belong to any bucket, so no scan may skip it (rules.md A7).
            hasDamagedRecord = true;
            return;
        }
        HashList list = byBucket.get(bucketId);
        if (list == null) {
            list = new HashList();
            byBucket.put(bucketId, list);
            bytes += OVERHEAD_BYTES + list.hashes.length;
        }
        if (!list.overflowed) {
            bytes -= list.hashes.length;
            list.add(hash.unsafeArray());
            bytes += list.hashes.length;
        }
    }

    /** See {@link MemoryTable#listed}. */
    @Nullable
    Iterator<Bytes> listed(Set<Integer> bucketIds, KeyRange range) {
        List<HashList> lists =
                bucketIds.stream().map(byBucket::get).filter(Objects::nonNull).toList();
        if (hasDamagedRecord || lists.stream().anyMatch(list -> list.overflowed)) {
            return null;
        }
        return new Iterator<>() {
            private @Nullable Bytes next = firstFrom(lists, range.from());

            @Override
            public boolean hasNext() {
                return next != null && range.contains(next);
            }

            @Override
            public Bytes next() {
                Bytes hash = next;
                if (hash == null || !range.contains(hash)) {
                    throw new NoSuchElementException();
                }
                next = firstFrom(lists, range.after(hash).from());
                return hash;
            }
        };
    }

    private static @Nullable Bytes firstFrom(List<HashList> lists, Bytes key) {
        Bytes lowest = null;
        for (HashList list : lists) {
            Bytes first = list.firstFrom(key);
            if (first != null && (lowest == null || first.compareTo(lowest) < 0)) {
                lowest = first;
            }
        }
        return lowest;
    }

    /** On the heap, roughly. */
    long bytes() {
        return bytes;
    }

    void clear() {
        byBucket.clear();
        hasDamagedRecord = false;
        bytes = 0;
    }
}
