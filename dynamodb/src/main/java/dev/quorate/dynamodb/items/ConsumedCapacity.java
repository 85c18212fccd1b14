package dev.quorate.dynamodb.items;

import dev.quorate.dynamodb.requests.Json;
import dev.quorate.dynamodb.requests.Parameters;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The units that DynamoDB would charge a call for one table and its indexes. They are only reported, and limit nothing. */
public record ConsumedCapacity(
        String tableName,
        double tableUnits,
        SortedMap<String, Double> globalUnits,
        SortedMap<String, Double> localUnits) {
    private static final int READ_UNIT_BYTES = 4096;
    private static final int WRITE_UNIT_BYTES = 1024;

    /** The parameter {@code ReturnConsumedCapacity}. */
    public enum Detail {
        INDEXES,
        TOTAL,
        NONE;

        public static Detail read(Parameters request) {
            return request.choice("ReturnConsumedCapacity", NONE);
        }
    }

    /** The answer of a transaction repeats each figure as units of reading or of writing. */
    public enum Form {
        PLAIN,
        TRANSACTIONAL_READ,
        TRANSACTIONAL_WRITE
    }

    public static ConsumedCapacity ofTable(String tableName, double units) {
        return new ConsumedCapacity(tableName, units, Collections.emptySortedMap(), Collections.emptySortedMap());
    }

    public static ConsumedCapacity ofIndex(String tableName, String indexName, boolean global, double units) {
        SortedMap<String, Double> one = Collections.unmodifiableSortedMap(new TreeMap<>(Map.of(indexName, units)));
        SortedMap<String, Double> none = Collections.emptySortedMap();
        return new ConsumedCapacity(tableName, 0, global ? one : none, global ? none : one);
    }

    /** @param bytes the size of one item, which is 0 if it is absent; or that of all items of a page, before the filter */
    public static double readUnits(long bytes, boolean consistent) {
        return wholeUnits(bytes, READ_UNIT_BYTES) / (consistent ? 1 : 2);
    }

    public static double writeUnits(long bytes) {
        return wholeUnits(bytes, WRITE_UNIT_BYTES);
    }

    private static double wholeUnits(long bytes, int unitBytes) {
        return Math.max(1, Math.ceil((double) bytes / unitBytes));
    }

    /** In a transaction, the table costs twice as much, and its indexes the same. */
    public ConsumedCapacity inTransaction() {
        return new ConsumedCapacity(tableName, 2 * tableUnits, globalUnits, localUnits);
    }

    /** @param other is of the same table */
    public ConsumedCapacity plus(ConsumedCapacity other) {
        return new ConsumedCapacity(
                tableName,
                tableUnits + other.tableUnits,
                sum(globalUnits, other.globalUnits),
                sum(localUnits, other.localUnits));
    }

    private static SortedMap<String, Double> sum(SortedMap<String, Double> first, SortedMap<String, Double> second) {
        SortedMap<String, Double> sum = new TreeMap<>(first);
        second.forEach((index, units) -> sum.merge(index, units, Double::sum));
        return Collections.unmodifiableSortedMap(sum);
    }

    public double total() {
        return tableUnits
                + Stream.concat(globalUnits.values().stream(), localUnits.values().stream())
                        .mapToDouble(Double::doubleValue)
                        .sum();
    }

    /** The member {@code ConsumedCapacity} of a call on one table; null if it was not asked for. */
    public Json.@Nullable Content answer(Detail detail) {
        return detail == Detail.NONE ? null : content(detail, Form.PLAIN);
    }

    /** That of a batch or a transaction, which lists the sum of each table; null if it was not asked for. */
    public static Json.@Nullable Content answer(Collection<ConsumedCapacity> parts, Detail detail, Form form) {
        if (detail == Detail.NONE) {
            return null;
        }
        SortedMap<String, ConsumedCapacity> byTable = new TreeMap<>();
        parts.forEach(part -> byTable.merge(part.tableName, part, ConsumedCapacity::plus));
        return Json.list(
                byTable.values().stream().map(sum -> sum.content(detail, form)).toList());
    }

    private Json.Content content(Detail detail, Form form) {
        return Json.object(json -> {
            json.writeStringProperty("TableName", tableName);
            units(total(), form).writeTo(json);
            if (detail == Detail.INDEXES) {
                Json.writeMember(json, "Table", Json.object(units(tableUnits, form)));
                Json.writeMember(json, "GlobalSecondaryIndexes", indexes(globalUnits, form));
                Json.writeMember(json, "LocalSecondaryIndexes", indexes(localUnits, form));
            }
        });
    }

    private static Json.@Nullable Content indexes(SortedMap<String, Double> byIndex, Form form) {
        return byIndex.isEmpty()
                ? null
                : Json.object(json -> byIndex.forEach(
                        (index, units) -> Json.writeMember(json, index, Json.object(units(units, form)))));
    }

    private static Json.Content units(double units, Form form) {
        return json -> {
            json.writeNumberProperty("CapacityUnits", units);
            if (form != Form.PLAIN) {
                json.writeNumberProperty(
                        form == Form.TRANSACTIONAL_READ ? "ReadCapacityUnits" : "WriteCapacityUnits", units);
            }
        };
    }
}
