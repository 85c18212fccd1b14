package dev.quorate.dynamodb.calls;

import static dev.quorate.core.Seeds.forEachSeed;
import static dev.quorate.dynamodb.calls.VirtualCalls.json;
import static dev.quorate.dynamodb.calls.VirtualCalls.keyOf;
import static dev.quorate.dynamodb.calls.VirtualCalls.storedKeyOf;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.dynamodb.comparison.Answer;
import dev.quorate.gateway.FaultyNetwork;
import dev.quorate.gateway.MemoryStore;
import dev.quorate.gateway.VirtualLoop;
import dev.quorate.gateway.store.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TransactionsTest {
    private final VirtualCalls calls = new VirtualCalls().withThings();

    private static String add(Object sortKey, int amount) {
        return "{'Update':{'TableName':'things','Key':{" + keyOf(sortKey)
                + "},'UpdateExpression':'ADD n :n','ExpressionAttributeValues':{':n':{'N':'" + amount + "'}}}}";
    }

    private static String create(Object sortKey) {
        return "{'Put':{'TableName':'things','Item':{" + keyOf(sortKey)
                + "},'ConditionExpression':'attribute_not_exists(pk)'}}";
    }

    private static String put(Object sortKey, String attributes) {
        return "{'Put':{'TableName':'things','Item':{" + keyOf(sortKey) + attributes + "}}}";
    }

    private static String transaction(String token, String... actions) {
        return "{'ClientRequestToken':'" + token + "','TransactItems':[" + String.join(",", actions) + "]}";
    }

    /** Each call takes up to 4 ms, and none fails. */
    private static MemoryStore.Network slowNetwork(VirtualLoop loop, Random random) {
        return new MemoryStore.Network() {
            @Override
            public <T> CompletableFuture<T> carry(boolean isWrite, List<Key> keys, Supplier<T> effect) {
                Executor later = task -> loop.after(random.nextLong(2_000_000), task);
                return CompletableFuture.supplyAsync(effect, later).thenApplyAsync(result -> result, later);
            }
        };
    }

    /** Sends one request after the other. */
    private static CompletableFuture<List<Answer>> inTurn(int count, IntFunction<CompletableFuture<Answer>> call) {
        CompletableFuture<List<Answer>> all = completedFuture(new ArrayList<>());
        for (int i = 0; i < count; i++) {
            all = all.thenCompose(answers ->
                    call.apply(answers.size()).thenApply(answers::add).thenApply(added -> answers));
        }
        return all;
    }

    /** An SDK repeats a transaction through another gateway while its first attempt still runs. The first commit makes the condition false. */
    static void repeatsThroughAnotherGateway(long seed) {
        VirtualCalls first = new VirtualCalls().withThings();
        VirtualCalls second = first.another(seed);
        Random random = new Random(seed);
        first.store.network = slowNetwork(first.loop, random);

        for (int order = 0; order < 20; order++) {
            String request = transaction("order-" + order, create(order), add("total", 1));
            CompletableFuture<Answer> attempt = first.start("TransactWriteItems", request);
            first.loop.runFor(Duration.ofNanos(random.nextLong(5_000_000)));
            Answer repetition = second.call("TransactWriteItems", request);

            assertThat(List.of(first.await(attempt), repetition))
                    .as("the errors of two attempts with one token")
                    .extracting(Answer::error)
                    .containsOnly("");
            assertThat(first.stored("total").at("/n/N").asInt())
                    .as("the commits of all tokens")
                    .isEqualTo(order + 1);
        }
    }

    @Test
    void aRepeatedTokenCommitsOnceAndNeverReportsAFalseCondition() {
        forEachSeed(100, TransactionsTest::repeatsThroughAnotherGateway);
    }

    /** A program that is told of a cancellation sends the transaction again with a new token. */
    @Test
    void aRepetitionThatLosesToItsOwnFirstAttemptAtTheDeadlineIsNotCancelled() {
        List<Supplier<?>> underWay = new ArrayList<>();
        calls.store.network = new MemoryStore.Network() {
            @Override
            public <T> CompletableFuture<T> carry(boolean isWrite, List<Key> keys, Supplier<T> effect) {
                if (!isWrite) {
                    return completedFuture(effect.get());
                }
                if (underWay.isEmpty()) {
                    underWay.add(effect);
                    return CompletableFuture.failedFuture(MemoryStore.unknownOutcome());
                }
                var unused = underWay.get(0).get();
                return CompletableFuture.supplyAsync(
                        effect, task -> calls.loop.after(VirtualCalls.DEADLINE.toNanos() - 1, task));
            }
        };
        String request = transaction("t", add("a", 1));

        assertThat(calls.call("TransactWriteItems", request).status()).isEqualTo(500);
        calls.ok("TransactWriteItems", request);

        assertThat(calls.stored("a").at("/n/N").asInt()).isEqualTo(1);
    }

    @Test
    void noneOfSixteenClientsFailsThatAllAddToOneItem() {
        forEachSeed(20, seed -> {
            VirtualCalls gateway = new VirtualCalls().withThings();
            gateway.store.network = slowNetwork(gateway.loop, new Random(seed));
            int writesBefore = gateway.store.writes.get();

            List<CompletableFuture<List<Answer>>> clients = IntStream.range(0, 16)
                    .mapToObj(client -> inTurn(
                            25,
                            i -> gateway.start(
                                    "TransactWriteItems",
                                    transaction(client + "-" + i, add("total", 1), create(client + "-" + i)))))
                    .toList();

            assertThat(clients.stream().flatMap(client -> gateway.await(client).stream()))
                    .extracting(Answer::error)
                    .hasSize(400)
                    .containsOnly("");
            assertThat(gateway.stored("total").at("/n/N").asInt()).isEqualTo(400);
            assertThat(gateway.store.writes.get() - writesBefore)
                    .as("commits, which waiting transactions share")
                    .isLessThan(100);
        });
    }

    @Test
    void aBankKeepsItsTotalUnderFaultsAndEachTransferCountsOnce() {
        forEachSeed(50, seed -> {
            VirtualCalls first = new VirtualCalls().withThings();
            List<VirtualCalls> gateways = List.of(first, first.another(seed));
            Random random = new Random(seed);
            first.store.network = new FaultyNetwork(first.loop, random);
            String audit = IntStream.range(0, 3)
                    .mapToObj(i -> "{'Get':{'TableName':'things','Key':{" + keyOf(i) + "}}}")
                    .collect(joining(",", "{'TransactItems':[", "]}"));

            List<CompletableFuture<List<Answer>>> clients = IntStream.range(0, 4)
                    .mapToObj(client -> inTurn(
                            10,
                            i -> untilCertain(
                                    gateways,
                                    random,
                                    transaction(
                                            client + "-" + i, add(i % 3, -5), add((i + 1) % 3, 5), add("count", 1)))))
                    .toList();
            List<Answer> audits =
                    first.await(inTurn(30, i -> gateways.get(i % 2).start("TransactGetItems", audit)));

            clients.forEach(first::await);
            first.loop.runFor(Duration.ofSeconds(1));
            assertThat(audits.stream().filter(answer -> answer.status() == 200))
                    .isNotEmpty()
                    .allMatch(answer -> answer.body()
                                    .get("Responses")
                                    .valueStream()
                                    .mapToInt(each -> each.at("/Item/n/N").asInt(0))
                                    .sum()
                            == 0);
            assertThat(first.stored("count").at("/n/N").asInt()).isEqualTo(40);
        });
    }

    private static CompletableFuture<Answer> untilCertain(List<VirtualCalls> gateways, Random random, String request) {
        return gateways.get(random.nextInt(gateways.size()))
                .start("TransactWriteItems", request)
                .thenCompose(answer ->
                        answer.status() == 200 ? completedFuture(answer) : untilCertain(gateways, random, request));
    }

    @Test
    void aTokenRefusesOtherActionsForTenMinutes() {
        calls.ok("TransactWriteItems", transaction("t", add("a", 1)));
        calls.loop.runFor(Duration.ofSeconds(599));

        assertThat(calls.call("TransactWriteItems", transaction("t", add("a", 2)))
                        .error())
                .isEqualTo("IdempotentParameterMismatchException");
        calls.loop.runFor(Duration.ofSeconds(1));
        calls.ok("TransactWriteItems", transaction("t", add("a", 2)));
        assertThat(calls.stored("a").at("/n/N").asInt()).isEqualTo(3);
    }

    @Test
    void theOrderOfMembersAndOfASetIsNoOtherRequestButThatOfAListIs() {
        String set = ",'ss':{'SS':['x','y']}";
        String list = ",'l':{'L':[{'N':'1'},{'N':'2'}]}";
        calls.ok("TransactWriteItems", transaction("t", put("a", set + list)));

        calls.ok("TransactWriteItems", transaction("t", put("a", list + ",'ss':{'SS':['y','x']}")));
        assertThat(calls.call(
                                "TransactWriteItems",
                                transaction("t", put("a", set + ",'l':{'L':[{'N':'2'},{'N':'1'}]}")))
                        .error())
                .isEqualTo("IdempotentParameterMismatchException");
    }

    @Test
    void aCancelledTransactionLeavesItsTokenUnused() {
        calls.put("a", "");

        assertThat(calls.call("TransactWriteItems", transaction("t", add("b", 1), create("a")))
                        .body()
                        .get("CancellationReasons"))
                .isEqualTo(
                        json(
                                "[{'Code':'None'},{'Code':'ConditionalCheckFailed','Message':'The conditional request failed'}]"));
        calls.ok("TransactWriteItems", transaction("t", add("b", 2)));
        assertThat(calls.stored("b").at("/n/N").asInt()).isEqualTo(2);
    }

    @Test
    void anotherWriterThatAlwaysComesFirstIsAConflictOfTheItemsThatWereRead() {
        calls.put("a", "");
        MemoryStore.Network slow = slowNetwork(calls.loop, new Random(1));
        calls.store.network = new MemoryStore.Network() {
            @Override
            public <T> CompletableFuture<T> carry(boolean isWrite, List<Key> keys, Supplier<T> effect) {
                calls.store.put(storedKeyOf("a"), calls.store.get(storedKeyOf("a")));
                return slow.carry(isWrite, keys, effect);
            }
        };

        Answer answer = calls.call("TransactWriteItems", transaction("t", add("a", 1), put("b", "")));

        assertThat(answer.message()).endsWith("[TransactionConflict, None]");
        calls.ok("TransactWriteItems", transaction("u", put("a", ""), put("b", "")));
    }

    @Test
    @Tag("full")
    void moreThanFourMebibytesAreRefusedWhetherTheRequestOrTheUpdatesHaveThem() {
        String large = ",'s':{'S':'" + "x".repeat(400_000) + "'}";
        IntStream.range(0, 11).forEach(i -> calls.put(i, large));

        for (IntFunction<String> action : List.<IntFunction<String>>of(i -> put(i, large), i -> add(i, 1))) {
            Answer answer = calls.call(
                    "TransactWriteItems",
                    transaction("t", IntStream.range(0, 11).mapToObj(action).toArray(String[]::new)));
            assertThat(answer.error()).isEqualTo("ValidationException");
            assertThat(answer.message()).contains("4194304");
        }
        calls.ok(
                "TransactWriteItems",
                transaction("t", IntStream.range(0, 10).mapToObj(i -> add(i, 1)).toArray(String[]::new)));
    }

    @Test
    void aHundredActionsFitBesideTheToken() {
        calls.ok(
                "TransactWriteItems",
                transaction(
                        "t", IntStream.range(0, 100).mapToObj(i -> add(i, i)).toArray(String[]::new)));

        assertThat(calls.stored(99).at("/n/N").asInt()).isEqualTo(99);
    }
}
