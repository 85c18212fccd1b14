package dev.quorate.core.gc;

import dev.quorate.core.peer.Compared.KeyDigest;
import dev.quorate.core.ring.ShardRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Divides the ended keys of one portion of a run into batches. */
final class Candidates {
    private final List<KeyBatch> batches = new ArrayList<>();
    // Only used for look-ups: its order is never visible.
    private final Map<Integer, KeyBatch> open = new HashMap<>();
    private final int partBits;
    private int size;

    Candidates(int log2Slots) {
        this.partBits = Math.max(ShardRange.MAX_BITS, log2Slots);
    }

    void add(KeyDigest key, int endedSeconds, boolean linked) {
        int part = 2 * key.hash().slot(partBits) + (linked ? 0 : 1);
        KeyBatch batch = open.get(part);
        if (batch == null || batch.size() == KeyBatch.MAX_KEYS) {
            batch = new KeyBatch(linked);
            open.put(part, batch);
            batches.add(batch);
        }
        batch.add(key, endedSeconds);
        size++;
    }

    int size() {
        return size;
    }

    /** Returns the batches, and begins the next portion. */
    List<KeyBatch> take() {
        List<KeyBatch> portion = List.copyOf(batches);
        batches.clear();
        open.clear();
        size = 0;
        return portion;
    }
}
