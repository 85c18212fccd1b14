package dev.quorate.integration.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.dynamodb.DynamoClient.Reply;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/** Clients move money with transactions. Each is sent with its token until it has an answer, and then once more. The payer's item counts those that commit. */
final class Bank implements Workload {
    private static final int ACCOUNTS = 5;
    private static final int FIRST_BALANCE = 100;
    private static final String AUDIT = IntStream.range(0, ACCOUNTS)
            .mapToObj(account -> "{'Get': {" + item(account) + "}}")
            .collect(Collectors.joining(", ", "{'TransactItems': [", "]}"));

    private final AtomicLong committed = new AtomicLong();

    @Override
    public void prepare(DynamoClient gateway) {
        gateway.createTable("accounts");
        for (int account = 0; account < ACCOUNTS; account++) {
            gateway.succeed(
                    "PutItem",
                    "{'TableName': 'accounts', 'Item': {'id': {'S': '%d'}, 'balance': {'N': '%d'}, 'payments': {'N': '0'}}}"
                            .formatted(account, FIRST_BALANCE));
        }
    }

    @Override
    public boolean step(Supplier<DynamoClient> gateways, Random random) {
        int payer = random.nextInt(ACCOUNTS);
        String transfer = """
                {'ClientRequestToken': '%s', 'TransactItems': [
                 {'Update': {%s, 'UpdateExpression': 'SET balance = balance - :n ADD payments :one', 'ConditionExpression': 'balance >= :n',
                             'ExpressionAttributeValues': {':n': {'N': '%4$d'}, ':one': {'N': '1'}}}},
                 {'Update': {%s, 'UpdateExpression': 'ADD balance :n', 'ExpressionAttributeValues': {':n': {'N': '%4$d'}}}}]}""".formatted(
                        UUID.randomUUID(),
                        item(payer),
                        item((payer + random.nextInt(1, ACCOUNTS)) % ACCOUNTS),
                        random.nextInt(1, 60));
        Reply reply = decided(gateways, "TransactWriteItems", transfer);
        if (reply.outcome().equals("TransactionCanceledException")) {
            assertThat(reply.json().findValuesAsString("Code")).containsExactly("ConditionalCheckFailed", "None");
            return false;
        }
        reply.orFail();
        long known = committed.incrementAndGet();
        decided(gateways, "TransactWriteItems", transfer).orFail();
        assertThat(audit(decided(gateways, "TransactGetItems", AUDIT).orFail())).isGreaterThanOrEqualTo(known);
        return true;
    }

    @Override
    public void check(DynamoClient gateway) {
        assertThat(audit(gateway.succeed("TransactGetItems", AUDIT)))
                .as("payments, each of which was sent at least twice")
                .isEqualTo(committed.get());
    }

    /** Returns the number of payments. */
    private static long audit(JsonNode answer) {
        List<JsonNode> accounts = answer.findValues("Item");
        List<Long> balances = accounts.stream()
                .map(account -> Workload.number(account, "balance"))
                .toList();
        assertThat(balances).hasSize(ACCOUNTS).allMatch(balance -> balance >= 0);
        assertThat(balances.stream().mapToLong(Long::longValue).sum())
                .as("the total of %s", balances)
                .isEqualTo(ACCOUNTS * FIRST_BALANCE);
        return accounts.stream()
                .mapToLong(account -> Workload.number(account, "payments"))
                .sum();
    }

    private static Reply decided(Supplier<DynamoClient> gateways, String operation, String json) {
        return await(operation)
                .pollInSameThread()
                .until(() -> gateways.get().call(operation, json), reply -> !reply.isTemporary());
    }

    private static String item(int account) {
        return "'TableName': 'accounts', 'Key': {'id': {'S': '" + account + "'}}";
    }
}
