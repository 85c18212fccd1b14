package dev.quorate.core.lifecycle;

import dev.quorate.core.model.KeyHash;
import dev.quorate.core.peer.Compared.KeyDigest;
import dev.quorate.core.peer.Testimony;
import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.storage.DueTable;
import dev.quorate.core.storage.LeafSums;
import dev.quorate.core.storage.MerkleTree;
import dev.quorate.core.version.Tally;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The ended keys of one run, in batches that one message carries. They are kept as plain numbers: a run has up to 1.5 million, which then take 36 MB.
 */
final class Candidates {
    private static final int BATCH_KEYS = 4096;
    private static final int WORDS = 3;

    /** Keys of one slot, which one shard of any node has together. */
    static final class KeyBatch {
        // By position, for the few keys that are counters to fold.
        private final SortedMap<Integer, Tally.Cut> cuts = new TreeMap<>();
        private final boolean linked;
        private long[] words = new long[WORDS * 4];
        private int size;
        private int firstLeaf = LeafSums.LEAVES;
        private int lastLeaf;
        private int oldestSeconds = DueTable.NEVER;

        private KeyBatch(boolean linked) {
            this.linked = linked;
        }

        /** False for linearizable keys, of which linked clusters have their own (consensus.md P12). */
        boolean concernsLinks() {
            return linked;
        }

        int size() {
            return size;
        }

        /** When its oldest key ended. */
        int oldestSeconds() {
            return oldestSeconds;
        }

        /** Those at the given positions. */
        List<KeyDigest> keys(BitSet positions) {
            return positions.stream()
                    .mapToObj(i -> new KeyDigest(
                            new KeyHash(words[WORDS * i], words[WORDS * i + 1]), words[WORDS * i + 2], cuts.get(i)))
                    .toList();
        }

        SpanPoll.Question span(List<Testimony.Moment> since) {
            return new SpanPoll.Question(firstLeaf, lastLeaf, since);
        }

        BitSet all() {
            BitSet all = new BitSet(size);
            all.set(0, size);
            return all;
        }
    }

    private final List<KeyBatch> batches = new ArrayList<>();
    private final SortedMap<Integer, KeyBatch> open = new TreeMap<>();
    private final int partBits;
    private int size;

    Candidates(int log2Slots) {
        this.partBits = Math.max(ShardRange.MAX_BITS, log2Slots);
    }

    void add(DueTable.Reminder reminder, KeyDigest key, boolean linked) {
        KeyHash hash = reminder.hash();
        int part = 2 * hash.slot(partBits) + (linked ? 0 : 1);
        KeyBatch batch = open.get(part);
        if (batch == null || batch.size == BATCH_KEYS) {
            batch = new KeyBatch(linked);
            open.put(part, batch);
            batches.add(batch);
        }
        if (key.cut() != null) {
            batch.cuts.put(batch.size, key.cut());
        }
        int at = WORDS * batch.size++;
        if (at == batch.words.length) {
            batch.words = Arrays.copyOf(batch.words, 2 * at);
        }
        batch.words[at] = hash.high();
        batch.words[at + 1] = hash.low();
        batch.words[at + 2] = key.digest();
        batch.firstLeaf = Math.min(batch.firstLeaf, MerkleTree.leafOf(hash));
        batch.lastLeaf = Math.max(batch.lastLeaf, MerkleTree.leafOf(hash));
        batch.oldestSeconds = Math.min(batch.oldestSeconds, reminder.seconds());
        size++;
    }

    int size() {
        return size;
    }

    List<KeyBatch> batches() {
        return batches;
    }
}
