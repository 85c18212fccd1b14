package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The calls as a program makes them, over both transports, against real sockets. */
class QuorateClientTest {
    @ParameterizedTest
    @EnumSource
    void putsGetsAndDeletes(Transport transport) throws Exception {
        try (FakeCluster cluster = new FakeCluster(3);
                QuorateClient client = cluster.builder().transport(transport).build()) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());

            assertThat(bucket.get("k").isPresent()).isFalse();
            Versioned<String> written = bucket.put("k", "v");
            assertThat(written.value()).isEqualTo("v");
            assertThat(written.report().acknowledgements()).isEqualTo(2);
            assertThat(bucket.get("k").value()).isEqualTo("v");
            bucket.delete("k");
            Versioned<String> deleted = bucket.get("k");
            assertThat(deleted.toOptional()).isEmpty();
            assertThat(deleted.context().isEmpty())
                    .as("a deletion can be continued")
                    .isFalse();
            assertThatThrownBy(deleted::value)
                    .isInstanceOf(NoSuchElementException.class)
                    .hasMessageContaining("'k'");
        }
    }

    @ParameterizedTest
    @EnumSource
    void answersAreMatchedToTheirRequests(Transport transport) throws Exception {
        try (FakeCluster cluster = new FakeCluster(3);
                QuorateClient client = cluster.builder().transport(transport).build()) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            List<String> keys =
                    IntStream.range(0, 2_000).mapToObj(i -> "key" + i).toList();
            var puts = keys.stream()
                    .map(key -> bucket.putAsync(key, "value of " + key))
                    .toList();
            puts.forEach(put -> assertThat(put.join().isPresent()).isTrue());

            Map<String, Outcome<String>> answers = bucket.multiGet(keys);

            assertThat(answers.keySet()).containsExactlyElementsOf(keys);
            answers.forEach(
                    (key, outcome) -> assertThat(outcome.orElseThrow().value()).isEqualTo("value of " + key));
        }
    }

    /** A codec stands in for the other thread: it runs between the first write and the second. */
    @Test
    void manyPutsWriteWhatTheMapHeldWhenTheyBegan() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                QuorateClient client = cluster.client()) {
            Map<String, String> changing = new ConcurrentHashMap<>(Map.of("a", "1", "b", "2"));
            Codec<String> utf8 = Codec.utf8();
            Codec<String> clearing = Codec.of(
                    value -> {
                        changing.clear();
                        return utf8.encode(value);
                    },
                    utf8::decode);
            assertThat(client.bucket("default", clearing).multiPut(changing)).hasSize(2);
            assertThat(cluster.nodes.get(0).store.values("a")).containsExactly("1");
            assertThat(cluster.nodes.get(0).store.values("b")).containsExactly("2");

            Map<String, String> movesWhatIsRead = new LinkedHashMap<>(16, 0.75f, true);
            movesWhatIsRead.putAll(Map.of("c", "3", "d", "4"));
            assertThat(client.bucket("default", utf8).multiPut(movesWhatIsRead)).hasSize(2);
        }
    }

    @Test
    void manyOperationsTravelInFewMessages() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                QuorateClient client = cluster.client()) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            // The client's thread is busy while the program asks: otherwise it could keep pace, and send each get
            // alone.
            List<CompletableFuture<?>> gets = new ArrayList<>();
            CompletableFuture<Void> attached = new CompletableFuture<>();
            cluster.nodes.get(0).reaction = request -> new FakeNode.Reaction.Delay(attached);
            CompletableFuture<Void> asked = bucket.getAsync("first")
                    .thenAccept(answer -> IntStream.range(0, 1_000).forEach(i -> gets.add(bucket.getAsync("k" + i))));
            int before = cluster.nodes.get(0).messages.get();
            attached.complete(null);
            asked.join();
            gets.forEach(CompletableFuture::join);

            assertThat(cluster.nodes.get(0).messages.get() - before).isLessThan(500);
        }
    }
}
