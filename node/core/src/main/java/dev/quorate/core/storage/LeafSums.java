package dev.quorate.core.storage;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Leaves of a hash tree over the hash space: per leaf the XOR of the digests of its records, and their number. Adding
 * allocates nothing once leaves nearby are in use; all leaves together take 800 KiB.
 */
public final class LeafSums {
    /**
     * Bits of a key's hash that choose its leaf. Fixed, and at least as many as for slots, so that a slot is a range of
     * leaves, and peers need no agreement. A node with a hundred million records compares 1 500 of them for one that
     * differs.
     */
    public static final int DEPTH = 16;

    public static final int LEAVES = 1 << DEPTH;

    private static final int CHUNK = Long.SIZE;

    private static final class Chunk {
        private final long[] xors = new long[CHUNK];
        private final int[] counts = new int[CHUNK];
        // A bit for each leaf that has records, so that a search passes over the others at once.
        private long inUse;
    }

    private final @Nullable Chunk[] chunks = new Chunk[LEAVES / CHUNK];

    /** Receives the leaves that have records, ascending. */
    public interface Visitor {
        void leaf(int leaf, long xor, int count);
    }

    public void add(int leaf, long xor, int count) {
        Chunk chunk = chunks[leaf / CHUNK];
        if (chunk == null) {
            chunk = new Chunk();
            chunks[leaf / CHUNK] = chunk;
        }
        int at = leaf % CHUNK;
        chunk.xors[at] ^= xor;
        chunk.counts[at] += count;
        boolean empty = chunk.xors[at] == 0 && chunk.counts[at] == 0;
        chunk.inUse = empty ? chunk.inUse & ~(1L << at) : chunk.inUse | 1L << at;
    }

    /** Empties all leaves, and keeps the arrays. */
    public void clear() {
        for (Chunk chunk : chunks) {
            if (chunk != null) {
                Arrays.fill(chunk.xors, 0);
                Arrays.fill(chunk.counts, 0);
                chunk.inUse = 0;
            }
        }
    }

    public long xor(int leaf) {
        Chunk chunk = chunks[leaf / CHUNK];
        return chunk == null ? 0 : chunk.xors[leaf % CHUNK];
    }

    public int count(int leaf) {
        Chunk chunk = chunks[leaf / CHUNK];
        return chunk == null ? 0 : chunk.counts[leaf % CHUNK];
    }

    /** The first leaf of a range that has records; -1 if none has. */
    public int nextInUse(int from, int endExclusive) {
        for (int leaf = from; leaf < endExclusive; leaf = (leaf / CHUNK + 1) * CHUNK) {
            Chunk chunk = chunks[leaf / CHUNK];
            long fromHere = chunk == null ? 0 : chunk.inUse >>> (leaf % CHUNK);
            if (fromHere != 0) {
                int next = leaf + Long.numberOfTrailingZeros(fromHere);
                return next < endExclusive ? next : -1;
            }
        }
        return -1;
    }

    /** Visits the leaves that have records. */
    public void visit(int from, int endExclusive, Visitor visitor) {
        for (int leaf = nextInUse(from, endExclusive); leaf >= 0; leaf = nextInUse(leaf + 1, endExclusive)) {
            visitor.leaf(leaf, xor(leaf), count(leaf));
        }
    }
}
