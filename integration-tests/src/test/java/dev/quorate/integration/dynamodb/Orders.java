package dev.quorate.integration.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.dynamodb.DynamoClient.Reply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/** Clients create orders and ship them, which moves them in a global index. */
final class Orders implements Workload {
    private final AtomicInteger numbers = new AtomicInteger();

    /** The last acknowledged phase of each order. */
    private final Map<String, String> phases = new ConcurrentHashMap<>();

    @Override
    public void prepare(DynamoClient gateway) {
        gateway.createTable("orders", ", {'AttributeName': 'phase', 'AttributeType': 'S'}", """
                , 'GlobalSecondaryIndexes': [{'IndexName': 'by-phase', 'Projection': {'ProjectionType': 'ALL'},
                  'KeySchema': [{'AttributeName': 'phase', 'KeyType': 'HASH'}, {'AttributeName': 'id', 'KeyType': 'RANGE'}]}]""");
    }

    @Override
    public boolean step(Supplier<DynamoClient> gateways, Random random) {
        String id = "order-" + numbers.incrementAndGet();
        return enter(gateways, id, "open") && enter(gateways, id, "shipped");
    }

    private boolean enter(Supplier<DynamoClient> gateways, String id, String phase) {
        Reply written = gateways.get()
                .call(
                        "PutItem",
                        "{'TableName': 'orders', 'Item': {'id': {'S': '%s'}, 'phase': {'S': '%s'}}}"
                                .formatted(id, phase));
        if (written.isTemporary()) {
            return false;
        }
        written.orFail();
        phases.put(id, phase);
        Reply found = gateways.get().call("Query", """
                {'TableName': 'orders', 'IndexName': 'by-phase', 'KeyConditionExpression': 'phase = :p AND id = :id',
                 'ExpressionAttributeValues': {':p': {'S': '%s'}, ':id': {'S': '%s'}}}""".formatted(phase, id));
        if (!found.isTemporary()) {
            assertThat(found.orFail().get("Count").asInt())
                    .as("%s among the %s orders", id, phase)
                    .isOne();
        }
        return true;
    }

    @Override
    public void check(DynamoClient gateway) {
        Map<String, String> indexed = new HashMap<>();
        for (String phase : List.of("open", "shipped")) {
            String start = "";
            do {
                JsonNode page = gateway.succeed("Query", """
                        {'TableName': 'orders', 'IndexName': 'by-phase', 'KeyConditionExpression': 'phase = :p', 'Limit': 100,
                         'ExpressionAttributeValues': {':p': {'S': '%s'}}%s}""".formatted(phase, start));
                page.get("Items")
                        .forEach(item -> indexed.merge(item.get("id").get("S").asString(), phase, String::concat));
                start = page.has("LastEvaluatedKey") ? ", 'ExclusiveStartKey': " + page.get("LastEvaluatedKey") : "";
            } while (!start.isEmpty());
        }
        // An order whose shipping had no answer may be in either phase, but in only one.
        phases.forEach((id, phase) -> assertThat(indexed.get(id)).as(id).isIn(phase, "shipped"));
    }
}
