package dev.quorate.dynamodb.calls;

import static dev.quorate.dynamodb.calls.VirtualCalls.json;
import static dev.quorate.dynamodb.calls.VirtualCalls.keyOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.dynamodb.comparison.Answer;
import dev.quorate.gateway.MemoryStore;
import dev.quorate.gateway.store.Key;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

class QueriesTest {
    private static final String QUERY =
            "'TableName':'things','KeyConditionExpression':'pk = :p','ExpressionAttributeValues':{':p':{'S':'p'}}";

    private final VirtualCalls calls = new VirtualCalls().withThings();

    private List<JsonNode> pagesOf(String operation, String members) {
        List<JsonNode> pages = new ArrayList<>(List.of(calls.ok(operation, "{" + members + "}")));
        while (pages.get(pages.size() - 1).has("LastEvaluatedKey")) {
            pages.add(calls.ok(
                    operation,
                    "{" + members + ",'ExclusiveStartKey':"
                            + pages.get(pages.size() - 1).get("LastEvaluatedKey") + "}"));
        }
        return pages;
    }

    private void delayEachPageBy(Duration delay) {
        calls.store.network = new MemoryStore.Network() {
            @Override
            public <T> CompletableFuture<T> carry(boolean isWrite, List<Key> keys, Supplier<T> effect) {
                return CompletableFuture.supplyAsync(
                        effect, task -> calls.loop.after(keys.get(0).name().length == 0 ? delay.toNanos() : 0, task));
            }
        };
    }

    @Test
    void theLimitCountsBeforeTheFilterHoweverShortTheNodesPagesAre() {
        IntStream.range(0, 10).forEach(i -> calls.put(i, i == 1 ? ",'n':{'N':'1'}" : ""));
        calls.pages.pageEntries = 2;

        List<JsonNode> pages =
                pagesOf("Query", QUERY + ",'Limit':5,'FilterExpression':'attribute_exists(n)','Select':'COUNT'");

        assertThat(pages)
                .containsExactly(
                        json("{'Count':1,'ScannedCount':5,'LastEvaluatedKey':{" + keyOf(4) + "}}"),
                        json("{'Count':0,'ScannedCount':5,'LastEvaluatedKey':{" + keyOf(9) + "}}"),
                        json("{'Count':0,'ScannedCount':0}"));
    }

    /** The JSON of a binary is a third longer than its size. */
    @ParameterizedTest
    @ValueSource(strings = {"", ",'Select':'COUNT'", ",'ProjectionExpression':'sk'"})
    void aPageEndsWithTheItemThatReachesOneMegabyteAsDynamoDbCountsIt(String members) {
        IntStream.range(10, 25)
                .forEach(i ->
                        calls.put(i, ",'b':{'B':'" + Base64.getEncoder().encodeToString(new byte[100_000]) + "'}"));

        assertThat(pagesOf("Query", QUERY + members))
                .extracting(page -> page.get("Count").asInt())
                .containsExactly(11, 4);
    }

    @Test
    void onlyProjectedAttributesCountTowardsThePageOfAnIndex() {
        IntStream.range(0, 5).forEach(i -> calls.put(i, ",'tag':{'S':'t'},'s':{'S':'" + "x".repeat(400_000) + "'}"));

        JsonNode page =
                calls.ok("Scan", "{'TableName':'things','IndexName':'by-tag','ReturnConsumedCapacity':'TOTAL'}");

        assertThat(page.get("Items")).hasSize(5).allMatch(item -> !item.has("s"));
        assertThat(page.at("/ConsumedCapacity/CapacityUnits").asDouble()).isEqualTo(0.5);
    }

    @Test
    void aGlobalIndexRefusesAttributesThatItDoesNotProject() {
        String query =
                "{'TableName':'things','IndexName':'by-tag','KeyConditionExpression':'tag = :t','ExpressionAttributeValues':{':t':{'S':'t'}},";

        assertThat(calls.call("Query", query + "'ProjectionExpression':'sk, n'}")
                        .message())
                .endsWith("Global secondary index by-tag does not project [n]");
        assertThat(calls.call("Query", query + "'FilterExpression':'n = :t'}").message())
                .endsWith("does not project one or more filter attributes: [n]");
    }

    @Test
    void aLocalIndexFetchesThemFromItsTable() {
        calls.ok("CreateTable", """
                {'TableName':'local','BillingMode':'PAY_PER_REQUEST',
                 'AttributeDefinitions':[{'AttributeName':'pk','AttributeType':'S'},{'AttributeName':'sk','AttributeType':'S'},{'AttributeName':'n','AttributeType':'N'}],
                 'KeySchema':[{'AttributeName':'pk','KeyType':'HASH'},{'AttributeName':'sk','KeyType':'RANGE'}],
                 'LocalSecondaryIndexes':[{'IndexName':'by-n','Projection':{'ProjectionType':'KEYS_ONLY'},
                   'KeySchema':[{'AttributeName':'pk','KeyType':'HASH'},{'AttributeName':'n','KeyType':'RANGE'}]}]}""");
        IntStream.of(10, 9)
                .forEach(n -> calls.ok(
                        "PutItem",
                        "{'TableName':'local','Item':{" + keyOf(n) + ",'n':{'N':'" + n + "'},'s':{'S':'of " + n
                                + "'}}}"));

        JsonNode page = calls.ok(
                "Query",
                "{" + QUERY.replace("things", "local")
                        + ",'IndexName':'by-n','ProjectionExpression':'s','ReturnConsumedCapacity':'TOTAL'}");

        assertThat(page.get("Items")).isEqualTo(json("[{'s':{'S':'of 9'}},{'s':{'S':'of 10'}}]"));
        assertThat(page.at("/ConsumedCapacity/CapacityUnits").asDouble()).isEqualTo(1.5);
    }

