package dev.quorate.benchmarks.compare;

import static java.util.stream.Collectors.joining;

import dev.quorate.benchmarks.load.LoadOptions;
import java.util.Base64;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/** The requests for one table of the comparison with emulators of DynamoDB. Items count from 0, and each has its key and one string. */
final class DynamoTable {
    static final int TRANSACTION_ITEMS = 4;

    /** @param minAnswerBytes a shorter answer lacks items, and counts as a failure */
    record Request(String operation, String body, long minAnswerBytes) {}

    /**
     * @param batchItems also the items of a partition, in a table with a sort key
     * @param pageItems those that a query or scan asks for
     */
    record Shape(int valueBytes, int batchItems, int pageItems) {}

    private final String name;
    private final Shape shape;
    private final long items;
    private final boolean hasSortKey;
    private final String value;

    /** @param minItems is rounded up to whole batches */
    DynamoTable(String name, Shape shape, long minItems, boolean hasSortKey) {
        this.name = name;
        this.shape = shape;
        this.items = (minItems + shape.batchItems - 1) / shape.batchItems * shape.batchItems;
        this.hasSortKey = hasSortKey;
        this.value = Base64.getEncoder()
                .encodeToString(LoadOptions.value(shape.valueBytes))
                .substring(0, shape.valueBytes);
    }

    long items() {
        return items;
    }

    int valueBytes() {
        return shape.valueBytes;
    }

    Request create() {
        String fields = hasSortKey ? """
                "KeySchema":[{"AttributeName":"pk","KeyType":"HASH"},{"AttributeName":"sk","KeyType":"RANGE"}],
                "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"S"},{"AttributeName":"sk","AttributeType":"N"}]""" : """
                "KeySchema":[{"AttributeName":"pk","KeyType":"HASH"}],
                "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"S"}]""";
        return request("CreateTable", fields + ",\"BillingMode\":\"PAY_PER_REQUEST\"", 0);
    }

    Request get(long item) {
        return request("GetItem", "\"ConsistentRead\":true,\"Key\":{" + key(item) + "}", 1);
    }

    Request put(long item) {
        return new Request("PutItem", inTable(item(item)), 0);
    }

    Request update(long item) {
        return new Request("UpdateItem", increment(item), 0);
    }

    /** For the partition of that item. */
    Request query(long item) {
        return page(
                "Query",
                "\"KeyConditionExpression\":\"pk = :pk\",\"ExpressionAttributeValues\":{\":pk\":" + partitionKey(item)
                        + "},");
    }

    /** The first page, which is full in every server. */
    Request scan() {
        return page("Scan", "");
    }

    Request batchGet(long item) {
        String keys = around(item, shape.batchItems, each -> "{" + key(each) + "}");
        return batch(
                "BatchGetItem",
                "{\"ConsistentRead\":true,\"Keys\":" + keys + "}",
                (long) shape.batchItems * shape.valueBytes);
    }

    Request batchWrite(long item) {
        return batch(
                "BatchWriteItem", around(item, shape.batchItems, each -> "{\"PutRequest\":{" + item(each) + "}}"), 0);
    }

    Request transaction(long item) {
        return transaction(around(item, TRANSACTION_ITEMS, this::updateAction));
    }

    /** Updates item 0 and one other. */
    Request busyTransaction(long item) {
        return transaction("[" + updateAction(0) + "," + updateAction(Math.max(1, item)) + "]");
    }

    private static Request transaction(String actions) {
        return new Request("TransactWriteItems", "{\"TransactItems\":" + actions + "}", 0);
    }

    private String updateAction(long item) {
        return "{\"Update\":" + increment(item) + "}";
    }

    private String increment(long item) {
        return inTable("\"Key\":{" + key(item)
                + "},\"UpdateExpression\":\"ADD hits :one\",\"ExpressionAttributeValues\":{\":one\":{\"N\":\"1\"}}");
    }

    private Request page(String operation, String fields) {
        return request(operation, fields + "\"ConsistentRead\":true,\"Limit\":" + shape.pageItems, shape.pageItems);
    }

    private Request batch(String operation, String requests, long minAnswerBytes) {
        return new Request(operation, "{\"RequestItems\":{\"" + name + "\":" + requests + "}}", minAnswerBytes);
    }

    private Request request(String operation, String fields, int answerItems) {
        return new Request(operation, inTable(fields), (long) answerItems * shape.valueBytes);
    }

    private String inTable(String fields) {
        return "{\"TableName\":\"" + name + "\"," + fields + "}";
    }

    /** A JSON array for the group of so many items in which this one lies. */
    private String around(long item, int count, LongFunction<String> element) {
        long first = Math.min(item - item % count, items - count);
        return LongStream.range(first, first + count).mapToObj(element).collect(joining(",", "[", "]"));
    }

    private String item(long item) {
        return "\"Item\":{" + key(item) + ",\"v\":{\"S\":\"" + value + "\"}}";
    }

    private String key(long item) {
        return "\"pk\":" + partitionKey(item) + (hasSortKey ? ",\"sk\":{\"N\":\"" + item + "\"}" : "");
    }

    private String partitionKey(long item) {
        return "{\"S\":\"k" + (hasSortKey ? item / shape.batchItems : item) + "\"}";
    }
}
