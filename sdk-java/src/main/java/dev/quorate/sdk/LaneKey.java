package dev.quorate.sdk;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The key of a write, with its bucket. Hashed by the thread that makes the call. */
final class LaneKey {
    final String bucket;
    final byte[] bytes;
    private final int hash;

    LaneKey(String bucket, byte[] bytes) {
        this.bucket = bucket;
        this.bytes = bytes;
        this.hash = 31 * bucket.hashCode() + Arrays.hashCode(bytes);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LaneKey that
                && hash == that.hash
                && Arrays.equals(bytes, that.bytes)
                && bucket.equals(that.bucket);
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