    @Test
    void aSlowQueryEndsAtItsDeadlineWithWhatItHas() {
        IntStream.range(0, 5).forEach(i -> calls.put(i, ""));
        calls.pages.pageEntries = 1;
        delayEachPageBy(Duration.ofSeconds(9));

        assertThat(pagesOf("Query", QUERY))
                .extracting(page -> page.get("Count").asInt())
                .containsExactly(3, 2);
        calls.pages.pageEntries = 0;
        assertThat(calls.call("Query", "{" + QUERY + "}").error()).isEqualTo("ThrottlingException");
    }

    @Test
    void aSlowScanOfASparseIndexGetsAheadWithoutAnItem() {
        IntStream.range(0, 10).forEach(i -> calls.put(i, i == 7 ? ",'tag':{'S':'t'}" : ""));
        calls.pages.pageEntries = 1;
        delayEachPageBy(Duration.ofSeconds(9));

        List<JsonNode> pages = pagesOf("Scan", "'TableName':'things','IndexName':'by-tag'");

        assertThat(pages).hasSize(4);
        assertThat(pages.stream().flatMap(page -> page.get("Items").valueStream()))
                .containsExactly(calls.stored(7));
    }

    @Test
    void costlyItemsLetOtherClientsInAndEndAtTheDeadline() {
        IntStream.range(0, 10).forEach(i -> calls.put(i, ""));
        calls.workOfItem = Duration.ofMillis(20);

        CompletableFuture<Answer> slow = calls.start("Query", "{" + QUERY + "}");
        calls.put("meanwhile", "");

        assertThat(slow).isNotDone();
        calls.workOfItem = Duration.ofSeconds(9);
        JsonNode page = calls.await(slow).body();
        assertThat(page.get("Items")).hasSizeBetween(4, 9).endsWith(page.get("LastEvaluatedKey"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Query", "Scan"})
    void neverMixesTheItemsOfATableAndOfItsSuccessor(String operation) {
        String request = operation.equals("Query") ? "{" + QUERY + "}" : "{'TableName':'things'}";
        IntStream.range(0, 2).forEach(i -> calls.put(i, ",'old':{'NULL':true}"));
        calls.pages.pageEntries = 1;
        delayEachPageBy(Duration.ofMillis(200));
        CompletableFuture<Answer> answer = calls.start(operation, request);
        calls.loop.runFor(Duration.ofMillis(201));

        VirtualCalls other = calls.another(1);
        other.ok("DeleteTable", "{'TableName':'things'}");
        other.withThings();
        IntStream.range(0, 2).forEach(i -> other.put(i, ""));

        assertThat(calls.await(answer).error()).as("%s", answer).isEqualTo("ThrottlingException");
        assertThat(calls.ok(operation, request).get("Items"))
                .containsExactlyInAnyOrder(calls.stored(0), calls.stored(1));
    }

    @Test
    void stopsReadingOnceItsClientIsGone() {
        IntStream.range(0, 5).forEach(i -> calls.put(i, ""));
        calls.pages.pageEntries = 1;
        delayEachPageBy(Duration.ofSeconds(1));
        CompletableFuture<Answer> answer = calls.start("Query", "{" + QUERY + "}");

        calls.isGone = true;
        calls.loop.runFor(Duration.ofSeconds(1));

        assertThat(answer).isDone();
        assertThat(calls.log).isEmpty();
    }

    @Test
    void aStartingKeyOfAnotherSegmentIsRefused() {
        calls.put("a", "");

        assertThat(IntStream.range(0, 3)
                        .mapToObj(i -> calls.call(
                                "Scan",
                                "{'TableName':'things','TotalSegments':3,'Segment':" + i + ",'ExclusiveStartKey':{"
                                        + keyOf("a") + "}}")))
                .filteredOn(answer -> answer.message().contains("Please use ExclusiveStartKey with correct Segment"))
                .hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 7, 1_000_000})
    void segmentsCoverAllHashesAndDivideNoPartition(int total) {
        assertThat(new Pages.Segment(0, total).firstHash()).containsOnly(0);
        assertThat(new Pages.Segment(total - 1, total).lastHash()).containsOnly(-1);
        for (int number = Math.max(1, total - 10); number < total; number++) {
            BigInteger first = new BigInteger(1, new Pages.Segment(number, total).firstHash());
            assertThat(new BigInteger(1, new Pages.Segment(number - 1, total).lastHash()))
                    .isEqualTo(first.subtract(BigInteger.ONE));
            assertThat(first.getLowestSetBit()).isGreaterThanOrEqualTo(96);
        }
    }
}
