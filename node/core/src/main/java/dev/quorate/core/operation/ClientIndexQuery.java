package dev.quorate.core.operation;

import dev.quorate.core.model.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An unchecked request of a client for one page of the keys that an index lists. An operand is the bytes themselves for a field of text or bytes, and
 * decimal text for a number.
 *
 * @param equal the operands of all partition fields, and then of any leading sort fields
 * @param range of the next sort field
 * @param limit 0 for the largest
 * @param pageToken empty for the first page
 * @param after the first page begins behind this place, in the direction of the query. It excludes a token
 * @param countOnly whether the answer has the number of the keys in place of them, whatever the limit is
 */
public record ClientIndexQuery(
        String bucket,
        String index,
        List<Bytes> equal,
        FieldRange range,
        boolean reverse,
        int limit,
        boolean keysOnly,
        boolean countOnly,
        Bytes pageToken,
        @Nullable IndexPosition after) {
    public ClientIndexQuery {
        equal = List.copyOf(equal);
    }

    /** @param prefix empty for none. It excludes the two bounds */
    public record FieldRange(
            @Nullable Bytes start,
            boolean startExclusive,
            @Nullable Bytes end,
            boolean endInclusive,
            Bytes prefix) {
        public static final FieldRange ALL = new FieldRange(null, false, null, false, Bytes.EMPTY);
    }

    /** The place that this key would have with this value. */
    public record IndexPosition(Bytes key, Bytes value) {}

    /**
     * @param nextPageToken empty after the last page
     * @param count of the keys that the page covers, if only that was asked for
     */
    public record IndexAnswer(List<ClientScan.ScannedKey> keys, Bytes nextPageToken, long count) {}
}
