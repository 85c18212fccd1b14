package dev.quorate.core.storage;

import dev.quorate.core.model.KeyHash;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The sums of one leaf's records, which are read page by page while clients write. A leaf of a large node has dozens of pages, so a count that began
 * again after each write would never end beside a busy key. Confined to the event loop.
 */
final class LeafTally {
    /** What one record adds to its leaf. */
    record Digest(int bucketId, long value) {}

    private final SortedMap<Integer, MerkleTree.Root> byBucket = new TreeMap<>();
    // The writes since the last page, which the next one may or may not show. Empty for a removal.
    private final SortedMap<KeyHash, Optional<Digest>> ahead = new TreeMap<>();
    private @Nullable KeyHash countedTo;
    private boolean spoiled;

    /** A record was written or removed; null stands for none. */
    void replaced(KeyHash hash, @Nullable Digest before, @Nullable Digest after) {
        if (countedTo == null || hash.compareTo(countedTo) > 0) {
            ahead.put(hash, Optional.ofNullable(after));
        } else {
            add(before, -1);
            add(after, 1);
        }
    }

    /** Counts the next page, which ends at {@code last}. Ask storage for the one after it only afterwards. */
    void addPage(Map<KeyHash, Digest> page, KeyHash last) {
        page.forEach((hash, digest) -> {
            if (!ahead.containsKey(hash)) {
                add(digest, 1);
            }
        });
        ahead.forEach((hash, digest) -> {
            if (hash.compareTo(last) <= 0) {
                add(digest.orElse(null), 1);
            }
        });
        ahead.clear();
        countedTo = last;
    }

    private void add(@Nullable Digest digest, int count) {
        if (digest != null) {
            byBucket.merge(digest.bucketId, new MerkleTree.Root(digest.value, count), MerkleTree.Root::plus);
        }
    }

    /** The leaf has changed in an unknown way, so the count has to begin again. */
    void spoil() {
        spoiled = true;
    }

    boolean isSpoiled() {
        return spoiled;
    }

    /** A copy. */
    SortedMap<Integer, MerkleTree.Root> byBucket() {
        return new TreeMap<>(byBucket);
    }

    MerkleTree.Root sum() {
        return byBucket.values().stream().reduce(new MerkleTree.Root(0, 0), MerkleTree.Root::plus);
    }
}
