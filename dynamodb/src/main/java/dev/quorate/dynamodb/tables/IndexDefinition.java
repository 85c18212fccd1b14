package dev.quorate.dynamodb.tables;

import static dev.quorate.dynamodb.requests.DynamoException.invalidParameter;

import dev.quorate.dynamodb.items.AttributeValue;
import dev.quorate.dynamodb.items.ConsumedCapacity;
import dev.quorate.dynamodb.items.Item;
import dev.quorate.dynamodb.items.KeyAttribute;
import dev.quorate.dynamodb.items.KeySchema;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A global or a local secondary index. Its native index finds whole items, so the gateway checks the index's keys when it writes, and applies the projection when it
 * reads.
 *
 * @param included the {@code NonKeyAttributes} of the projection {@code INCLUDE}
 */
public record IndexDefinition(
        String name,
        boolean global,
        KeySchema keys,
        ProjectionType projection,
        List<String> included,
        Throughput throughput,
        Status status) {
    public enum ProjectionType {
        ALL,
        INCLUDE,
        KEYS_ONLY
    }

    public enum Status {
        CREATING,
        ACTIVE,
        DELETING
    }

    public IndexDefinition {
        included = List.copyOf(included);
    }

    IndexDefinition withStatus(Status changed) {
        return new IndexDefinition(name, global, keys, projection, included, throughput, changed);
    }

    /** @param change has only what a request names */
    IndexDefinition withThroughput(Throughput change, TableSettings.BillingMode mode) {
        if (mode == TableSettings.BillingMode.PAY_PER_REQUEST && change.provisions()) {
            throw invalidParameter("ProvisionedThroughput should not be specified for index: " + name
                    + " when BillingMode is PAY_PER_REQUEST");
        }
        Throughput changed = throughput.changedBy(change, mode);
        if (mode == TableSettings.BillingMode.PROVISIONED
                && global
                && status != Status.DELETING
                && !changed.provisions()) {
            throw invalidParameter("ProvisionedThroughput must be specified for index: " + name);
        }
        return new IndexDefinition(name, global, keys, projection, included, changed, status);
    }

    /** Whether calls on items treat both alike. */
    boolean hasSameForm(IndexDefinition other) {
        return equals(new IndexDefinition(
                other.name, other.global, other.keys, other.projection, other.included, throughput, status));
    }

    boolean projects(KeySchema tableKeys, String attribute) {
        return projection == ProjectionType.ALL
                || keys.has(attribute)
                || tableKeys.has(attribute)
                || included.contains(attribute);
    }

    /** What DynamoDB's index would hold of an item. */
    Item project(KeySchema tableKeys, Item item) {
        return projection == ProjectionType.ALL ? item : item.only(attribute -> projects(tableKeys, attribute));
    }

    /** As in DynamoDB, the index leaves out an older item whose key it would refuse. */
    boolean contains(Item item) {
        return keys.fits(item) && violation(item, false) == null;
    }

    /**
     * The message if the index refuses a write. An item that has broken its rules since before the index is only refused for a key that the write changes.
     *
     * @param old null for a put, and for an item that did not exist
     */
    @Nullable
    String refusal(@Nullable Item old, Item written, boolean byUpdate) {
        String violation = status == Status.DELETING ? null : violation(written, byUpdate);
        if (violation == null || old == null || violation(old, byUpdate) == null) {
            return violation;
        }
        return violation(
                written.only(attribute ->
                        keys.has(attribute) && !Objects.equals(old.get(attribute), written.get(attribute))),
                byUpdate);
    }

    /** The message about the first key attribute that is present and not allowed. */
    private @Nullable String violation(Item item, boolean byUpdate) {
        String ofPartition = violation(item, keys.partition(), KeySchema.MAX_PARTITION_BYTES, byUpdate);
        String found =
                ofPartition != null ? ofPartition : violation(item, keys.sort(), KeySchema.MAX_SORT_BYTES, byUpdate);
        return found != null || !keys.fits(item) ? found : NativeIndexes.violation(this, item);
    }

    private @Nullable String violation(Item item, List<KeyAttribute> attributes, int maxBytes, boolean byUpdate) {
        int bytes = 0;
        for (KeyAttribute attribute : attributes) {
            AttributeValue value = item.get(attribute.name());
            if (value == null) {
                continue;
            }
            if (value.type() != attribute.type()) {
                return "One or more parameter values were invalid: Type mismatch for Index Key %s Expected: %s Actual: %s IndexName: %s"
                        .formatted(attribute.name(), attribute.type(), value.type(), name);
            }
            int size = value.size();
            if (size == 0) {
                return "One or more parameter values are not valid. "
                        + (byUpdate
                                ? "The update expression attempted to update a secondary index key to a value that is not supported. "
                                        + attribute.cannotBeEmpty()
                                : "A value specified for a secondary index key is not supported. "
                                        + attribute.cannotBeEmpty() + " IndexName: " + name + ", IndexKey: "
                                        + attribute.name());
            }
            bytes += size;
            if (bytes > maxBytes) {
                return "One or more parameter values were invalid: Size limit exceeded for Index Key %s Actual Size: %d bytes Max Size: %d bytes IndexName: %s"
                        .formatted(attribute.name(), bytes, maxBytes, name);
            }
        }
        return null;
    }

    /** DynamoDB charges for the change of the entry. One that moves is a delete and a put. */
    double writeUnits(KeySchema tableKeys, @Nullable Item old, @Nullable Item written) {
        Item before = old != null && contains(old) ? project(tableKeys, old) : null;
        Item after = written != null && contains(written) ? project(tableKeys, written) : null;
        if (Objects.equals(before, after)) {
            return 0;
        }
        double removed = before == null ? 0 : ConsumedCapacity.writeUnits(before.size());
        double added = after == null ? 0 : ConsumedCapacity.writeUnits(after.size());
        return before != null && after != null && keys.valuesOf(before).equals(keys.valuesOf(after))
                ? Math.max(removed, added)
                : removed + added;
    }
}
