package dev.quorate.sdk;

import static dev.quorate.sdk.Calls.failureOf;
import static dev.quorate.sdk.Calls.inBackground;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A program may do with its futures, callbacks and listeners what it likes: the client goes on. */
class GivenAwayFuturesTest {
    /** For so long after its deadline a blocking method waits for the client's thread. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    /** Ways of a program to lose interest. */
    enum GivenUp {
        CANCELLED(future -> future.cancel(true)),
        TIMED_OUT(future -> future.orTimeout(1, TimeUnit.NANOSECONDS)),
        COMPLETED(future -> future.complete(null)),
        FAILED(future -> future.completeExceptionally(new IllegalStateException("no longer wanted")));

        private final Consumer<CompletableFuture<?>> how;

        GivenUp(Consumer<CompletableFuture<?>> how) {
            this.how = how;
        }
    }

    private static void othersCanWriteAfter(
            GivenUp way, Function<Bucket<String>, CompletableFuture<Versioned<String>>> call) throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                QuorateClient client = cluster.client()) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            FakeNode node = cluster.nodes.get(0);
            CompletableFuture<Void> answersFirst = new CompletableFuture<>();
            node.reaction = request -> new FakeNode.Reaction.Delay(answersFirst);
            CompletableFuture<?> underWay = bucket.putAsync("k", "first");
            await().until(() -> node.count("put") == 1);

            CompletableFuture<Versioned<String>> waiting = call.apply(bucket);
            way.how.accept(waiting);
            await().until(waiting::isDone);
            assertThat(underWay).as("its turn has not come").isNotDone();
            answersFirst.complete(null);

            assertThat(bucket.put("k", "last").isPresent()).isTrue();
            assertThat(node.store.values("k")).containsExactly("last");
        }
    }

    @ParameterizedTest
    @EnumSource
    void anUpdateGivenUpWhileItWaitsLeavesTheKeyToOthers(GivenUp way) throws Exception {
        othersCanWriteAfter(way, bucket -> bucket.updateAsync("k", old -> old + "!"));
    }

    @ParameterizedTest
    @EnumSource
    void aWriteGivenUpWhileItWaitsLeavesTheKeyToOthers(GivenUp way) throws Exception {
        othersCanWriteAfter(way, bucket -> bucket.putAsync("k", "second"));
        othersCanWriteAfter(way, bucket -> bucket.deleteAsync("k"));
    }

    @Test
    void anUpdateFailsAsItAlwaysDid() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                QuorateClient client = cluster.client()) {
            CompletableFuture<Versioned<String>> update = client.bucket("default", Codec.utf8())
                    .updateAsync("k", old -> {
                        throw new IllegalStateException("no");
                    });
            assertThat(update.handle((answer, failure) -> failure).join())
                    .isInstanceOf(CompletionException.class)
                    .hasCauseInstanceOf(IllegalStateException.class);
            assertThatThrownBy(update::get).hasCauseInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void waitingInACallbackForAnotherCallIsRefusedInsteadOfStoppingTheClient() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                QuorateClient client = cluster.client()) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            CompletableFuture<Void> attached = answersWhenCallbacksAreThere(cluster);
            CompletableFuture<?> joined = bucket.getAsync("a")
                    .thenApply(answer -> bucket.getAsync("b").join());
            CompletableFuture<?> updated = bucket.getAsync("a")
                    .thenApply(answer -> bucket.updateAsync("b", old -> "v").join());
            CompletableFuture<?> derived = bucket.getAsync("a")
                    .thenApply(answer ->
                            bucket.getAsync("b").thenApply(Versioned::isPresent).join());
            attached.complete(null);

            assertThatThrownBy(derived::join).hasMessageContaining("thenCompose");
            assertThatThrownBy(joined::join).hasMessageContaining("thenCompose");
            assertThatThrownBy(updated::join).hasMessageContaining("thenCompose");
            assertThat(bucket.get("a").isPresent()).isFalse();
        }
    }

    @Test
    void aListenerThatThrowsAnErrorKeepsNobodyWaiting() throws Exception {
        RequestListener broken = new RequestListener() {
            @Override
            public void completed(Request request, Duration latency, int attempts, QuorateException failure) {
                throw new NoClassDefFoundError("a metrics library");
            }
        };
        try (FakeCluster cluster = new FakeCluster(1);
                QuorateClient client = cluster.builder().listener(broken).build()) {
            assertThat(client.bucket("default", Codec.utf8()).put("k", "v").isPresent())
                    .isTrue();
        }
    }

    @Test
    void aCallbackThatBlocksTheClientIsNamedToThoseWhoWait() throws Exception {
        CountDownLatch blocked = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        try (FakeCluster cluster = new FakeCluster(1);
                QuorateClient client = cluster.client()) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            CompletableFuture<Void> attached = answersWhenCallbacksAreThere(cluster);
            CompletableFuture<Void> blocking = bucket.getAsync("k").thenAccept(answer -> {
                blocked.countDown();
                blockUntil(release);
            });
            attached.complete(null);
            blocked.await();
            ReadOptions hurried = ReadOptions.DEFAULT.withTimeout(Duration.ofMillis(100));

            CompletableFuture<?> read = inBackground(() -> bucket.get("k".getBytes(StandardCharsets.UTF_8), hurried));
            stallThroughWaitOf(cluster, Duration.ofMillis(100).plus(GRACE));

            QuorateException failure = failureOf(read);

            assertThat(failure.reason()).isEqualTo(QuorateException.Reason.DEADLINE);
            assertThat(failure).hasMessageContaining("GivenAwayFuturesTest").hasCauseInstanceOf(TimeoutException.class);
            release.countDown();
            blocking.join();
        }
    }

    /** Each key has a deadline of its own, and they pass at the same time. */
    @Test
    void aCallbackThatBlocksTheClientDelaysManyKeysNoLongerThanOne() throws Exception {
        CountDownLatch blocked = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        try (FakeCluster cluster = new FakeCluster(1);
                QuorateClient client = cluster.builder().maxInFlight(20).build()) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            CompletableFuture<Void> attached = answersWhenCallbacksAreThere(cluster);
            CompletableFuture<Void> blocking = bucket.getAsync("k").thenAccept(answer -> {
                blocked.countDown();
                blockUntil(release);
            });
            attached.complete(null);
            blocked.await();
            List<String> keys = IntStream.range(0, 200).mapToObj(i -> "k" + i).toList();
            ReadOptions hurried = ReadOptions.DEFAULT.withTimeout(Duration.ofSeconds(1));

            CompletableFuture<Map<String, Outcome<String>>> outcomes =
                    inBackground(() -> bucket.multiGet(keys, hurried));
            stallThroughWaitOf(cluster, Duration.ofSeconds(1)); // for room
            stallThroughWaitOf(cluster, Duration.ofSeconds(1).plus(GRACE)); // for the answers

            assertThat(outcomes.join().values()).hasSize(200).noneMatch(Outcome::isOk);
            release.countDown();
            blocking.join();
        }
    }

    /** A callback that comes after the answer runs on the thread that brings it, not on the client's. */
    private static CompletableFuture<Void> answersWhenCallbacksAreThere(FakeCluster cluster) {
        CompletableFuture<Void> attached = new CompletableFuture<>();
        cluster.nodes.forEach(node -> node.reaction = request -> new FakeNode.Reaction.Delay(attached));
        return attached;
    }

    private static void blockUntil(CountDownLatch release) {
        try {
            release.await();
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
    }

    private static void stallThroughWaitOf(FakeCluster cluster, Duration wait) {
        cluster.time.awaitWaitOf(wait);
        cluster.time.stall(wait);
    }
}
