package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.sdk.transport.FeedPosition;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EntryKeyTest {
    private static final WatchOptions AMID_EXISTING_KEYS =
            WatchOptions.DEFAULT.withCursor(new FeedPosition(ByteString.copyFromUtf8("feed"), ByteString.EMPTY).text());

    private FakeCluster cluster;
    private QuorateClient client;
    private Bucket<String> rooms;

    @BeforeEach
    void createABucketThatTheClientHasNotHeardOf() {
        cluster = new FakeCluster(1);
        client = cluster.client();
        client.bucket("default", Codec.utf8()).put("a/b", "v");
        cluster.buckets.put("rooms", 2);
        cluster.grouped.add("rooms");
        cluster.epoch++;
        try (QuorateClient writer = cluster.client()) {
            writer.bucket("rooms", Codec.utf8()).partition("dev/100%").put(17, "v");
        }
        rooms = client.bucket("rooms", Codec.utf8());
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        cluster.close();
    }

    @Test
    void aWatchDividesItsKeys() {
        WatchEntry<String> entry =
                rooms.watch(AMID_EXISTING_KEYS).next().entries().get(0);

        assertThat(entry.partitionKey()).contains("dev/100%");
        assertThat(entry.sortKey()).contains(SortKey.of(17));
    }

    @Test
    void aQueryAndAScanDivideTheirKeys() {
        assertThat(List.of(
                        rooms.query("dev%2F100%25/").iterator().next(),
                        rooms.scan().iterator().next()))
                .allSatisfy(entry -> {
                    assertThat(entry.partitionKey()).contains("dev/100%");
                    assertThat(entry.sortKey()).contains(SortKey.of(17));
                });
    }

    @Test
    void keysOfABucketWithoutASeparatorHaveNoParts() {
        Bucket<String> plain = client.bucket("default", Codec.utf8());

        assertThat(plain.scan().iterator().next().toMap()).containsOnlyKeys("key", "value");
        assertThat(plain.watch(AMID_EXISTING_KEYS).next().entries().get(0).toMap())
                .containsOnlyKeys("key", "value", "present");
    }
}
