package dev.quorate.dynamodb.calls;

import dev.quorate.dynamodb.items.Item;
import dev.quorate.dynamodb.requests.Json;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** An item as its JSON, which an answer copies. It is parsed only when something needs its attributes. */
final class StoredItem implements Json.Content {
    /** The attributes may need ten times the memory of their JSON, so those of a larger item are parsed for each use. */
    private static final int MAX_KEPT_BYTES = 4096;

    private final byte[] json;
    private @Nullable Item attributes;

    private StoredItem(byte[] json) {
        this.json = json;
    }

    /** @throws DynamoException if the JSON is too long for a node */
    static StoredItem of(Item item) {
        StoredItem stored = new StoredItem(item.toStored());
        stored.keep(item);
        return stored;
    }

    /** @throws DynamoException if another client of the bucket has obviously stored something else */
    static StoredItem of(byte[] value) {
        boolean isObject = value.length > 1 && value[0] == '{' && value[value.length - 1] == '}';
        return isObject ? new StoredItem(value) : of(Item.fromStored(value));
    }

    static int lengthOf(@Nullable StoredItem item) {
        return item == null ? 0 : item.json.length;
    }

    static @Nullable Item attributesOf(@Nullable StoredItem item) {
        return item == null ? null : item.parse();
    }

    Item parse() {
        return attributes == null ? keep(Item.fromStored(json)) : attributes;
    }

    /** The array itself, which the caller must not change. */
    byte[] json() {
        return json;
    }

    @Override
    public void writeTo(JsonGenerator generator) {
        Json.raw(json).writeTo(generator);
    }

    private Item keep(Item item) {
        if (json.length <= MAX_KEPT_BYTES) {
            attributes = item;
        }
        return item;
    }
}
