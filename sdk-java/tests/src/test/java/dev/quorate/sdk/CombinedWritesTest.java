package dev.quorate.sdk;

import static dev.quorate.sdk.Calls.failureOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.rpc.Code;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.proto.kv.v1.PipelineRequest.Operation;
import dev.quorate.sdk.FakeNode.Reaction;
import dev.quorate.sdk.QuorateException.Reason;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes of one key that wait behind a first one. */
class CombinedWritesTest implements Closeable {
    private static final byte[] KEY = "k".getBytes(UTF_8);
    private static final Reaction SERVE = new Reaction.Serve();

    private final FakeCluster cluster = new FakeCluster(1);
    private final FakeNode node = cluster.nodes.get(0);
    private final List<String> heard = new CopyOnWriteArrayList<>();
    private QuorateClient client;
    private Bucket<String> bucket;
    private CompletableFuture<Versioned<String>> first;

    /** By what the node has received last. */
    private volatile Function<String, Reaction> reaction = sent -> SERVE;

    @AfterEach
    @Override
    public void close() throws IOException {
        client.close();
        cluster.close();
    }

    private <A> A behindAPut(Supplier<A> writes) {
        client = cluster.client(cluster.builder().listener(new RequestListener() {
            @Override
            public void attemptFailed(Request request, QuorateException.Attempt attempt) {
                heard.add("attempt failed");
            }

            @Override
            public void completed(Request request, Duration latency, int attempts, QuorateException failure) {
                heard.add("completed after " + attempts);
            }
        }));
        bucket = client.bucket("default", Codec.utf8());
        CompletableFuture<Void> allWait = new CompletableFuture<>();
        node.reaction = request -> {
            List<String> sent = sent();
            Reaction chosen = reaction.apply(sent.get(sent.size() - 1));
            if (sent.size() > 1) {
                return chosen;
            }
            return chosen instanceof Reaction.Refuse refusal
                    ? new Reaction.Refuse(refusal.status(), allWait)
                    : new Reaction.Delay(allWait);
        };
        first = bucket.putAsync(KEY, "first");
        await().until(() -> node.count("put") == 1);
        A started = writes.get();
        cluster.time.advance(Duration.ZERO); // the loop has started them, so all wait in the lane
        allWait.complete(null);
        return started;
    }

    private List<CompletableFuture<Versioned<String>>> puts(String... values) {
        return Stream.of(values).map(value -> bucket.putAsync(KEY, value)).toList();
    }

    private CompletableFuture<Report> add(String item) {
        return bucket.updateSetAsync(KEY, List.of(item), List.of(), WriteOptions.DEFAULT);
    }

    private List<String> sent() {
        return node.operations.stream().map(CombinedWritesTest::describe).toList();
    }

    private static String describe(Operation operation) {
        return switch (operation.getOpCase()) {
            case PUT -> operation.getPut().getValue().toStringUtf8();
            case UPDATE_SET ->
                "+"
                        + operation.getUpdateSet().getAddList().stream()
                                .map(ByteString::toStringUtf8)
                                .collect(Collectors.joining());
            default -> operation.getOpCase().name();
        };
    }

    @Test
    void onlyTheLastPutIsSentAndTheOthersReturnTheContextBeforeThem() {
        List<Versioned<String>> results = behindAPut(() -> puts("a", "b", "c")).stream()
                .map(CompletableFuture::join)
                .toList();

        assertThat(sent()).containsExactly("first", "c");
        assertThat(results).extracting(Versioned::value).containsExactly("a", "b", "c");
        assertThat(results).allMatch(result -> result.report().coordinator().equals("n1"));
        assertThat(results.subList(0, 2))
                .allMatch(skipped -> skipped.context().equals(first.join().context()));
        assertThat(heard).containsOnly("completed after 1").hasSize(4);

        bucket.put("k", results.get(0).with("after a"));
        assertThat(node.store.values("k")).containsExactly("after a", "c");
    }

    @Test
    void thePutAfterAGroupReplacesItsValue() {
        cluster.plainWrites = false;
        behindAPut(() -> puts("a", "b")).forEach(CompletableFuture::join);

        bucket.put("k", "c");

        assertThat(node.store.values("k")).containsExactly("c");
    }

