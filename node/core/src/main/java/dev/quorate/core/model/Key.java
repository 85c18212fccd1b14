package dev.quorate.core.model;

import org.jspecify.annotations.Nullable;

/** A user key in a bucket. */
public record Key(int bucketId, Bytes bytes) {
    /** Longest user key, in bytes. */
    public static final int MAX_LENGTH = 2048;

    // Written out, as in NodeId.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Key key && bucketId == key.bucketId && bytes.equals(key.bytes);
    }

    @Override
    public int hashCode() {
        return 31 * bucketId + bytes.hashCode();
    }

    @Override
    public String toString() {
        return bucketId + "/" + bytes;
    }
}
