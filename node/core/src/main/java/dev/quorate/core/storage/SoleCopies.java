package dev.quorate.core.storage;

import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import org.jspecify.annotations.Nullable;

/** What {@link ReplicaTable} asks and tells about damage that no other replica can repair. */
public interface SoleCopies {
    SoleCopies NONE = new SoleCopies() {};

    /** Whether a key without a record may have lost its only copy. */
    default boolean mayBeLost(Key key, KeyHash hash) {
        return false;
    }

    /** A record has a wrong checksum. Its key is null if the reader knows only the hash. */
    default void foundDamaged(@Nullable Key key, KeyHash hash) {}
}
