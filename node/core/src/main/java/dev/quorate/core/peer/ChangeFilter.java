package dev.quorate.core.peer;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import java.util.Arrays;

/**
 * The entries of a bucket's change log that a consumer reads.
 *
 * @param last inclusive
 * @param withLocks also the entries of locks for writes
 */
public record ChangeFilter(int bucketId, Bytes prefix, KeyHash first, KeyHash last, boolean withLocks) {
    /** @param key of this bucket */
    public boolean matches(Key key, KeyHash hash, boolean isLock) {
        byte[] bytes = key.bytes().unsafeArray();
        return (!isLock || withLocks)
                && hash.compareTo(first) >= 0
                && hash.compareTo(last) <= 0
                && Arrays.equals(
                        bytes, 0, Math.min(bytes.length, prefix.length()), prefix.unsafeArray(), 0, prefix.length());
    }
}
