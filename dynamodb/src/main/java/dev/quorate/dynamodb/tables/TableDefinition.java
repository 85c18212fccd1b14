package dev.quorate.dynamodb.tables;

import static dev.quorate.dynamodb.requests.DynamoException.validation;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import dev.quorate.dynamodb.items.ConsumedCapacity;
import dev.quorate.dynamodb.items.Item;
import dev.quorate.dynamodb.items.ItemExpiry;
import dev.quorate.dynamodb.items.KeyAttribute;
import dev.quorate.dynamodb.items.KeyFormat;
import dev.quorate.dynamodb.items.KeySchema;
import dev.quorate.dynamodb.requests.DynamoException;
import dev.quorate.dynamodb.requests.ErrorType;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All that the gateways know about a table. A call stores the next definition, whose statuses say what remains to be done in the cluster, so any gateway can finish
 * the change. The names of the components, also of the records within, are those of the stored JSON.
 *
 * @param id a UUID, which tells this table from an earlier one of its name
 * @param bucketId 0 until the bucket exists
 * @param followsOther whether a gateway that still uses the definition of the deleted table of this name would write wrong keys or expiries, or read an index
 *     wrongly. The table then stays {@code CREATING} until none can
 * @param attributes those of all key schemas, in the order of their declaration
 */
