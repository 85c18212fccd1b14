package dev.quorate.dynamodb.items;

import static dev.quorate.dynamodb.requests.DynamoException.validation;

import dev.quorate.dynamodb.items.AttributeValue.Scalar;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a key condition selects in a table or an index. The bounds and the prefix apply to the first attribute that has no value in {@code equal}.
 *
 * @param equal a value for each partition attribute, and then for any leading sort attributes
 * @param prefix excludes bounds
 */
public record KeyRange(
        List<Scalar> equal,
        @Nullable Bound lower,
        @Nullable Bound upper,
        @Nullable Scalar prefix) {
    private static final String ONE_ROW = "The query can return at most one row and cannot be restarted";

    public record Bound(Scalar value, boolean inclusive) {}

    public KeyRange {
        equal = List.copyOf(equal);
    }

    /** @param key the values of all key attributes */
    public boolean contains(List<Scalar> key) {
        return key.subList(0, equal.size()).equals(equal) && isWithinBounds(key);
    }

    private boolean isWithinBounds(List<Scalar> key) {
        if (key.size() == equal.size()) {
            return true;
        }
        Scalar next = key.get(equal.size());
        return (lower == null || next.compareTo(lower.value) >= (lower.inclusive ? 0 : 1))
                && (upper == null || next.compareTo(upper.value) <= (upper.inclusive ? 0 : -1))
                && (prefix == null || next.bytes().startsWith(prefix.bytes()));
    }

    /**
     * Refuses an {@code ExclusiveStartKey} outside this range.
     *
     * @param start fits the schema
     */
    public void checkStart(KeySchema keys, Item start) {
        List<Scalar> key = keys.valuesOf(start);
        if (contains(key)) {
            return;
        }
        int sortStart = keys.partition().size();
        if (!key.subList(0, sortStart - 1).equals(equal.subList(0, sortStart - 1))) {
            throw validation(ONE_ROW);
        }
        if (!key.subList(sortStart, equal.size()).equals(equal.subList(sortStart, equal.size()))
                || !isWithinBounds(key)) {
            throw validation("The provided starting key does not match the range key predicate");
        }
        // Only in a table without a sort key is the whole starting key one attribute.
        if (start.attributes().size() == 1) {
            throw validation("The provided exclusive start key is invalid");
        }
        boolean limitsSortKey = equal.size() > sortStart || lower != null || upper != null || prefix != null;
        throw validation(
                limitsSortKey
                        ? ONE_ROW
                        : "The provided starting key is outside query boundaries based on provided conditions");
    }
}
