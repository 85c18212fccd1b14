package dev.quorate.dynamodb.calls;

import dev.quorate.dynamodb.expressions.Projection;
import dev.quorate.dynamodb.items.ConsumedCapacity;
import dev.quorate.dynamodb.items.Item;
import dev.quorate.dynamodb.tables.TableDefinition;
import dev.quorate.gateway.store.Key;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The read of one item, as a request names it.
 *
 * @param projection null for the whole item
 * @param consistent only affects the reported capacity, since every read is consistent
 */
record Get(String table, Item key, @Nullable Projection projection, boolean consistent) {
    /**
     * @param item null if it does not exist
     * @param capacity null unless it was asked for
     */
    record Found(@Nullable StoredItem item, @Nullable ConsumedCapacity capacity) {}

    /** @throws DynamoException if the key does not fit the table */
    Key keyIn(TableDefinition definition, Exchange exchange) {
        definition.keys().checkKey(key);
        return exchange.keyOf(definition, key);
    }

    /** Without a projection and a capacity, the item is not parsed. */
    Found foundIn(ItemState state, ConsumedCapacity.Detail detail) {
        StoredItem stored = state.item();
        boolean isMeasured = detail != ConsumedCapacity.Detail.NONE;
        Item item = projection != null || isMeasured ? StoredItem.attributesOf(stored) : null;
        return new Found(
                item == null || projection == null ? stored : StoredItem.of(projection.of(item)),
                isMeasured
                        ? ConsumedCapacity.ofTable(
                                table, ConsumedCapacity.readUnits(item == null ? 0 : item.size(), consistent))
                        : null);
    }

    CompletableFuture<Found> readAlone(Key stored, ConsumedCapacity.Detail detail, Exchange exchange) {
        return exchange.submit(new Reads(Set.of(stored), List.of(this), detail)).thenApply(found -> found.get(0));
    }
}
