package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.rpc.Code;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.proto.kv.v1.WriteOptions;
import dev.quorate.sdk.FakeNode.Reaction;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The clocks of both nodes stand at 1000, and the client's moves only when the test says so. */
class AttemptWindowsTest {
    private final FakeCluster cluster = new FakeCluster(2);
    private final Queue<Reaction> reactions = new ConcurrentLinkedQueue<>();
    private QuorateClient client;

    AttemptWindowsTest() {
        cluster.type = BucketType.BUCKET_TYPE_LATEST;
        for (FakeNode node : cluster.nodes) {
            node.timeMillis = 1_000;
            node.reaction = request -> Objects.requireNonNullElse(reactions.poll(), new Reaction.Serve());
        }
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        cluster.close();
    }

    private Bucket<String> connect(Reaction... first) {
        reactions.addAll(List.of(first));
        client = cluster.client(cluster.builder().attemptTimeout(Duration.ofMillis(500)));
        return client.bucket("default", Codec.utf8());
    }

    private Stream<WriteOptions> sent() {
        return cluster.nodes.stream()
                .flatMap(node -> node.operations.stream())
                .map(operation -> switch (operation.getOpCase()) {
                    case UPDATE_SET -> operation.getUpdateSet().getOptions();
                    case DELETE -> operation.getDelete().getOptions();
                    default -> operation.getPut().getOptions();
                })
                .sorted(Comparator.comparingLong(options -> options.getWindow().getUntilMillis()));
    }

    private List<String> windows() {
        return sent().map(WriteOptions::getWindow)
                .map(window -> window.getAfterMillis() + "-" + window.getUntilMillis())
                .toList();
    }

    private static Reaction missed(String reason, long neededMillis) {
        return new Reaction.Refuse(FakeNode.status(
                Code.UNAVAILABLE, reason, "missed", Map.of("needed_millis", Long.toString(neededMillis))));
    }

    @Test
    void aRetryComesAfterAnAttemptThatMayHaveBeenApplied() {
        connect(new Reaction.Break()).put("k", "v");

        assertThat(windows()).containsExactly("0-1500", "1500-2000");
    }

    @Test
    void aWindowCoversTheTransferAndItsRepetitionWaitsUntilANodeWouldWaitForTheNextOne() {
        var write = connect(new Reaction.Break()).putAsync("k", "v".repeat(1_000_000));

        write.join();

        assertThat(windows()).containsExactly("0-2500", "2500-3000");
    }

    @Test
    void aMissedWindowIsRepeatedAtOnceWithALongerOne() {
        connect(missed("OVERLOADED", 5_000), missed("QUORUM_NOT_MET", 7_000)).put("k", "v");

        assertThat(windows()).containsExactly("0-1500", "0-6000", "6000-9000");
    }

    @ParameterizedTest
    @ValueSource(strings = {"add", "remove", "delete"})
    void eachAttemptToChangeASetHasAWindowAndTheSameRequestId(String write) {
        cluster.type = BucketType.BUCKET_TYPE_SET;
        Bucket<String> carts = connect(missed("OVERLOADED", 5_000), missed("QUORUM_NOT_MET", 7_000));
        switch (write) {
            case "add" -> carts.add("k", "book");
            case "remove" -> carts.remove("k", "book");
            default -> carts.delete("k");
        }

        assertThat(windows()).containsExactly("0-1500", "0-6000", "6000-9000");
        assertThat(sent().map(WriteOptions::getRequestId).distinct()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"put", "add"})
    void aRepetitionTellsTheTimeSinceTheFirstAttemptThatMayHaveBeenApplied(String write) {
        cluster.type = write.equals("add") ? BucketType.BUCKET_TYPE_SET : BucketType.BUCKET_TYPE_LATEST;
        Bucket<String> bucket = connect();
        List<Long> arrivals = new CopyOnWriteArrayList<>();
        cluster.nodes.forEach(node -> node.reaction = request -> {
            arrivals.add(cluster.time.nanos());
            cluster.time.advance(Duration.ofNanos(20_100_000));
            return switch (arrivals.size()) {
                case 1 -> missed("OVERLOADED", 5_000);
                case 2 -> missed("QUORUM_NOT_MET", 7_000);
                case 3 -> missed("QUORUM_NOT_MET", 20_000);
                default -> new Reaction.Serve();
            };
        });
        if (write.equals("add")) {
            bucket.add("k", "book");
        } else {
            bucket.put("k", "v");
        }

        IntUnaryOperator sinceSecond = attempt -> (int) Math.ceil((arrivals.get(attempt) - arrivals.get(1)) / 1e6);
        assertThat(sent().map(WriteOptions::getCallAgeMillis))
                .containsExactly(0, 0, sinceSecond.applyAsInt(2), sinceSecond.applyAsInt(3));
    }

    @Test
    void aRepeatedWriteOfSiblingsHasAnAgeUnlessItsContextIsEmpty() {
        cluster.type = BucketType.BUCKET_TYPE_UNSPECIFIED;
        Bucket<String> bucket = connect(new Reaction.Break(), new Reaction.Serve(), new Reaction.Break());

        bucket.put("plain", "v");
        bucket.put("beside", Versioned.of("v", Context.EMPTY));

        assertThat(sent().map(options -> options.getAttempt() + " " + (options.getCallAgeMillis() > 0)))
                .containsExactlyInAnyOrder("1 false", "2 true", "2 false", "3 false");
    }

    @Test
    void theLeadOfANodeIsNotCarriedForward() {
        cluster.nodes.forEach(node -> node.leadMillis = 20_000);
        Bucket<String> bucket = connect();
        bucket.put("k", "v");
        cluster.time.advance(Duration.ofSeconds(1));
        bucket.put("k", "v");

        assertThat(windows()).containsExactly("0-21500", "0-21500");
    }

    @Test
    void aRetryIsNotGivenUpWhileItsNodeWaitsForTheWindow() {
        var write =
                connect(missed("QUORUM_NOT_MET", 1_001), new Reaction.Silence()).putAsync("k", "v");
        await().until(() -> windows().size() == 2);
        cluster.nodes.forEach(new ClientProbe(client)::awaitPong);
        cluster.nodes.stream()
                .filter(node -> node.operations.stream()
                        .anyMatch(put -> put.getPut().getOptions().getWindow().getAfterMillis() > 0))
                .forEach(FakeNode::withholdPongs);

        // The window opens after 500 ms, and lasts a second.
        cluster.time.assertHappensAfter(
                Duration.ofMillis(1_500), () -> client.counters().retries() == 2);
        write.join();
    }
}
