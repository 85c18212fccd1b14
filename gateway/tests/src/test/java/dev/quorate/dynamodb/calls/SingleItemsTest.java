package dev.quorate.dynamodb.calls;

import static dev.quorate.dynamodb.calls.VirtualCalls.json;
import static dev.quorate.dynamodb.calls.VirtualCalls.keyOf;
import static dev.quorate.dynamodb.calls.VirtualCalls.storedKeyOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.dynamodb.comparison.Answer;
import dev.quorate.gateway.RefusingNetwork;
import dev.quorate.gateway.store.Value;
import dev.quorate.sdk.QuorateException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SingleItemsTest {
    private static final String OF_A = "'TableName':'things','Key':{" + keyOf("a") + "}";
    private static final String ADD_ONE = "{" + OF_A
            + ",'UpdateExpression':'ADD n :one','ExpressionAttributeValues':{':one':{'N':'1'}},'ReturnValues':'UPDATED_NEW'}";

    private final VirtualCalls calls = new VirtualCalls().withThings();

    @Test
    void aGetCopiesTheStoredBytesWithoutParsingThem() {
        calls.store.put(storedKeyOf("a"), new Value("{\"n\":{\"N\":\"1.50\"}}".getBytes(UTF_8), Value.NEVER));

        assertThat(calls.ok("GetItem", "{" + OF_A + "}")).isEqualTo(json("{'Item':{'n':{'N':'1.50'}}}"));
        assertThat(calls.ok("GetItem", "{" + OF_A + ",'ProjectionExpression':'n'}"))
                .isEqualTo(json("{'Item':{'n':{'N':'1.5'}}}"));
    }

    @Test
    void aValueThatIsNoItemIsReportedAndCanBeReplaced() {
        calls.store.put(storedKeyOf("a"), new Value("plain text".getBytes(UTF_8), Value.NEVER));

        assertThat(calls.call("GetItem", "{" + OF_A + "}").message()).contains("no item in DynamoDB's JSON");
        calls.put("a", "");
        assertThat(calls.ok("GetItem", "{" + OF_A + "}")).isEqualTo(json("{'Item':{" + keyOf("a") + "}}"));
    }

    @Test
    void waitingUpdatesOfOneItemShareAWriteAndEachSeesItsOwnResult() {
        int writesBefore = calls.store.writes.get();

        List<CompletableFuture<Answer>> answers = Stream.generate(() -> calls.start("UpdateItem", ADD_ONE))
                .limit(256)
                .toList();

        assertThat(answers.stream()
                        .map(answer ->
                                calls.await(answer).body().at("/Attributes/n/N").asInt()))
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.rangeClosed(1, 256).boxed().toList());
        assertThat(calls.store.writes.get() - writesBefore).isEqualTo(1);
    }

    @Test
    void aFalseConditionReturnsTheItemIfAskedAndWritesNothing() {
        calls.put("a", ",'n':{'N':'1'}");

        Answer answer = calls.call(
                "DeleteItem",
                "{" + OF_A
                        + ",'ConditionExpression':'attribute_not_exists(n)','ReturnValuesOnConditionCheckFailure':'ALL_OLD'}");

        assertThat(answer.error()).isEqualTo("ConditionalCheckFailedException");
        assertThat(answer.body().get("Item")).isEqualTo(calls.stored("a"));
    }

    @Test
    void eachWriteStatesTheExpiryOfItsTtlAttribute() {
        calls.ok(
                "UpdateTimeToLive",
                "{'TableName':'things','TimeToLiveSpecification':{'AttributeName':'n','Enabled':true}}");
        long soon = calls.loop.wallMillis() / 1000 + 100;

        calls.put("a", ",'n':{'N':'" + soon + "'}");
        assertThat(calls.store.get(storedKeyOf("a")).expiryMillis()).isEqualTo(soon * 1000);
        calls.ok("UpdateItem", ADD_ONE);
        assertThat(calls.store.get(storedKeyOf("a")).expiryMillis()).isEqualTo((soon + 1) * 1000);
        calls.ok("TransactWriteItems", "{'TransactItems':[{'Update':{" + OF_A + ",'UpdateExpression':'REMOVE n'}}]}");
        assertThat(calls.store.get(storedKeyOf("a")).expiryMillis()).isEqualTo(Value.NEVER);
        calls.put("a", ",'n':{'N':'" + (soon - 200) + "'}");
        assertThat(calls.store.keys()).doesNotContain(storedKeyOf("a"));
    }

    @ParameterizedTest
    @CsvSource({
        "NOT_ENOUGH_REPLICAS_ALIVE, false, 400, ThrottlingException",
        "BUCKET_NOT_FOUND, false, 400, ThrottlingException",
        "OUTCOME_UNKNOWN, true, 500, InternalServerError",
        "STORAGE_FULL, false, 400, LimitExceededException",
        "RIGHT_MISSING, false, 400, AccessDeniedException"
    })
    void theErrorSaysWhetherARetryIsSafe(QuorateException.Reason reason, boolean unknown, int status, String error) {
        calls.store.network =
                RefusingNetwork.ofWrites(storedKeyOf("a"), QuorateException.of(reason, "the cause", unknown));

        Answer answer = calls.call("UpdateItem", ADD_ONE);

        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.error()).isEqualTo(error);
        assertThat(calls.log).hasSize(1);
    }

    @Test
    void aTableThatAnotherGatewayHasJustDeletedIsNotFound() {
        calls.store.network = calls.administration.denyingUnknownBuckets();
        calls.put("a", "");
        calls.another(1).ok("DeleteTable", "{'TableName':'things'}");

        assertThat(calls.call("UpdateItem", ADD_ONE).error()).isEqualTo("ResourceNotFoundException");
    }

    @Test
    void anItemBeyondTheNodesLimitNamesTheSetting() {
        calls.store.recordLimitBytes = 1000;

        Answer answer = calls.call(
                "PutItem", "{'TableName':'things','Item':{" + keyOf("a") + ",'s':{'S':'" + "x".repeat(1000) + "'}}}");

        assertThat(answer.error()).isEqualTo("ValidationException");
        assertThat(answer.message()).contains("replication.maxRecord");
    }

    @ParameterizedTest
    @CsvSource({
        "ExecuteStatement, PartiQL",
        "GetRecords, kvctl watch",
        "CreateBackup, kvctl backup",
        "ImportTable, kvctl import",
        "Frobnicate, does not know"
    })
    void anOperationThatIsNotServedIsRefusedByName(String operation, String advice) {
        Answer answer = calls.call(operation, "{}");

        assertThat(answer.error()).isEqualTo("UnknownOperationException");
        assertThat(answer.message()).contains(operation, advice);
    }

    @Test
    void aConditionThatWouldSearchALargeValueAgainAndAgainIsRefused() {
        String condition = String.join(" OR ", Collections.nCopies(100, "contains(:v, s)"));

        Answer answer = calls.call(
                "DeleteItem",
                "{" + OF_A + ",'ConditionExpression':'" + condition + "','ExpressionAttributeValues':{':v':{'S':'"
                        + "x".repeat(100_000) + "'}}}");

        assertThat(answer.message()).contains("8388608 bytes if each use of one counts");
    }

    @Test
    void valuesThatCountAlmostNothingHaveALimitOfTheirNumber() {
        String list = String.join(",", Collections.nCopies(270_000, "{'S':''}"));

        Answer answer = calls.call(
                "DeleteItem",
                "{" + OF_A + ",'ConditionExpression':'l = :v','ExpressionAttributeValues':{':v':{'L':[" + list
                        + "]}}}");

        assertThat(answer.message()).contains("at most 262144 values");
    }

    /** Each case is the JSON of one character, and its bytes in UTF-8. */
    @ParameterizedTest
    @CsvSource({"x, 1", "é, 2", "\\n, 1", "\\ud83d\\ude00, 4"})
    void anUpdateStoresNoNameThatCannotBeReadAgain(String character, int bytes) {
        String longest = "x".repeat(65_535 % bytes) + character.repeat(65_535 / bytes);
        String update = "{" + OF_A
                + ",'UpdateExpression':'SET #n = :v','ExpressionAttributeValues':{':v':{'N':'1'}},'ExpressionAttributeNames':{'#n':'%s'}}";

        calls.ok("UpdateItem", update.formatted(longest));
        Answer refused = calls.call("UpdateItem", update.formatted(longest + "x"));

        calls.ok("UpdateItem", ADD_ONE);
        assertThat(refused.error()).isEqualTo("ValidationException");
        assertThat(refused.message()).contains("65536", "65535");
    }

    @Test
    void aNameMayBeWrittenWithEscapedSurrogates() {
        calls.put("a", ",'\\ud83d\\ude00':{'N':'1'}");

        assertThat(calls.stored("a").has("😀")).isTrue();
    }

    @Test
    void aParameterThatNoCallReadsIsRefusedByName() {
        Answer answer = calls.call(
                "PutItem", "{'TableName':'things','Item':{" + keyOf("a") + "},'UpdateExpression':'REMOVE n'}");

        assertThat(answer.message()).contains("does not support the parameter UpdateExpression");
        assertThat(calls.store.keys()).doesNotContain(storedKeyOf("a"));
    }
}
