package dev.quorate.cli.rows;

import com.google.protobuf.ByteString;
import dev.quorate.dynamodb.items.Sha256;
import java.util.HexFormat;

/** The keys of one import, as hashes of 64 bits. A set of objects would hold a tenth as many in the heap of {@code kvctl}. */
final class SeenKeys {
    /** They fill three quarters of a table of 128 MiB. Two of them have the same hash in four of a million imports. */
    static final int MAX_KEYS = 12_000_000;

    private static final long FREE = 0;

    private long[] hashes = new long[1024];
    private int size;

    boolean isFull() {
        return size >= MAX_KEYS;
    }

    /** Returns false if the key has been added before. */
    boolean add(ByteString key) {
        if (size >= hashes.length / 4 * 3) {
            long[] former = hashes;
            hashes = new long[2 * former.length];
            for (long hash : former) {
                if (hash != FREE) {
                    hashes[placeOf(hash)] = hash;
                }
            }
        }
        long bits = HexFormat.fromHexDigitsToLong(Sha256.hex(key.toByteArray()), 0, 2 * Long.BYTES);
        long hash = bits == FREE ? 1 : bits;
        int place = placeOf(hash);
        if (hashes[place] == hash) {
            return false;
        }
        hashes[place] = hash;
        size++;
        return true;
    }

    private int placeOf(long hash) {
        int mask = hashes.length - 1;
        int place = (int) hash & mask;
        while (hashes[place] != FREE && hashes[place] != hash) {
            place = (place + 1) & mask;
        }
        return place;
    }
}