public record TableDefinition(
        String name,
        String id,
        long createdMillis,
        Status status,
        int bucketId,
        boolean followsOther,
        List<KeyAttribute> attributes,
        KeySchema keys,
        List<IndexDefinition> indexes,
        TableSettings settings,
        TimeToLive timeToLive,
        SortedMap<String, String> tags) {
    public enum Status {
        CREATING,
        ACTIVE,
        DELETING,

        /** To clients, the table does not exist. The definition is kept while a gateway may still use it, for {@link TableDefinition#followsOther}. */
        DELETED
    }

    public TableDefinition {
        attributes = List.copyOf(attributes);
        indexes = List.copyOf(indexes);
        tags = Collections.unmodifiableSortedMap(new TreeMap<>(tags));
    }

    /** Whether a change has been stored, and not yet carried out. */
    public boolean hasUnfinishedChange() {
        return status == Status.CREATING
                || status == Status.DELETING
                || (status == Status.ACTIVE && (hasChangingIndex() || timeToLive.changes()));
    }

    boolean hasChangingIndex() {
        return indexes.stream().anyMatch(index -> index.status() != IndexDefinition.Status.ACTIVE);
    }

    /** Ends the creation. The indexes of a new bucket are ready at once. */
    public TableDefinition created(int newBucketId) {
        List<IndexDefinition> ready = indexes.stream()
                .map(index -> index.withStatus(IndexDefinition.Status.ACTIVE))
                .toList();
        return new TableDefinition(
                name,
                id,
                createdMillis,
                Status.ACTIVE,
                newBucketId,
                false,
                attributes,
                keys,
                ready,
                settings,
                timeToLive,
                tags);
    }

    /** What {@code DeleteTable} makes of it. A table that is being deleted stays as it is. */
    public TableDefinition deleting() {
        if (status == Status.DELETING) {
            return this;
        }
        if (settings.deletionProtection()) {
            throw validation(
                    "Resource cannot be deleted as it is currently protected against deletion. Disable deletion protection first.");
        }
        checkActive();
        if (hasChangingIndex()) {
            throw inUse("Cannot delete table while indexes are being created, updated, or deleted.");
        }
        return withStatus(Status.DELETING);
    }

    /** Ends the deletion. */
    public TableDefinition deleted() {
        return withStatus(Status.DELETED);
    }

    /** Ends the change of an index: one that was {@code CREATING} is then active, and one that was {@code DELETING} is gone. */
    public TableDefinition finishedIndex(String indexName) {
        return withIndexes(indexes.stream()
                .filter(index -> !(index.name().equals(indexName) && index.status() == IndexDefinition.Status.DELETING))
                .map(index -> index.name().equals(indexName) ? index.withStatus(IndexDefinition.Status.ACTIVE) : index)
                .toList());
    }

    public TableDefinition withTimeToLive(TimeToLive changed) {
        return new TableDefinition(
                name,
                id,
                createdMillis,
                status,
                bucketId,
                followsOther,
                attributes,
                keys,
                indexes,
                settings,
                changed,
                tags);
    }

    TableDefinition withSettings(TableSettings changed) {
        return new TableDefinition(
                name,
                id,
                createdMillis,
                status,
                bucketId,
                followsOther,
                attributes,
                keys,
                indexes,
                changed,
                timeToLive,
                tags);
    }

    TableDefinition withTags(SortedMap<String, String> changed) {
        return new TableDefinition(
                name,
                id,
                createdMillis,
                status,
                bucketId,
                followsOther,
                attributes,
                keys,
                indexes,
                settings,
                timeToLive,
                changed);
    }

    /** The attributes follow the key schemas. */
    TableDefinition withIndexes(List<IndexDefinition> changed) {
        Set<KeyAttribute> used = keyAttributes(keys, changed);
        List<KeyAttribute> declared = Stream.concat(attributes.stream().filter(used::contains), used.stream())
                .distinct()
                .toList();
        return new TableDefinition(
                name,
                id,
                createdMillis,
                status,
                bucketId,
                followsOther,
                declared,
                keys,
                changed,
                settings,
                timeToLive,
                tags);
    }

    private TableDefinition withStatus(Status changed) {
        return new TableDefinition(
                name,
                id,
                createdMillis,
                changed,
                bucketId,
                followsOther,
                attributes,
                keys,
                indexes,
                settings,
                timeToLive,
                tags);
    }

    static Set<KeyAttribute> keyAttributes(KeySchema keys, List<IndexDefinition> indexes) {
        Set<KeyAttribute> used = new LinkedHashSet<>(keys.attributes());
        indexes.forEach(index -> used.addAll(index.keys().attributes()));
        return used;
    }

    /** For the calls that change a table. */
    void checkActive() {
        if (status == Status.DELETED) {
            throw notFound(name);
        }
        if (status != Status.ACTIVE) {
            throw inUse("Table is being " + (status == Status.CREATING ? "created: " : "deleted: ") + name);
        }
    }

    private static DynamoException inUse(String detail) {
        return new DynamoException(
                ErrorType.RESOURCE_IN_USE, "Attempt to change a resource which is still in use: " + detail);
    }

    /** The error of a call on tables. That of a call on items is only "Requested resource not found". */
    public static DynamoException notFound(String tableName) {
        return new DynamoException(
                ErrorType.RESOURCE_NOT_FOUND, "Requested resource not found: Table: " + tableName + " not found");
    }

    /** In any status. */
    public @Nullable IndexDefinition index(String indexName) {
        for (IndexDefinition index : indexes) {
            if (index.name().equals(indexName)) {
                return index;
            }
        }
        return null;
    }

    /** The key in the bucket, for an item or a key that has been checked. */
    public ByteString storedKey(Item item) {
        return KeyFormat.key(keys.valuesOf(item));
    }

    /** Checks the keys of an item that a call puts, for the table and its indexes. */
    public void checkPut(Item item) {
        keys.checkItem(item);
        checkIndexKeys(null, item, false);
    }

    /**
     * Checks the keys of the indexes after an update. An item that is older than an index may break its rules, and is only refused if the update changes that key.
     *
     * @param old null if the item did not exist
     */
    public void checkUpdate(@Nullable Item old, Item updated) {
        checkIndexKeys(old, updated, true);
    }

    /** Of several indexes that refuse, DynamoDB names the first by name. */
    private void checkIndexKeys(@Nullable Item old, Item written, boolean byUpdate) {
        indexes.stream()
                .filter(index -> index.refusal(old, written, byUpdate) != null)
                .min(Comparator.comparing(IndexDefinition::name))
                .ifPresent(index -> {
                    throw validation(requireNonNull(index.refusal(old, written, byUpdate)));
                });
    }

    /** The expiry that a write of this item must state; null for none. It may lie in the past. */
    public @Nullable Instant expiryOf(Item item, Instant now) {
        String attribute = timeToLive.expiringAttribute();
        return attribute == null ? null : ItemExpiry.of(item, attribute, now);
    }

    /** What DynamoDB would charge for replacing one item by another. Null stands for an absent item. */
    public ConsumedCapacity capacityOfWrite(@Nullable Item old, @Nullable Item written) {
        ConsumedCapacity sum = ConsumedCapacity.ofTable(
                name,
                ConsumedCapacity.writeUnits(
                        Math.max(old == null ? 0 : old.size(), written == null ? 0 : written.size())));
        for (IndexDefinition index : indexes) {
            double units = index.writeUnits(keys, old, written);
            if (units > 0) {
                sum = sum.plus(ConsumedCapacity.ofIndex(name, index.name(), index.global(), units));
            }
        }
        return sum;
    }
}