    @Test
    void onlyConsecutivePlainPutsWithEqualOptionsAreCombined() {
        WriteOptions siblings = WriteOptions.DEFAULT.withReturnSiblings(true);
        WriteOptions absent = WriteOptions.DEFAULT.withIfAbsent(true);
        Versioned<String> unseen = Versioned.of("with a context", Context.EMPTY);

        behindAPut(() -> {
                    puts("a", "b");
                    var unused = List.of(
                            bucket.putAsync(KEY, "w=3", WriteOptions.DEFAULT.withW(3)),
                            bucket.putAsync(KEY, "c"),
                            bucket.deleteAsync(KEY),
                            bucket.putAsync(KEY, "absent 1", absent),
                            bucket.putAsync(KEY, "absent 2", absent),
                            bucket.putAsync(KEY, "siblings 1", siblings),
                            bucket.putAsync(KEY, "siblings 2", siblings),
                            bucket.putAsync("k", unseen));
                    return puts("d", "e");
                })
                .forEach(CompletableFuture::join);

        assertThat(sent())
                .containsExactly(
                        "first",
                        "b",
                        "w=3",
                        "c",
                        "DELETE",
                        "absent 1",
                        "absent 2",
                        "siblings 1",
                        "siblings 2",
                        "with a context",
                        "e");
    }

    @Test
    void nothingIsCombinedWithoutTheContextOfAnEarlierWrite() {
        reaction = sent -> sent.equals("first") ? FakeNode.refuse(Code.INVALID_ARGUMENT, "VALUE_TOO_LARGE") : SERVE;

        behindAPut(() -> puts("a", "b", "c")).forEach(CompletableFuture::join);

        assertThat(sent()).containsExactly("first", "a", "c");
    }

    @Test
    void aPutThatANodeMayRefuseForItsSizeIsNotSkipped() {
        String large = "x".repeat(10 << 10);

        behindAPut(() -> puts("a", large, "b", "c")).forEach(CompletableFuture::join);

        assertThat(sent()).containsExactly("first", large, "c");
    }

    @ParameterizedTest
    @ValueSource(strings = {"LINEARIZABLE", "COUNTER", "SET"})
    void putsOfOtherTypesThanSiblingsAndLatestStaySingle(String type) {
        cluster.type = BucketType.valueOf("BUCKET_TYPE_" + type);

        behindAPut(() -> puts("a", "b", "c")).forEach(CompletableFuture::join);

        assertThat(sent()).containsExactly("first", "a", "b", "c");
    }

    @Test
    void theOthersGoOnWithoutALastPutThatIsRefused() {
        reaction = sent -> sent.equals("c") ? FakeNode.refuse(Code.INVALID_ARGUMENT, "VALUE_TOO_LARGE") : SERVE;

        var puts = behindAPut(() -> puts("a", "b", "c"));

        assertThat(failureOf(puts.get(2)).reason()).isEqualTo(Reason.VALUE_TOO_LARGE);
        puts.subList(0, 2).forEach(CompletableFuture::join);
        assertThat(sent()).containsExactly("first", "c", "b");
        assertThat(node.store.values("k")).containsExactly("b");
    }

    @Test
    void allPutsShareAnUnknownOutcomeAndTheirListenersHearOfIt() {
        reaction = sent -> sent.equals("b") ? FakeNode.refuse(Code.INTERNAL, "INTERNAL") : SERVE;

        List<QuorateException> failures =
                behindAPut(() -> puts("a", "b")).stream().map(Calls::failureOf).toList();

        assertThat(failures).allMatch(QuorateException::outcomeUnknown).doesNotHaveDuplicates();
        assertThat(heard).filteredOn("attempt failed"::equals).hasSize(2);
        bucket.put("k", "the lane is free");
        assertThat(sent()).containsExactly("first", "b", "the lane is free");
    }

