package dev.quorate.dynamodb.items;

import static dev.quorate.dynamodb.requests.DynamoException.validation;

import dev.quorate.dynamodb.requests.DynamoException;
import dev.quorate.dynamodb.requests.ErrorType;
import dev.quorate.dynamodb.requests.Json;
import dev.quorate.dynamodb.requests.Parameter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * The attributes of an item, or of a key. Its JSON is the same in requests, in answers and in a table's bucket.
 *
 * @param attributes is kept as it is, and nobody may change it afterwards
 */
public record Item(Map<String, AttributeValue> attributes) implements Json.Content {
    public static final int MAX_BYTES = 400 << 10;

    /** What conditions see of an item that does not exist. */
    public static final Item EMPTY = new Item(Map.of());

    /** The largest record of a node, less the longest key. */
    private static final int MAX_STORED_BYTES = (1 << 20) - KeySchema.MAX_PARTITION_BYTES;

    private static final String TOO_LARGE = "Item size has exceeded the maximum allowed size";

    /** Reads an item or a key of a request, and checks its values and its size. */
    public static Item read(Parameter parameter) {
        return new ValueReader(MAX_BYTES, TOO_LARGE).item(parameter);
    }

    /** @throws DynamoException if another client of the bucket has stored something that is no item */
    public static Item fromStored(byte[] stored) {
        try {
            return new ValueReader(Integer.MAX_VALUE, TOO_LARGE).item(stored);
        } catch (DynamoException foreign) {
            throw new DynamoException(
                    ErrorType.INTERNAL_SERVER_ERROR,
                    "The table's bucket has a value that is no item in DynamoDB's JSON; replace or delete it with kvctl. "
                            + foreign.getMessage());
        }
    }

    /** @throws DynamoException if no node would take so long a value */
    public byte[] toStored() {
        byte[] stored = Json.bytes(this);
        if (stored.length > MAX_STORED_BYTES) {
            throw validation(
                    "%s: its JSON has %d bytes, and Quorate stores at most %d; keep many small elements in a string or a binary instead"
                            .formatted(TOO_LARGE, stored.length, MAX_STORED_BYTES));
        }
        return stored;
    }

    public @Nullable AttributeValue get(String name) {
        return attributes.get(name);
    }

    public boolean isEmpty() {
        return attributes.isEmpty();
    }

    /** In bytes, as DynamoDB counts them for its limits and for capacity. */
    public int size() {
        int size = 0;
        for (Map.Entry<String, AttributeValue> attribute : attributes.entrySet()) {
            size += Utf8.length(attribute.getKey()) + attribute.getValue().size();
        }
        return size;
    }

    /** The attributes whose names pass the test. */
    public Item only(Predicate<String> kept) {
        Map<String, AttributeValue> some = new LinkedHashMap<>();
        attributes.forEach((name, value) -> {
            if (kept.test(name)) {
                some.put(name, value);
            }
        });
        return new Item(some);
    }

    @Override
    public void writeTo(JsonGenerator json) {
        json.writeStartObject();
        attributes.forEach((name, value) -> Json.writeMember(json, name, value));
        json.writeEndObject();
    }
}
