package example;

import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromB;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromN;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.dynamodb.DynamoDbAsyncClient;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.*;

/** AWS's SDK for Java, with its blocking and its asynchronous client. Both take the endpoint from the environment, and verify the checksum of each answer. */
public final class AwsSdk {
    private static final String TABLE = "events-" + UUID.randomUUID();
    private static final DynamoDbClient CLIENT = DynamoDbClient.create();

    public static void main(String[] arguments) {
        createTable();
        items();
        batchesPagesAndAnIndex();
        transactions();
        CLIENT.deleteTable(table -> table.tableName(TABLE));
        assert !CLIENT.listTables().tableNames().contains(TABLE);
        CLIENT.close();
    }

    private static void createTable() {
        CLIENT.createTable(table -> table.tableName(TABLE)
                .provisionedThroughput(rate -> rate.readCapacityUnits(5L).writeCapacityUnits(5L))
                .attributeDefinitions(attribute("device", "S"), attribute("seq", "N"), attribute("kind", "S"))
                .keySchema(schema("device"))
                .globalSecondaryIndexes(index -> index.indexName("by-kind")
                        .keySchema(schema("kind"))
                        .provisionedThroughput(rate -> rate.readCapacityUnits(5L).writeCapacityUnits(5L))
                        .projection(projection -> projection.projectionType(ProjectionType.ALL))));
        TableDescription table = CLIENT.waiter().waitUntilTableExists(it -> it.tableName(TABLE)).matched().response().orElseThrow().table();
        assert table.keySchema().equals(schema("device")) && table.provisionedThroughput().readCapacityUnits() == 5 : table;
    }

    private static void items() {
        Map<String, AttributeValue> item = Map.of("device", fromS("camera"), "seq", fromN("1"), "image", fromB(SdkBytes.fromByteArray(new byte[300_000])));
        try (DynamoDbAsyncClient async = DynamoDbAsyncClient.create()) {
            async.putItem(put -> put.tableName(TABLE).item(item)).join();
            GetItemResponse found = async.getItem(get -> get.tableName(TABLE).key(key("camera", 1))).join();
            assert found.item().equals(item) && !found.responseMetadata().requestId().equals("UNKNOWN");
        }
        UpdateItemRequest once = UpdateItemRequest.builder()
                .tableName(TABLE)
                .key(key("camera", 1))
                .updateExpression("SET seen = :one REMOVE image")
                .conditionExpression("attribute_not_exists(seen)")
                .expressionAttributeValues(Map.of(":one", fromN("1")))
                .returnValues(ReturnValue.UPDATED_NEW)
                .returnValuesOnConditionCheckFailure(ReturnValuesOnConditionCheckFailure.ALL_OLD)
                .build();
        assert CLIENT.updateItem(once).attributes().equals(Map.of("seen", fromN("1")));
        assert thrown(ConditionalCheckFailedException.class, () -> CLIENT.updateItem(once)).item().containsKey("seen");
    }

    private static void batchesPagesAndAnIndex() {
        List<Integer> numbers = IntStream.range(-5, 20).boxed().toList();
        List<WriteRequest> puts = numbers.stream()
                .map(seq -> Map.of("device", fromS("door"), "seq", fromN(seq.toString()), "kind", fromS("opened")))
                .map(item -> WriteRequest.builder().putRequest(put -> put.item(item)).build())
                .toList();
        assert CLIENT.batchWriteItem(batch -> batch.requestItems(Map.of(TABLE, puts))).unprocessedItems().isEmpty();
        assert queried(null, "device", "door").equals(numbers);
        assert queried("by-kind", "kind", "opened").equals(numbers);
        assert CLIENT.scanPaginator(scan -> scan.tableName(TABLE).limit(4)).items().stream().count() == numbers.size() + 1;
        KeysAndAttributes keys = KeysAndAttributes.builder().keys(numbers.stream().map(seq -> key("door", seq)).toList()).build();
        assert CLIENT.batchGetItem(batch -> batch.requestItems(Map.of(TABLE, keys))).responses().get(TABLE).size() == numbers.size();
    }

    private static List<Integer> queried(String index, String name, String value) {
        return CLIENT.queryPaginator(query -> query.tableName(TABLE).indexName(index).limit(4)
                        .keyConditionExpression(name + " = :v")
                        .expressionAttributeValues(Map.of(":v", fromS(value))))
                .items().stream().map(item -> Integer.valueOf(item.get("seq").n())).toList();
    }

    private static void transactions() {
        create(1, 2);
        List<CancellationReason> reasons = thrown(TransactionCanceledException.class, () -> create(3, 2)).cancellationReasons();
        assert reasons.stream().map(CancellationReason::code).toList().equals(List.of("None", "ConditionalCheckFailed")) : reasons;
        List<TransactGetItem> gets = Stream.of(2, 3).map(seq -> TransactGetItem.builder().get(get -> get.tableName(TABLE).key(key("lamp", seq))).build()).toList();
        List<ItemResponse> found = CLIENT.transactGetItems(read -> read.transactItems(gets)).responses();
        assert found.get(0).item().equals(key("lamp", 2)) && !found.get(1).hasItem() : found;
    }

    private static void create(Integer... numbers) {
        CLIENT.transactWriteItems(write -> write.transactItems(Stream.of(numbers)
                .map(seq -> TransactWriteItem.builder()
                        .put(put -> put.tableName(TABLE).item(key("lamp", seq)).conditionExpression("attribute_not_exists(seq)"))
                        .build())
                .toList()));
    }

    private static Map<String, AttributeValue> key(String device, int seq) {
        return Map.of("device", fromS(device), "seq", fromN(Integer.toString(seq)));
    }

    private static AttributeDefinition attribute(String name, String type) {
        return AttributeDefinition.builder().attributeName(name).attributeType(type).build();
    }

    private static List<KeySchemaElement> schema(String partition) {
        return List.of(
                KeySchemaElement.builder().attributeName(partition).keyType(KeyType.HASH).build(),
                KeySchemaElement.builder().attributeName("seq").keyType(KeyType.RANGE).build());
    }

    private static <E extends Exception> E thrown(Class<E> type, Runnable call) {
        try {
            call.run();
        } catch (DynamoDbException failure) {
            if (type.isInstance(failure)) {
                return type.cast(failure);
            }
            throw failure;
        }
        throw new AssertionError("no " + type.getSimpleName());
    }
}
