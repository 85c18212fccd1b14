package dev.quorate.core.operation;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientScan.ScannedKey;
import java.util.List;
import java.util.OptionalInt;

/**
 * An unchecked request of a client for one page of the keys that share a partition key. {@code start}, {@code end} and {@code after} are whole keys, or
 * empty. The options of the read are those of a {@link ClientGet} in strict mode.
 *
 * @param prefix the partition key, the separator, and optionally the beginning of the sort key
 * @param start the lowest key, included
 * @param end the first key above the range
 * @param after the page begins behind this key, in the direction of the query
 * @param limit 0 for the largest
 * @param countOnly whether the answer has the number of the keys in place of them, whatever the limit is
 */
public record ClientQuery(
        String bucket,
        Bytes prefix,
        Bytes start,
        Bytes end,
        boolean reverse,
        Bytes after,
        int limit,
        boolean keysOnly,
        boolean countOnly,
        Consistency consistency,
        OptionalInt r,
        OptionalInt pr,
        boolean blockingRepair) {
    /**
     * @param resumeAfter the last key that the page covers, which need not exist; empty at the end of the range
     * @param count of the covered keys that have a value, if only that was asked for
     */
    public record QueryAnswer(List<ScannedKey> keys, Bytes resumeAfter, long count) {}
}
