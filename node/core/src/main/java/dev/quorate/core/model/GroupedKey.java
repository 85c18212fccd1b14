package dev.quorate.core.model;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A key of a bucket that has a separator, divided behind its first separator. All keys with the same {@code group} have the same owners, and each owner
 * can list them in the order of their sort keys.
 *
 * @param group the partition key together with the separator, as a key of the same bucket
 * @param sortKey may be empty, and may contain further separators
 */
public record GroupedKey(Key group, Bytes sortKey) {
    /**
     * In bytes. Such a sort key fits into a key of LMDB, together with the hash of its group. A longer one needs {@code Feature.LONG_SORT_KEYS}, and is
     * limited only by {@link Key#MAX_LENGTH}.
     */
    public static final int MAX_SHORT_SORT_KEY_LENGTH = 480;

    /**
     * Null if the key does not contain the separator, or begins with it, so that it has no partition key.
     *
     * @param separator one byte; empty in a bucket without groups, which gives null too
     */
    public static @Nullable GroupedKey split(Key key, Bytes separator) {
        int end = separator.isEmpty() ? 0 : indexOf(separator.at(0), key.bytes()) + 1;
        if (end <= 1) {
            return null;
        }
        byte[] bytes = key.bytes().unsafeArray();
        return new GroupedKey(
                new Key(key.bucketId(), Bytes.owning(Arrays.copyOf(bytes, end))),
                Bytes.owning(Arrays.copyOfRange(bytes, end, bytes.length)));
    }

    private static int indexOf(byte wanted, Bytes bytes) {
        for (int i = 0; i < bytes.length(); i++) {
            if (bytes.at(i) == wanted) {
                return i;
            }
        }
        return -1;
    }

    public Key whole() {
        return new Key(group.bucketId(), group.bytes().concat(sortKey));
    }
}