    @Test
    void eachPutEndsAtItsDeadlineAndTheLaneIsFreeAfterThem() {
        reaction = sent -> sent.equals("b") ? new Reaction.Silence() : SERVE;
        WriteOptions hurried = WriteOptions.DEFAULT.withTimeout(Duration.ofSeconds(3));

        var puts = behindAPut(() -> List.of(bucket.putAsync(KEY, "a", hurried), bucket.putAsync(KEY, "b", hurried)));
        await().until(() -> node.count("put") == 2);

        cluster.time.assertHappensAfter(
                Duration.ofSeconds(3), () -> puts.stream().anyMatch(CompletableFuture::isDone));

        assertThat(puts)
                .map(Calls::failureOf)
                .allMatch(failure -> failure.reason() == Reason.DEADLINE && failure.outcomeUnknown());
        bucket.put("k", "c");
        assertThat(sent()).containsExactly("first", "b", "c");
    }

    @Test
    void closingEndsAGroupThatWasSentWithAnUnknownOutcome() {
        reaction = sent -> sent.equals("+ab") ? new Reaction.Silence() : SERVE;
        var adds = behindAPut(() -> List.of(add("a"), add("b")));
        await().until(() -> node.count("set") == 1);

        client.close();

        assertThat(adds)
                .map(Calls::failureOf)
                .allMatch(failure -> failure.reason() == Reason.CLIENT_CLOSED && failure.outcomeUnknown());
    }

    @Test
    void cancellingTheFutureOfTheLastPutDoesNotAffectTheOthers() {
        var puts = behindAPut(() -> {
            var both = puts("a", "b");
            both.get(1).cancel(true);
            return both;
        });

        assertThat(puts.get(0).join().value()).isEqualTo("a");
        assertThat(sent()).containsExactly("first", "b");
    }

    @Test
    void addsShareARequestUpToTheNextRemoval() {
        behindAPut(() -> List.of(
                        add("a"),
                        add("b"),
                        add("a"),
                        bucket.updateSetAsync(KEY, List.of(), List.of("a"), WriteOptions.DEFAULT),
                        add("c"),
                        add("d")))
                .forEach(CompletableFuture::join);

        assertThat(sent()).containsExactly("first", "+ab", "+", "+cd");
    }

    @Test
    void removalsShareARequestUpToTheNextAdd() {
        behindAPut(() -> List.of(
                        remove("a"),
                        remove("b"),
                        add("a"),
                        remove("a"),
                        remove("c"),
                        bucket.updateSetAsync(KEY, List.of("d"), List.of("e"), WriteOptions.DEFAULT),
                        remove("d")))
                .forEach(CompletableFuture::join);

        assertThat(sent()).containsExactly("first", "+", "+a", "+", "+d", "+");
        assertThat(node.operations)
                .extracting(operation -> ByteString.copyFrom(
                                operation.getUpdateSet().getRemoveList())
                        .toStringUtf8())
                .containsExactly("", "ab", "", "ac", "e", "d");
    }

    private CompletableFuture<Report> remove(String item) {
        return bucket.updateSetAsync(KEY, List.of(), List.of(item), WriteOptions.DEFAULT);
    }

    @Test
    void aSharedRequestHasABoundedNumberOfItems() {
        behindAPut(() -> IntStream.range(0, 300).mapToObj(i -> add("item " + i)).toList())
                .forEach(CompletableFuture::join);

        assertThat(node.operations)
                .extracting(operation -> operation.getUpdateSet().getAddCount())
                .containsExactly(0, 256, 44);
    }

    @Test
    void addsGoOneByOneAfterALastingRefusal() {
        reaction = sent -> sent.contains("b") ? FakeNode.refuse(Code.INVALID_ARGUMENT, "VALUE_TOO_LARGE") : SERVE;

        var adds = behindAPut(() -> List.of(add("a"), add("b"), add("c")));

        adds.get(0).join();
        assertThat(failureOf(adds.get(1)).reason()).isEqualTo(Reason.VALUE_TOO_LARGE);
        adds.get(2).join();
        assertThat(sent()).containsExactly("first", "+abc", "+a", "+b", "+c");
    }

    @Test
    void addsAreNotSentOneByOneToAnOverloadedNode() {
        reaction = sent -> sent.startsWith("+") ? FakeNode.refuse(Code.RESOURCE_EXHAUSTED, "OVERLOADED") : SERVE;

        var adds = behindAPut(() -> List.of(add("a"), add("b")));

        assertThat(adds).map(Calls::failureOf).allMatch(failure -> failure.reason() == Reason.OVERLOADED);
        assertThat(sent()).containsOnly("first", "+ab");
    }
}
