package dev.quorate.core.peer;

import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.version.Tally;
import dev.quorate.core.version.VersionedObject;
import org.jspecify.annotations.Nullable;

/** What replicas show each other in an exchange, from the coarsest to the finest. */
public final class Compared {
    private Compared() {}
    /** The sum of a slot's leaves: equal on two nodes that hold the same records of it. */
    public record SlotRoot(int slot, long xor, long count) {}

    /** What a node holds under one leaf of the hash tree. */
    public record LeafHash(int leaf, long xor, int count) {}

    /**
     * The hash of a key and a digest of its record.
     *
     * @param cut null unless a collection folds a counter; the digest then covers only the part below the cut
     */
    public record KeyDigest(KeyHash hash, long digest, Tally.@Nullable Cut cut) {
        public KeyDigest(KeyHash hash, long digest) {
            this(hash, digest, null);
        }
    }

    /**
     * A record as replicas exchange it.
     *
     * @param changedSeconds since 2020, when it last changed on its sender; 0 if its bucket has no change feed (changes.md X5)
     */
    public record KeyedObject(Key key, VersionedObject object, int changedSeconds) {
        public KeyedObject(Key key, VersionedObject object) {
            this(key, object, 0);
        }
    }
}
