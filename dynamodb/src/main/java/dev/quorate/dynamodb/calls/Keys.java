package dev.quorate.dynamodb.calls;

import static dev.quorate.dynamodb.requests.DynamoException.validation;

import dev.quorate.dynamodb.items.Item;
import dev.quorate.dynamodb.requests.Parameter;
import dev.quorate.gateway.store.Key;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Reads the keys that calls name. */
final class Keys {
    private Keys() {}

    /** What fits no table's schema becomes the empty key, which is refused in the same way, and takes no memory until the schema is known. */
    static Item read(Parameter parameter) {
        Item key = Item.read(parameter);
        boolean mayFit = key.attributes().size() <= 2
                && key.attributes().values().stream()
                        .allMatch(value -> value.type().isScalar());
        return mayFit ? key : Item.EMPTY;
    }

    /** For a batch. */
    static void requireDistinct(List<Key> keys) {
        if (new HashSet<>(keys).size() < keys.size()) {
            throw validation("Provided list of item keys contains duplicates");
        }
    }

    /** For a transaction. The set keeps the order. */
    static Set<Key> ofTransaction(List<Key> keys) {
        Set<Key> distinct = new LinkedHashSet<>(keys);
        if (distinct.size() < keys.size()) {
            throw validation("Transaction request cannot include multiple operations on one item");
        }
        return distinct;
    }
}
