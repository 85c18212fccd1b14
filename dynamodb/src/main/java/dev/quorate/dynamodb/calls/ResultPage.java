package dev.quorate.dynamodb.calls;

import dev.quorate.dynamodb.expressions.Projection;
import dev.quorate.dynamodb.items.ConsumedCapacity;
import dev.quorate.dynamodb.items.Item;
import dev.quorate.dynamodb.requests.Json;
import dev.quorate.dynamodb.tables.ItemSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The answer of a query or a scan while it grows. Its limits count the items before the filter (DB10). */
final class ResultPage {
    /** As DynamoDB counts the sizes of items. The item that reaches it is the last. */
    private static final int MAX_READ_BYTES = 1 << 20;

    /** The JSON of small numbers is about six times their size, so only unusual items reach this first. */
    private static final int MAX_JSON_BYTES = 8 << 20;

    private final PageRequest request;
    private final ItemSource source;
    private final boolean needsTable;
    private final boolean copiesItems;
    private final List<byte[]> items = new ArrayList<>();
    private int count;
    private int scanned;
    private long jsonBytes;

    /** The sizes of the measured items, as the index projects them. */
    private long readBytes;

    /** What a local index would fetch from its table. */
    private long fetchedBytes;

    private double fetchedUnits;

    /** Copied items are parsed only if their JSON, which is never less than their size, could fill the page. */
    private final List<byte[]> unmeasured = new ArrayList<>();

    private long unmeasuredJsonBytes;

    ResultPage(PageRequest request, ItemSource source) {
        this.request = request;
        this.source = source;
        this.needsTable = request.needsTable(source);
        this.copiesItems = source.index() == null
                && request.expressions().condition() == null
                && request.expressions().projection() == null;
    }

    int itemsLeft() {
        return request.limit() - scanned;
    }

    long jsonBytes() {
        return jsonBytes;
    }

    boolean isFull() {
        if (readBytes + unmeasuredJsonBytes >= MAX_READ_BYTES) {
            measure();
        }
        return itemsLeft() == 0 || readBytes + fetchedBytes >= MAX_READ_BYTES || jsonBytes >= MAX_JSON_BYTES;
    }

    /** Returns false for an item that is not in the index, and so does not count. */
    boolean add(StoredItem stored) {
        if (copiesItems) {
            unmeasured.add(stored.json());
            unmeasuredJsonBytes += stored.json().length;
            keep(stored::json);
        } else {
            Item item = stored.parse();
            if (!source.contains(item)) {
                return false;
            }
            evaluate(item, stored);
        }
        scanned++;
        return true;
    }

    private void evaluate(Item item, StoredItem stored) {
        Item projected = source.project(item);
        readBytes += projected.size();
        if (needsTable) {
            fetchedBytes += item.size();
            fetchedUnits += ConsumedCapacity.readUnits(item.size(), request.consistent());
        }
        Item visible = needsTable ? item : projected;
        if (request.expressions().allows(visible)) {
            Projection projection = request.expressions().projection();
            boolean isWhole = projection == null
                    && visible.attributes().size() == item.attributes().size();
            keep(() -> isWhole ? stored.json() : Json.bytes(projection == null ? visible : projection.of(visible)));
        }
    }

    private void keep(Supplier<byte[]> item) {
        count++;
        if (request.select() != PageRequest.Select.COUNT) {
            byte[] json = item.get();
            items.add(json);
            jsonBytes += json.length;
        }
    }

    private void measure() {
        unmeasured.forEach(json -> readBytes += Item.fromStored(json).size());
        unmeasured.clear();
        unmeasuredJsonBytes = 0;
    }

    /** @param position the {@code LastEvaluatedKey}; null at the end */
    Json.Content answer(@Nullable Item position) {
        Json.Content capacity = request.detail() == ConsumedCapacity.Detail.NONE
                ? null
                : capacity().answer(request.detail());
        unmeasured.clear();
        return Json.object(json -> {
            Json.writeMember(
                    json,
                    "Items",
                    request.select() == PageRequest.Select.COUNT
                            ? null
                            : Json.list(items.stream().map(Json::raw).toList()));
            json.writeNumberProperty("Count", count);
            json.writeNumberProperty("ScannedCount", scanned);
            Json.writeMember(json, "LastEvaluatedKey", position);
            Json.writeMember(json, "ConsumedCapacity", capacity);
        });
    }

    private ConsumedCapacity capacity() {
        measure();
        return source.capacityOfRead(readBytes, request.consistent())
                .plus(ConsumedCapacity.ofTable(request.table(), fetchedUnits));
    }
}
