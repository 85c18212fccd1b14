package dev.quorate.dynamodb.calls;

import dev.quorate.dynamodb.items.ConsumedCapacity;
import dev.quorate.dynamodb.items.Item;
import dev.quorate.dynamodb.requests.Json;
import dev.quorate.dynamodb.requests.Parameters;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** What the answer of a write reports beside items: {@code ConsumedCapacity} (DB12) and {@code ItemCollectionMetrics}. */
record WriteReports(ConsumedCapacity.Detail detail, boolean hasCollections) {
    private enum Metrics {
        SIZE,
        NONE
    }

    static WriteReports read(Parameters request) {
        return new WriteReports(
                ConsumedCapacity.Detail.read(request),
                request.choice("ReturnItemCollectionMetrics", Metrics.NONE) == Metrics.SIZE);
    }

    boolean hasCapacity() {
        return detail != ConsumedCapacity.Detail.NONE;
    }

    /** Writes the members for a call on one item. */
    void writeOne(JsonGenerator json, TableWrite write, @Nullable ConsumedCapacity capacity) {
        Json.writeMember(json, "ConsumedCapacity", capacity == null ? null : capacity.answer(detail));
        Json.writeMember(json, "ItemCollectionMetrics", isReported(write) ? collection(write.collectionKey()) : null);
    }

    /** The members for a batch or a transaction. They keep no item. */
    Json.Content ofAll(List<TableWrite> writes, List<ConsumedCapacity> parts, ConsumedCapacity.Form form) {
        Map<String, Set<Item>> collections = new TreeMap<>();
        for (TableWrite write : writes) {
            if (isReported(write)) {
                collections
                        .computeIfAbsent(write.table().name(), first -> new LinkedHashSet<>())
                        .add(write.collectionKey());
            }
        }
        Json.Content byTable = Json.object(json -> collections.forEach((table, keys) -> Json.writeMember(
                json,
                table,
                Json.list(keys.stream().map(WriteReports::collection).toList()))));
        return json -> {
            Json.writeMember(json, "ConsumedCapacity", ConsumedCapacity.answer(parts, detail, form));
            Json.writeMember(json, "ItemCollectionMetrics", collections.isEmpty() ? null : byTable);
        };
    }

    /** Only a table with a local index has item collections. */
    private boolean isReported(TableWrite write) {
        return hasCollections
                && write.changes()
                && write.table().indexes().stream().anyMatch(index -> !index.global());
    }

    /** The estimate is not measured. It warns of DynamoDB's limit of 10 GB, and a partition of Quorate should stay within this range. */
    private static Json.Content collection(Item key) {
        return Json.object(json -> {
            Json.writeMember(json, "ItemCollectionKey", key);
            json.writeName("SizeEstimateRangeGB").writeArray(new double[] {0, 1}, 0, 2);
        });
    }
}
