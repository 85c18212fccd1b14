package dev.quorate.integration.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.dynamodb.DynamoClient.Reply;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Clients read a number, and write the next on the condition that it is unchanged. */
final class Counter implements Workload {
    private static final String ITEM = "'TableName': 'counters', 'Key': {'id': {'S': 'one'}}";

    private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<Long> unknown = ConcurrentHashMap.newKeySet();
    private final AtomicLong highest = new AtomicLong();

    @Override
    public void prepare(DynamoClient gateway) {
        gateway.createTable("counters");
        gateway.succeed("PutItem", "{'TableName': 'counters', 'Item': {'id': {'S': 'one'}, 'n': {'N': '0'}}}");
    }

    @Override
    public boolean step(Supplier<DynamoClient> gateways, Random random) {
        long before = highest.get();
        Reply read = gateways.get().call("GetItem", "{" + ITEM + "}");
        if (read.isTemporary()) {
            return false;
        }
        long seen = Workload.number(read.orFail().get("Item"), "n");
        assertThat(seen).as("a read after an acknowledged write").isGreaterThanOrEqualTo(before);
        Reply written = gateways.get().call("UpdateItem", """
                {%s, 'UpdateExpression': 'ADD n :one', 'ConditionExpression': 'n = :seen',
                 'ExpressionAttributeValues': {':one': {'N': '1'}, ':seen': {'N': '%d'}}}""".formatted(ITEM, seen));
        if (written.isUnknown()) {
            unknown.add(seen + 1);
        }
        if (written.isTemporary() || written.outcome().equals("ConditionalCheckFailedException")) {
            return false;
        }
        written.orFail();
        assertThat(acknowledged.add(seen + 1))
                .as("only one client writes %d", seen + 1)
                .isTrue();
        highest.accumulateAndGet(seen + 1, Math::max);
        return true;
    }

    @Override
    public void check(DynamoClient gateway) {
        long last = Workload.number(gateway.succeed("GetItem", "{" + ITEM + "}").get("Item"), "n");
        assertThat(last).isGreaterThanOrEqualTo(highest.get());
        for (long n = 1; n <= last; n++) {
            assertThat(acknowledged.contains(n) || unknown.contains(n))
                    .as("%d is no write that was refused", n)
                    .isTrue();
        }
    }
}
