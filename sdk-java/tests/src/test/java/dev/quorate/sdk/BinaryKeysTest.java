package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The two keys are not UTF-8, and would be equal as text. */
class BinaryKeysTest {
    private final ByteBuffer one = ByteBuffer.wrap(new byte[] {-1});
    private final ByteBuffer two = ByteBuffer.wrap(new byte[] {0, -2, 0}, 1, 1);

    private final FakeCluster cluster = new FakeCluster(1);
    private final QuorateClient client = cluster.client();

    @AfterEach
    void stop() throws IOException {
        client.close();
        cluster.close();
    }

    @Test
    void manyAreWrittenReadAndDeletedAtOnce() {
        Bucket<String> bucket = client.bucket("default", Codec.utf8());
        bucket.multiPutBinary(Map.of(one, "one", two, "two"), WriteOptions.DEFAULT);
        bucket.multiDeleteBinary(List.of(one, one.duplicate()), WriteOptions.DEFAULT);

        assertThat(bucket.multiGetBinary(List.of(one, two), ReadOptions.DEFAULT).values())
                .extracting(outcome -> outcome.orElseThrow().valueOrNull())
                .containsExactly(null, "two");
        assertThat(bucket.get(new byte[] {-2}).value()).isEqualTo("two");
        assertThat(cluster.node("n1").count("delete")).isEqualTo(1);
    }

    @Test
    @SuppressWarnings("deprecation")
    void theyNameMergedValuesToo() {
        MergedBucket<Long> counters = client.bucket("default", MergedType.counter());
        counters.update(one.array(), count -> count + 3, WriteOptions.DEFAULT);

        assertThat(counters.multiGetBinary(List.of(one, two), ReadOptions.DEFAULT))
                .isEqualTo(Map.of(one, 3L));
        assertThat(counters.scan(one.array()).map(entry -> ByteBuffer.wrap(entry.getKey())))
                .containsExactly(one);
        counters.delete(one.array());
        assertThat(counters.get(one.array(), ReadOptions.DEFAULT)).isEmpty();
    }
}
