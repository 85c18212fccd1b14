package dev.quorate.dynamodb.calls;

import static dev.quorate.dynamodb.calls.VirtualCalls.keyOf;
import static java.util.Collections.nCopies;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.dynamodb.comparison.Answer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The workers run only when a test lets them. */
class CostlyWritesTest {
    private static final String VALUE = ",'ExpressionAttributeValues':{':v':{'S':'x'}}";

    private final VirtualCalls calls = new VirtualCalls().withThings();
    private final List<Runnable> tasks = new ArrayList<>();

    @BeforeEach
    void holdTheWorkers() {
        calls.workers = tasks::add;
        calls.put(0, ",'a':{'S':'x'},'b':{'S':'x'},'l':{'L':[]}");
    }

    private static String write(int sortKey, String members) {
        return "{'TableName':'things','Key':{" + keyOf(sortKey) + "}," + members + "}";
    }

    private static String anyOf(int count, String comparison) {
        return "'ConditionExpression':'" + String.join(" OR ", nCopies(count, comparison)) + "'";
    }

    static Stream<String> costly() {
        return Stream.of(
                anyOf(150, "contains(a, :v)") + VALUE,
                anyOf(20, "NOT a < b"),
                "'ConditionExpression':'a IN (" + String.join(",", nCopies(20, "b")) + ")'",
                anyOf(20, "a <> :v") + VALUE.replace("'x'", "'" + "x".repeat(100_000) + "'"),
                "'UpdateExpression':'SET l = if_not_exists(m, " + "list_append(l, ".repeat(9) + "l" + ")".repeat(10)
                        + "'",
                "'Expected':{"
                        + IntStream.range(0, 20)
                                .mapToObj(i -> "'a" + i
                                        + "':{'ComparisonOperator':'CONTAINS','AttributeValueList':[{'S':'x'}]},")
                                .collect(joining())
                        + "'a':{'ComparisonOperator':'NOT_NULL'}},'ConditionalOperator':'OR'");
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("costly")
    void aCostlyWriteRunsOnAWorkerWhileOthersGoOn(String members) {
        assertRunsOnAWorker(calls.start("UpdateItem", write(0, members)));
    }

    @Test
    void theCostsOfATransactionAddUp() {
        String actions = IntStream.range(1, 11)
                .mapToObj(i -> "{'Delete':" + write(i, anyOf(1, "NOT contains(a, :v)") + VALUE) + "}")
                .collect(joining(","));

        assertRunsOnAWorker(calls.start("TransactWriteItems", "{'TransactItems':[" + actions + "]}"));
    }

    @Test
    void ordinaryWritesStayOnTheLoop() {
        calls.ok("UpdateItem", write(0, anyOf(100, "a = :v") + VALUE));
        calls.ok(
                "UpdateItem",
                write(0, "'UpdateExpression':'SET l = list_append(l, l)'," + anyOf(2, "contains(a, :v)") + VALUE));

        assertThat(tasks).isEmpty();
    }

    @Test
    void aWriteWhoseWorkerComesAfterTheDeadlineIsNotEvaluated() {
        CompletableFuture<Answer> late = calls.start("DeleteItem", write(1, anyOf(150, "contains(a, :v)") + VALUE));
        calls.loop.runFor(VirtualCalls.DEADLINE.plusMillis(1));

        tasks.forEach(Runnable::run);

        assertThat(calls.await(late).error()).isEqualTo("ThrottlingException");
    }

    private void assertRunsOnAWorker(CompletableFuture<Answer> costly) {
        calls.loop.runFor(Duration.ofMillis(10));
        calls.put("meanwhile", "");
        assertThat(costly).isNotDone();
        assertThat(tasks).hasSize(1);

        calls.workers = calls.loop;
        CompletableFuture.runAsync(tasks.get(0)).join();

        assertThat(calls.await(costly).error()).isEmpty();
    }
}
