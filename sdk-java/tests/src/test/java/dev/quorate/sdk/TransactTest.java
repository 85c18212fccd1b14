package dev.quorate.sdk;

import static dev.quorate.sdk.Calls.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.TextFormat;
import com.google.protobuf.Timestamp;
import com.google.rpc.Code;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.proto.kv.v1.TransactWriteRequest;
import dev.quorate.sdk.FakeNode.Reaction;
import dev.quorate.sdk.QuorateException.Reason;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The table and the loop of {@link QuorateClient#transact}. The keys a and b hold "old" in the version 7. */
class TransactTest {
    private final FakeCluster cluster = new FakeCluster(1);
    private final FakeNode node = cluster.nodes.get(0);
    private final Queue<Reaction> nextCommits = new ConcurrentLinkedQueue<>();
    private final AtomicInteger runs = new AtomicInteger();
    private QuorateClient client;
    private Bucket<String> bucket;

    @BeforeEach
    void start() {
        cluster.type = BucketType.BUCKET_TYPE_LINEARIZABLE;
        node.readVersion = 7;
        node.reaction = request ->
                request.kind().equals("commit") && !nextCommits.isEmpty() ? nextCommits.remove() : new Reaction.Serve();
        connect(12);
        bucket.put("a", "old");
        bucket.put("b", "old");
    }

    private void connect(int level) {
        cluster.level = level;
        client = cluster.client();
        bucket = client.bucket("default", Codec.utf8());
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        cluster.close();
    }

    private void failNextCommit(String failed) {
        nextCommits.add(new Reaction.Refuse(
                FakeNode.status(Code.FAILED_PRECONDITION, "PRECONDITION_FAILED", "refused", Map.of("failed", failed))));
    }

    private void transact(Consumer<TransactionScope> function) {
        client.transact(tx -> {
            runs.incrementAndGet();
            function.accept(tx);
            return null;
        });
    }

    /** Runs a function that blocks through either form of the call. */
    private <R> CompletableFuture<R> start(boolean async, Function<TransactionScope, R> function) {
        Function<TransactionScope, R> counted = tx -> {
            runs.incrementAndGet();
            return function.apply(tx);
        };
        CompletableFuture<R> call = async
                ? client.transactAsync(tx -> Calls.inBackground(() -> counted.apply(tx)), null)
                : Calls.inBackground(() -> client.transact(counted));
        // The rounds take no time on this clock, and neither do their pauses.
        cluster.time.passesBy(Duration.ZERO).until(call::isDone);
        return call;
    }

    private List<String> lastActions() {
        List<TransactWriteRequest> commits = List.copyOf(node.commits);
        return commits.get(commits.size() - 1).getActionsList().stream()
                .map(action -> TextFormat.shortDebugString(action.toBuilder().clearBucket())
                        .strip()
                        .replace("\"", ""))
                .toList();
    }

    @Test
    void eachKeyIsReadOnceAndBecomesOneAction() {
        transact(tx -> {
            assertThat(List.of(tx.getAsync(bucket, "a"), tx.getAsync(bucket, "a")))
                    .map(CompletableFuture::join)
                    .containsOnly(Optional.of("old"));
            tx.put(bucket, "a", "one");
            tx.put(bucket, "a", "two");
            assertThat(tx.get(bucket, "a")).contains("two");
            assertThat(tx.get(bucket, "b")).contains("old");
            assertThat(tx.get(bucket, "absent")).isEmpty();
            tx.increment(bucket, "absent", 1);
            tx.increment(bucket, "gone", 1, ActionOptions.atMost(0));
            tx.delete(bucket, "gone");
            assertThat(tx.get(bucket, "gone")).isEmpty();
            tx.put(bucket, "blind", "v");
        });

        assertThat(node.count("get")).isEqualTo(3);
        assertThat(lastActions())
                .containsExactly(
                        "key: a if_version: 7 put: two keep_ttl: true",
                        "key: b if_version: 7",
                        "key: absent if_version: 0 increment: 1",
                        "key: gone delete: true",
                        "key: blind put: v");
    }

    @Test
    void aValueThatTheFunctionChangesInPlaceChangesNoLaterGet() {
        Bucket<byte[]> bytes = client.bucket("default");
        transact(tx -> {
            tx.get(bytes, "a").orElseThrow()[0] = 0;
            assertThat(tx.get(bucket, "a")).contains("old");
        });
    }

    @Test
    void incrementsAddUpUnderTheirTightestBounds() {
        transact(tx -> {
            tx.increment(
                    bucket, "n", -5, ActionOptions.atLeast(2).withAtMost(20).withTtl(Duration.ofSeconds(9)));
            tx.increment(bucket, "n", 3, ActionOptions.atLeast(0).withAtMost(10).withTtl(Duration.ofSeconds(1)));
            tx.increment(bucket, "n", 1);
        });

        assertThat(lastActions())
                .containsExactly("key: n increment: -1 expire_after { seconds: 9 } at_least: 2 at_most: 10");
    }

    @Test
    void otherCombinationsAreRefused() {
        Lease lease = bucket.lease("lock", Duration.ofDays(1));
        for (Consumer<TransactionScope> last : List.<Consumer<TransactionScope>>of(
                tx -> tx.get(bucket, "incremented"),
                tx -> tx.increment(bucket, "incremented", Long.MAX_VALUE),
                tx -> tx.increment(bucket, "put", 1),
                tx -> tx.put(bucket, "other", "v", ActionOptions.ifAbsent()),
                tx -> tx.get(bucket, "lock"),
                tx -> tx.delete(bucket, "lock"))) {
            assertThatThrownBy(() -> transact(tx -> {
                        tx.increment(bucket, "incremented", 1);
                        tx.put(bucket, "put", "1");
                        tx.whileHeld(lease);
                        last.accept(tx);
                    }))
                    .isInstanceOfSatisfying(
                            QuorateException.class,
                            refusal -> assertThat(refusal.reason()).isEqualTo(Reason.REQUEST_INVALID));
        }
        assertThat(node.commits).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRefusedChangeFailsTheCallEvenIfTheFunctionCatchesTheError(boolean async) {
        QuorateException failure = failureOf(start(async, tx -> {
            tx.put(bucket, "a", "1");
            return catchThrowable(() -> tx.increment(bucket, "a", 1));
        }));

        assertThat(failure.reason()).isEqualTo(Reason.REQUEST_INVALID);
        assertThat(node.commits).isEmpty();
    }

    private void failGet(TransactionScope tx, String key) {
        node.reaction = request -> FakeNode.refuse(Code.PERMISSION_DENIED, "RIGHT_MISSING");
        assertThatThrownBy(() -> tx.get(bucket, key)).isInstanceOf(QuorateException.class);
        node.reaction = request -> new Reaction.Serve();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailedGetFailsTheCallUnlessALaterOneReadsTheKey(boolean async) {
        QuorateException failure = failureOf(start(async, tx -> {
            failGet(tx, "a");
            tx.put(bucket, "a", "new");
            return tx.get(bucket, "a");
        }));

        assertThat(failure.reason()).isEqualTo(Reason.RIGHT_MISSING);
        assertThat(node.commits).isEmpty();

        transact(tx -> {
            failGet(tx, "a");
            tx.put(bucket, "a", tx.get(bucket, "a").orElseThrow());
        });
        assertThat(lastActions()).containsExactly("key: a if_version: 7 put: old keep_ttl: true");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFunctionThatLeavesAGetBehindWritesNothing(boolean async) {
        node.reaction = request -> request.kind().equals("get") ? new Reaction.Silence() : new Reaction.Serve();

        QuorateException failure = failureOf(start(async, tx -> {
            var unused = tx.getAsync(bucket, "a");
            tx.put(bucket, "a", "new");
            return null;
        }));

        assertThat(failure.reason()).isEqualTo(Reason.REQUEST_INVALID);
        assertThat(failure).hasMessageContaining("1 of its gets");
        assertThat(node.commits).isEmpty();
        cluster.time.advance(Duration.ofMinutes(1));
    }

    @Test
    void aPutThatNamesAnExpiryDoesNotKeepTheOldOne() {
        transact(tx -> {
            tx.put(
                    bucket,
                    "a",
                    tx.get(bucket, "a").orElseThrow(),
                    ActionOptions.DEFAULT.withTtl(Duration.ofSeconds(5)));
            tx.put(bucket, "b", tx.get(bucket, "b").orElseThrow(), ActionOptions.DEFAULT.withKeepTtl(false));
        });

        assertThat(lastActions())
                .containsExactly(
                        "key: a if_version: 7 put: old expire_after { seconds: 5 }", "key: b if_version: 7 put: old");
    }

    @Test
    void aChangeCanStateTheTimeOfItsExpiryOrThatItHasNone() {
        ActionOptions expiring = ActionOptions.DEFAULT.withExpireTime(Instant.ofEpochSecond(99));
        transact(tx -> {
            tx.put(bucket, "a", tx.get(bucket, "a").orElseThrow(), expiring);
            tx.put(bucket, "b", "v", expiring.withExpireTime(Instant.MAX));
            tx.increment(bucket, "n", 1, expiring);
            tx.increment(bucket, "n", 1);
        });

        assertThat(lastActions())
                .containsExactly(
                        "key: a if_version: 7 put: old expire_time { seconds: 99 }",
                        "key: b put: v kept_expiry { }",
                        "key: n increment: 2 expire_time { seconds: 99 }");
    }

    @Test
    void atLevel11APutCarriesTheExpiryThatWasRead() {
        client.close();
        connect(11);
        transact(tx -> {
            tx.put(bucket, "a", tx.get(bucket, "a").orElseThrow());
            node.expireTime = Timestamp.newBuilder().setSeconds(99).build();
            tx.put(bucket, "b", tx.get(bucket, "b").orElseThrow());
            tx.put(
                    bucket,
                    "new",
                    tx.get(bucket, "new").orElse("v"),
                    ActionOptions.DEFAULT.withKeepTtl(true).withTtl(Duration.ofSeconds(5)));
        });

        assertThat(lastActions())
                .containsExactly(
                        "key: a if_version: 7 put: old kept_expiry { }",
                        "key: b if_version: 7 put: old kept_expiry { expire_time { seconds: 99 } }",
                        "key: new if_version: 0 put: v expire_after { seconds: 5 }");
    }

    @Test
    void oneReadNeedsNoCommitAndTwoDo() {
        assertThat(client.<Optional<String>>transact(tx -> tx.get(bucket, "a"))).contains("old");
        assertThat(node.commits).isEmpty();

        transact(tx -> assertThat(tx.get(bucket, "a")).isEqualTo(tx.get(bucket, "b")));
        assertThat(lastActions()).containsExactly("key: a if_version: 7", "key: b if_version: 7");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anExceptionPassesOnlyOnceItsReadsHold(boolean async) {
        failNextCommit("if_version:0");

        CompletableFuture<?> call = start(async, tx -> {
            tx.put(
                    bucket,
                    "a",
                    tx.get(bucket, "a").orElseThrow() + tx.get(bucket, "b").orElseThrow());
            tx.delete(bucket, "c");
            throw new ArithmeticException("run " + runs);
        });

        assertThat(catchThrowable(call::join))
                .cause()
                .isInstanceOf(ArithmeticException.class)
                .hasMessage("run 2");
        assertThat(lastActions()).containsExactly("key: a if_version: 7", "key: b if_version: 7");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anExceptionWhoseReadsCannotBeCheckedIsOnlySuppressed(boolean async) {
        nextCommits.add(FakeNode.refuse(Code.INTERNAL, "INTERNAL"));
        ArithmeticException own = new ArithmeticException();

        QuorateException failure = failureOf(start(async, tx -> {
            assertThat(tx.get(bucket, "a")).isEqualTo(tx.get(bucket, "b"));
            throw own;
        }));

        assertThat(failure.getSuppressed()).containsExactly(own);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anErrorOfTheClientPassesAtOnce(boolean async) {
        Bucket<Long> numbers =
                client.bucket("default", Codec.<Long>of(number -> new byte[0], bytes -> Long.parseLong("no number")));

        QuorateException failure = failureOf(start(async, tx -> {
            tx.delete(bucket, tx.get(bucket, "a").orElseThrow());
            return tx.getAsync(numbers, "b").join();
        }));

        assertThat(failure.reason()).isEqualTo(Reason.CODEC_FAILED);
        assertThat(node.commits).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "if_version:0, 2",
        "if_absent:0, 2",
        "at_least:1 if_version:0, 2",
        "at_least:1, 1",
        "if_value:2 if_version:0, 1"
    })
    void itRunsAgainOnlyAfterAStaleReadAndWhileItsLeaseIsHeld(String failed, int expectedRuns) {
        Lease lease = bucket.lease("lock", Duration.ofDays(1));
        for (boolean async : List.of(false, true)) {
            runs.set(0);
            node.commits.clear();
            failNextCommit(failed);

            CompletableFuture<?> call = start(async, tx -> {
                tx.get(bucket, "a");
                tx.increment(bucket, "n", -1, ActionOptions.atLeast(0));
                tx.whileHeld(lease);
                return null;
            });

            assertThat(runs).hasValue(expectedRuns);
            assertThat(call.isCompletedExceptionally()).isEqualTo(expectedRuns == 1);
            assertThat(node.commits)
                    .map(TransactWriteRequest::getRequestId)
                    .hasSize(expectedRuns)
                    .doesNotHaveDuplicates();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void itDoesNotRunAgainAfterAnUnknownOutcome(boolean async) {
        nextCommits.add(FakeNode.refuse(Code.INTERNAL, "INTERNAL"));

        QuorateException failure = failureOf(start(async, tx -> {
            tx.put(bucket, "a", tx.get(bucket, "a").orElseThrow());
            return null;
        }));

        assertThat(failure.outcomeUnknown()).isTrue();
        assertThat(failure.requestId()).isPresent();
        assertThat(runs).hasValue(1);
    }

    @Test
    void thePausesGrowWithTheRoundsAndEndBeforeTheDeadline() {
        cluster.time.random = 1;
        List<Long> startMillis = new ArrayList<>();
        long firstNanos = cluster.time.nanos();

        Throwable failure = catchThrowable(() -> client.transact(
                tx -> {
                    startMillis.add((cluster.time.nanos() - firstNanos) / 1_000_000);
                    cluster.time.advance(Duration.ofMillis(10));
                    tx.get(bucket, "a");
                    tx.delete(bucket, tx.get(bucket, "b").orElseThrow());
                    failNextCommit("if_version:1");
                    return null;
                },
                Duration.ofMillis(4000)));

        // Pauses of 40, 160, 640 and 640 ms, and then a quarter of what is left.
        assertThat(startMillis).startsWith(0L, 50L, 220L, 870L, 1520L, 2147L);
        assertThat(4000 - 10 - startMillis.get(startMillis.size() - 1)).isBetween(0L, 30L);
        assertThat(failure)
                .hasMessageContainingAll("the key 'b' in bucket default is busy", "nothing was written")
                .isInstanceOfSatisfying(QuorateException.class, busy -> {
                    assertThat(busy.reason()).isEqualTo(Reason.OVERLOADED);
                    assertThat(busy.key()).contains("b");
                    assertThat(busy.failed()).isEmpty();
                    assertThat(busy.retryable()).isTrue();
                    assertThat(busy.outcomeUnknown()).isFalse();
                });
    }

    @Test
    void aFunctionThatUsesUpTheTimeCommitsNothing() {
        assertThatThrownBy(() -> transact(tx -> {
                    tx.delete(bucket, "a");
                    cluster.time.advance(Duration.ofSeconds(20));
                }))
                .isInstanceOfSatisfying(QuorateException.class, late -> {
                    assertThat(late.reason()).isEqualTo(Reason.DEADLINE);
                    assertThat(late.outcomeUnknown()).isFalse();
                });
        assertThat(node.commits).isEmpty();
    }

    @Test
    void aChangeAfterTheEndOfTheFunctionIsNotLostInSilence() {
        TransactionScope ended = client.transact(tx -> tx);

        assertThatIllegalStateException()
                .isThrownBy(() -> ended.delete(bucket, "a"))
                .withMessageContaining("has ended");
    }

    @Test
    void aFunctionMayChainItsReadsOnTheLoop() {
        failNextCommit("if_version:0");

        CompletableFuture<Integer> call = client.transactAsync(
                tx -> tx.getAsync(bucket, "a").thenCombine(tx.getAsync(bucket, "b"), (a, b) -> {
                    tx.put(bucket, "c", a.orElseThrow() + b.orElseThrow());
                    return runs.incrementAndGet();
                }),
                null);
        cluster.time.passesBy(Duration.ZERO).until(call::isDone);

        assertThat(call.join()).isEqualTo(2);
        assertThat(lastActions()).contains("key: c put: oldold");
    }

    @Test
    void aCancelledCallCommitsNothing() {
        CompletableFuture<String> function = new CompletableFuture<>();
        long requests = client.counters().requests();
        CompletableFuture<String> call = client.transactAsync(
                tx -> {
                    tx.delete(bucket, "a");
                    return function;
                },
                null);

        call.cancel(false);
        function.complete("late");
        bucket.get("a");

        assertThat(client.counters().requests()).isEqualTo(requests + 1);
    }

    @Test
    void closingTheClientEndsACallThatPauses() {
        failNextCommit("if_version:0");
        CompletableFuture<?> call =
                client.transactAsync(tx -> tx.getAsync(bucket, "a").thenRun(() -> tx.delete(bucket, "a")), null);
        await().until(nextCommits::isEmpty);
        // Its answer follows that of the commit on the same stream.
        bucket.get("a");

        client.close();
        cluster.time.passes().until(call::isDone);

        assertThat(failureOf(call).reason()).isEqualTo(Reason.CLIENT_CLOSED);
    }

    @Test
    void aBucketOfAnotherTypeIsRefusedAtTheFirstGet() {
        client.close();
        cluster.type = BucketType.BUCKET_TYPE_LATEST;
        connect(12);

        assertThat(failureOf(start(false, tx -> tx.get(bucket, "a"))).reason()).isEqualTo(Reason.WRONG_BUCKET_TYPE);
    }
}
