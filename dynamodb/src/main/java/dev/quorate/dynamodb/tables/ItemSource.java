package dev.quorate.dynamodb.tables;

import static dev.quorate.dynamodb.requests.DynamoException.validation;

import dev.quorate.dynamodb.items.ConsumedCapacity;
import dev.quorate.dynamodb.items.Item;
import dev.quorate.dynamodb.items.KeySchema;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a query or a scan reads: a table, or one of its indexes.
 *
 * @param index null for the table itself
 */
public record ItemSource(TableDefinition table, @Nullable IndexDefinition index) {
    /**
     * @param indexName null for the table itself
     * @throws DynamoException if the table has no such index, or it is still being built
     */
    public static ItemSource of(TableDefinition table, @Nullable String indexName) {
        if (indexName == null) {
            return new ItemSource(table, null);
        }
        IndexDefinition index = table.index(indexName);
        if (index == null || index.status() == IndexDefinition.Status.DELETING) {
            throw validation("The table does not have the specified index: " + indexName);
        }
        if (index.status() == IndexDefinition.Status.CREATING) {
            throw validation("Cannot read from backfilling global secondary index: " + indexName);
        }
        return new ItemSource(table, index);
    }

    /** The schema to which a key condition applies. */
    public KeySchema keys() {
        return index == null ? table.keys() : index.keys();
    }

    /** Whether an item of the table is in the index. The native index may also find older items whose keys DynamoDB's would leave out. */
    public boolean contains(Item item) {
        return index == null || index.contains(item);
    }

    /** The attributes that the index projects. Their size counts towards a page's 1 MB and its capacity. */
    public Item project(Item item) {
        return index == null ? item : index.project(table.keys(), item);
    }

    /** Those of the names that the index does not project. */
    public List<String> unprojected(Collection<String> attributes) {
        IndexDefinition read = index;
        return read == null
                ? List.of()
                : attributes.stream()
                        .filter(attribute -> !read.projects(table.keys(), attribute))
                        .toList();
    }

    /** The {@code LastEvaluatedKey} of a page that ends with this item. */
    public Item positionOf(Item item) {
        return item.only(this::isKey);
    }

    private boolean isKey(String attribute) {
        return table.keys().has(attribute) || keys().has(attribute);
    }

    /** Checks that an {@code ExclusiveStartKey} has the keys of the table and the index, and nothing else. */
    public void checkStartKey(Item start) {
        if (!table.keys().fits(start)
                || !keys().fits(start)
                || !start.attributes().keySet().stream().allMatch(this::isKey)) {
            throw validation("The provided starting key is invalid");
        }
        table.keys().checkValues(table.keys().valuesOf(start));
        keys().checkValues(keys().valuesOf(start));
    }

    /** @param bytes the size of all that a page has read, as projected and before the filter */
    public ConsumedCapacity capacityOfRead(long bytes, boolean consistent) {
        double units = ConsumedCapacity.readUnits(bytes, consistent);
        return index == null
                ? ConsumedCapacity.ofTable(table.name(), units)
                : ConsumedCapacity.ofIndex(table.name(), index.name(), index.global(), units);
    }

    /** Whether a later definition of that name is still of this table, and has this index. */
    public boolean isIn(TableDefinition later) {
        return later.id().equals(table.id())
                && (index == null || later.indexes().stream().anyMatch(index::hasSameForm));
    }
}
