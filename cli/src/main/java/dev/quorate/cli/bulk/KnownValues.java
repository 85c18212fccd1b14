package dev.quorate.cli.bulk;

import dev.quorate.proto.kv.v1.Sibling;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * The values of one key that a command has read before its write, or has written itself. Any other value comes from another client, which may have read the
 * command's write (import.md I6). Only hashes are kept, since the values of a whole batch may not fit into the heap.
 */
final class KnownValues {
    private static final int BYTES_OF_A_HASH = 56;

    private final Set<Long> hashes = new HashSet<>();

    void add(List<Sibling> values) {
        values.forEach(value -> hashes.add(hashOf(value)));
    }

    boolean containsAll(List<Sibling> values) {
        return values.stream().allMatch(value -> hashes.contains(hashOf(value)));
    }

    /** Values that differ a little, such as two numbers, often have the same {@code hashCode}. */
    private static long hashOf(Sibling value) {
        return UUID.nameUUIDFromBytes(value.getValue().toByteArray()).getMostSignificantBits();
    }

    long heapBytes() {
        return (long) BYTES_OF_A_HASH * hashes.size();
    }
}
