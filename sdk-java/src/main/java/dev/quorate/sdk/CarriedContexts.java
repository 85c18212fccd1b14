package dev.quorate.sdk;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.Arrays;

/**
 * The contexts of the keys that this client wrote last; beyond the bounds, the oldest is dropped. Confined to the client's loop.
 *
 * <p>A hash table with one object for each key, whose rows are linked by their numbers. Contexts live just long enough to be copied by many
 * young collections, and a {@code LinkedHashMap} of the default size makes each of these stop the program for about 50 ms.
 */
final class CarriedContexts {
    private static final int ROWS_AT_FIRST = 16;

    /** Row 0 holds nothing: it ends each chain, and joins the ends of the order of age. */
    private static final int NONE = 0;

    // The columns of a row. NEXT is in its chain, or among the free rows.
    private static final int HASH = 0;
    private static final int KEY_LENGTH = 1;
    private static final int NEXT = 2;
    private static final int OLDER = 3;
    private static final int NEWER = 4;
    private static final int COLUMNS = 5;

    private static final byte[] FREE = {};

    private final int maxContexts;
    private final long maxContextBytes;

    private int[] rows = new int[ROWS_AT_FIRST * COLUMNS];
    private String[] buckets = new String[ROWS_AT_FIRST];
    private byte[][] keyThenContext = new byte[ROWS_AT_FIRST][];
    private int[] chains = new int[ROWS_AT_FIRST];
    private int lastRow;
    private int firstFree = NONE;

    private int size;
    private long contextBytes;
    private long evictions;

    CarriedContexts(int maxContexts, long maxContextBytes) {
        this.maxContexts = maxContexts;
        this.maxContextBytes = maxContextBytes;
    }

    /** Removes the context of the key and returns it; empty if there is none. */
    ByteString take(LaneKey key) {
        int length = key.bytes.length;
        for (int row = chains[chainOf(key.hashCode())]; row != NONE; row = get(row, NEXT)) {
            if (get(row, HASH) == key.hashCode()
                    && Arrays.equals(keyThenContext[row], 0, get(row, KEY_LENGTH), key.bytes, 0, length)
                    && buckets[row].equals(key.bucket)) {
                byte[] entry = keyThenContext[row];
                remove(row);
                return UnsafeByteOperations.unsafeWrap(entry, length, entry.length - length);
            }
        }
        return ByteString.EMPTY;
    }

    /** The key must have no context here. */
    void add(LaneKey key, ByteString context) {
        byte[] entry = Arrays.copyOf(key.bytes, key.bytes.length + context.size());
        context.copyTo(entry, key.bytes.length);
        int row = freeRow();
        keyThenContext[row] = entry;
        buckets[row] = key.bucket;
        set(row, HASH, key.hashCode());
        set(row, KEY_LENGTH, key.bytes.length);
        chain(row);
        link(get(NONE, OLDER), row);
        link(row, NONE);
        size++;
        contextBytes += context.size();
        while (size > 0 && (size > maxContexts || contextBytes > maxContextBytes)) {
            remove(get(NONE, NEWER));
            evictions++;
        }
    }

    int size() {
        return size;
    }

    long evictions() {
        return evictions;
    }

    private void remove(int row) {
        int chain = chainOf(get(row, HASH));
        if (chains[chain] == row) {
            chains[chain] = get(row, NEXT);
        } else {
            int before = chains[chain];
            while (get(before, NEXT) != row) {
                before = get(before, NEXT);
            }
            set(before, NEXT, get(row, NEXT));
        }
        link(get(row, OLDER), get(row, NEWER));
        size--;
        contextBytes -= keyThenContext[row].length - get(row, KEY_LENGTH);
        keyThenContext[row] = FREE;
        set(row, NEXT, firstFree);
        firstFree = row;
    }

    private int freeRow() {
        int row = firstFree;
        if (row != NONE) {
            firstFree = get(row, NEXT);
            return row;
        }
        if (lastRow + 1 == buckets.length) {
            grow(2 * buckets.length);
        }
        return ++lastRow;
    }

    /** No row is free. */
    private void grow(int count) {
        rows = Arrays.copyOf(rows, count * COLUMNS);
        buckets = Arrays.copyOf(buckets, count);
        keyThenContext = Arrays.copyOf(keyThenContext, count);
        chains = new int[count];
        for (int row = 1; row <= lastRow; row++) {
            chain(row);
        }
    }

    private void chain(int row) {
        int chain = chainOf(get(row, HASH));
        set(row, NEXT, chains[chain]);
        chains[chain] = row;
    }

    private int chainOf(int hash) {
        return (hash ^ (hash >>> 16)) & (chains.length - 1);
    }

    private void link(int older, int newer) {
        set(older, NEWER, newer);
        set(newer, OLDER, older);
    }

    private int get(int row, int column) {
        return rows[row * COLUMNS + column];
    }

    private void set(int row, int column, int value) {
        rows[row * COLUMNS + column] = value;
    }
}
