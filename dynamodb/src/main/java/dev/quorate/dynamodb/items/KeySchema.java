package dev.quorate.dynamodb.items;

import static dev.quorate.dynamodb.requests.DynamoException.invalidParameter;
import static dev.quorate.dynamodb.requests.DynamoException.validation;
import static java.util.Objects.requireNonNull;

import dev.quorate.dynamodb.items.AttributeValue.Scalar;
import java.util.ArrayList;
import java.util.List;

/**
 * The key of a table or an index. A table and a local index have one partition attribute and at most one sort attribute, and a global index has up to four of
 * each.
 */
public record KeySchema(List<KeyAttribute> partition, List<KeyAttribute> sort) {
    /** Of all partition attributes together. */
    public static final int MAX_PARTITION_BYTES = 2048;

    /** Of all sort attributes together. */
    public static final int MAX_SORT_BYTES = 1024;

    public KeySchema {
        partition = List.copyOf(partition);
        sort = List.copyOf(sort);
    }

    /** The partition attributes, and then the sort attributes. */
    public List<KeyAttribute> attributes() {
        if (sort.isEmpty()) {
            return partition;
        }
        List<KeyAttribute> all = new ArrayList<>(partition);
        all.addAll(sort);
        return all;
    }

    public boolean has(String name) {
        for (KeyAttribute attribute : attributes()) {
            if (attribute.name().equals(name)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the item has each attribute, with the right type. */
    public boolean fits(Item item) {
        for (KeyAttribute attribute : attributes()) {
            AttributeValue value = item.get(attribute.name());
            if (value == null || value.type() != attribute.type()) {
                return false;
            }
        }
        return true;
    }

    /** In the order of {@link #attributes}, for an item that {@link #fits}. */
    public List<Scalar> valuesOf(Item item) {
        List<Scalar> values = new ArrayList<>(2);
        for (KeyAttribute attribute : attributes()) {
            values.add((Scalar) requireNonNull(item.get(attribute.name()), attribute.name()));
        }
        return values;
    }

    public Item keyOf(Item item) {
        return item.only(this::has);
    }

    /** Checks the parameter {@code Key} of a call. */
    public void checkKey(Item key) {
        if (key.attributes().size() != partition.size() + sort.size() || !fits(key)) {
            throw validation("The provided key element does not match the schema");
        }
        checkValues(valuesOf(key));
    }

    /** Checks the key attributes of an item that a call puts. */
    public void checkItem(Item item) {
        for (KeyAttribute attribute : attributes()) {
            AttributeValue value = item.get(attribute.name());
            if (value == null) {
                throw invalidParameter("Missing the key " + attribute.name() + " in the item");
            }
            if (value.type() != attribute.type()) {
                throw invalidParameter("Type mismatch for key " + attribute.name() + " expected: " + attribute.type()
                        + " actual: " + value.type());
            }
        }
        checkValues(valuesOf(item));
    }

    /**
     * Checks that no value is empty or too long.
     *
     * @param values of the first of the {@link #attributes}
     */
    public void checkValues(List<Scalar> values) {
        int partitionBytes = 0;
        int sortBytes = 0;
        for (int i = 0; i < values.size(); i++) {
            int size = values.get(i).size();
            if (size == 0) {
                KeyAttribute attribute = attributes().get(i);
                throw validation("One or more parameter values are not valid. " + attribute.cannotBeEmpty() + " Key: "
                        + attribute.name());
            }
            if (i < partition.size()) {
                partitionBytes += size;
            } else {
                sortBytes += size;
            }
        }
        if (partitionBytes > MAX_PARTITION_BYTES) {
            // The missing space is DynamoDB's.
            throw invalidParameter(
                    "Size of hashkey has exceeded the maximum size limit of" + MAX_PARTITION_BYTES + " bytes");
        }
        if (sortBytes > MAX_SORT_BYTES) {
            throw invalidParameter(
                    "Aggregated size of all range keys has exceeded the size limit of " + MAX_SORT_BYTES + " bytes");
        }
    }
}
