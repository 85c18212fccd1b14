package dev.quorate.dynamodb.items;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import dev.quorate.dynamodb.items.AttributeValue.Scalar;
import dev.quorate.fields.OrderedEncoding;
import dev.quorate.sdk.routing.PartitionFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The keys under which a table's items are stored. Within a partition, their bytes have DynamoDB's order. Stored data depends on this format, so it never changes,
 * and a file of test vectors fixes it.
 */
public final class KeyFormat {
    /** Of the bucket of a table that has a sort key. */
    public static final byte SEPARATOR = '/';

    /** With the separator and the longest sort key, this stays below the 2,048 bytes that nodes allow. */
    private static final int MAX_ESCAPED_BYTES = 1000;

    /** No escaped partition key begins like this, because a hexadecimal digit follows each of its escape characters. */
    private static final String HASHED = "%#";

    private static final ByteString LOWEST_BYTE = ByteString.copyFrom(new byte[1]);

    private KeyFormat() {}

    /**
     * The fields of a query of the same names.
     *
     * @param start is included; null for no bound
     * @param end is not included; null for no bound
     */
    public record StoredRange(
            ByteString prefix,
            @Nullable ByteString start,
            @Nullable ByteString end) {}

    /** @param values the partition key, and the sort key if the table has one */
    public static ByteString key(List<Scalar> values) {
        return values.size() == 1
                ? values.get(0).bytes()
                : partition(values.get(0)).concat(sortKey(values.get(1)));
    }

    /** For a table with a sort key. In one without, a key condition selects the single {@link #key} of {@link KeyRange#equal}. */
    public static StoredRange range(KeyRange range) {
        ByteString partition = partition(range.equal().get(0));
        if (range.equal().size() > 1) {
            ByteString key = key(range.equal());
            return new StoredRange(partition, key, key.concat(LOWEST_BYTE));
        }
        if (range.prefix() != null) {
            return new StoredRange(partition.concat(range.prefix().bytes()), null, null);
        }
        KeyRange.Bound lower = range.lower();
        KeyRange.Bound upper = range.upper();
        return new StoredRange(
                partition,
                lower == null ? null : bound(partition, lower.value(), !lower.inclusive()),
                upper == null ? null : bound(partition, upper.value(), upper.inclusive()));
    }

    private static ByteString bound(ByteString partition, Scalar value, boolean behind) {
        ByteString key = partition.concat(sortKey(value));
        return behind ? key.concat(LOWEST_BYTE) : key;
    }

    /** Ends with the separator. */
    private static ByteString partition(Scalar value) {
        ByteString bytes = value.bytes();
        ByteString escaped = PartitionFormat.prefix(bytes, SEPARATOR);
        return escaped.size() - 1 <= MAX_ESCAPED_BYTES
                ? escaped
                : ByteString.copyFromUtf8(HASHED + Sha256.hex(bytes.toByteArray()) + (char) SEPARATOR);
    }

    private static ByteString sortKey(Scalar value) {
        return value instanceof NumberValue
                ? ByteString.copyFrom(requireNonNull(OrderedEncoding.number(value.text())))
                : value.bytes();
    }
}
