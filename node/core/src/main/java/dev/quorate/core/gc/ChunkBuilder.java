package dev.quorate.core.gc;

import dev.quorate.core.peer.Compared.KeyDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Divides the keys of one chunk into batches, by their spans and by whether links carry them. */
final class ChunkBuilder {
    private record BatchKind(Span span, boolean linked) {}

    private final List<KeyBatch> batches = new ArrayList<>();
    // Only used for look-ups: its order is never visible.
    private final Map<BatchKind, KeyBatch> open = new HashMap<>();
    private final int log2Slots;
    private int size;

    ChunkBuilder(int log2Slots) {
        this.log2Slots = log2Slots;
    }

    void add(KeyDigest key, int endedSeconds, boolean linked) {
        BatchKind kind = new BatchKind(Span.around(key.hash(), log2Slots), linked);
        KeyBatch batch = open.get(kind);
        if (batch == null || batch.size() == KeyBatch.MAX_KEYS) {
            batch = new KeyBatch(kind.span, linked);
            open.put(kind, batch);
            batches.add(batch);
        }
        batch.add(key, endedSeconds);
        size++;
    }

    int size() {
        return size;
    }

    /** Returns the batches, and begins the next chunk. */
    List<KeyBatch> take() {
        List<KeyBatch> chunk = List.copyOf(batches);
        batches.clear();
        open.clear();
        size = 0;
        return chunk;
    }
}
