package dev.quorate.dynamodb.tables;

import static dev.quorate.dynamodb.requests.DynamoException.invalidParameter;
import static java.util.Objects.requireNonNull;

import dev.quorate.dynamodb.items.AttributeValue.Scalar;
import dev.quorate.dynamodb.items.Item;
import dev.quorate.dynamodb.items.KeyAttribute;
import dev.quorate.dynamodb.items.KeyRange;
import dev.quorate.dynamodb.items.KeySchema;
import dev.quorate.dynamodb.items.NumberValue;
import dev.quorate.dynamodb.items.Utf8;
import dev.quorate.fields.OrderedEncoding;
import dev.quorate.proto.admin.v1.FieldType;
import dev.quorate.proto.admin.v1.Index;
import dev.quorate.sdk.IndexOptions;
import dev.quorate.sdk.Operand;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The native index that stands for an index of DynamoDB, and the operands of its queries. Its fields are paths into the items' JSON, such as {@code /email/S}. */
public final class NativeIndexes {
    // The limits of the nodes.
    private static final int MAX_PATH_BYTES = 512;
    private static final int MAX_SORT_BYTES = 1900;

    private NativeIndexes() {}

    public static Index of(IndexDefinition index) {
        Index.Builder built = Index.newBuilder().setName(Names.nativeIndex(index.name()));
        index.keys().partition().forEach(attribute -> built.addPartition(field(attribute)));
        index.keys().sort().forEach(attribute -> built.addSort(field(attribute)));
        return built.build();
    }

    private static Index.Field field(KeyAttribute attribute) {
        FieldType type = switch (attribute.type()) {
            case S -> FieldType.FIELD_TYPE_TEXT;
            case N -> FieldType.FIELD_TYPE_NUMBER;
            default -> FieldType.FIELD_TYPE_BYTES;
        };
        return Index.Field.newBuilder().setPath(path(attribute)).setType(type).build();
    }

    private static String path(KeyAttribute attribute) {
        return "/" + attribute.name().replace("~", "~0").replace("/", "~1") + "/" + attribute.type();
    }

    /** Refuses an index that the nodes would not create, since its table could then never finish the change. */
    static void checkPaths(KeySchema keys) {
        for (KeyAttribute attribute : keys.attributes()) {
            int bytes = Utf8.length(path(attribute));
            if (bytes > MAX_PATH_BYTES) {
                throw invalidParameter(
                        "The index key %s gives a path of %d bytes, and Quorate allows %d; choose a shorter name"
                                .formatted(attribute.name(), bytes, MAX_PATH_BYTES));
            }
        }
    }

    /**
     * The message if the nodes would refuse an item's entry. That takes a long sort key of nearly only the bytes 0 and 1, each of which needs two.
     *
     * @param item fits the index's keys
     */
    static @Nullable String violation(IndexDefinition index, Item item) {
        List<Scalar> values = index.keys().valuesOf(item);
        int bytes = 0;
        for (Scalar value : values.subList(index.keys().partition().size(), values.size())) {
            bytes += (value instanceof NumberValue
                            ? requireNonNull(OrderedEncoding.number(value.text()))
                            : OrderedEncoding.bytes(value.bytes().toByteArray()))
                    .length;
        }
        return bytes <= MAX_SORT_BYTES
                ? null
                : "One or more parameter values were invalid: The sort key of the index %s has %d bytes if each byte 0 or 1 counts twice, and Quorate allows %d; shorten it"
                        .formatted(index.name(), bytes, MAX_SORT_BYTES);
    }

    /** The first argument of a query of the native index. */
    public static List<Operand> equal(KeyRange range) {
        return range.equal().stream().map(NativeIndexes::operand).toList();
    }

    /** The bounds of that query, to which the caller adds a direction, a limit and a position. */
    public static IndexOptions options(KeyRange range) {
        IndexOptions options = IndexOptions.DEFAULT;
        KeyRange.Bound lower = range.lower();
        if (lower != null) {
            options = options.withStart(operand(lower.value())).withStartExclusive(!lower.inclusive());
        }
        KeyRange.Bound upper = range.upper();
        if (upper != null) {
            options = options.withEnd(operand(upper.value())).withEndInclusive(upper.inclusive());
        }
        Scalar prefix = range.prefix();
        return prefix == null ? options : options.withPrefix(prefix.bytes().toByteArray());
    }

    private static Operand operand(Scalar value) {
        return Operand.of(value.bytes().toByteArray());
    }
}
