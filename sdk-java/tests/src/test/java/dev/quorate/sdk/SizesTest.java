package dev.quorate.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quorate.sdk.QuorateException.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SizesTest {
    private static final byte[] GIGANTIC = new byte[6 << 20];

    @Test
    void whatNoNodeTakesIsRefusedBeforeItIsSent() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                QuorateClient client = cluster.client()) {
            Bucket<byte[]> bucket = client.bucket("default");

            assertThat(reason(() -> bucket.put("k", GIGANTIC))).isEqualTo(Reason.VALUE_TOO_LARGE);
            assertThat(reason(() -> bucket.put(GIGANTIC, new byte[0]))).isEqualTo(Reason.KEY_TOO_LARGE);
            assertThat(reason(() -> bucket.get(GIGANTIC))).isEqualTo(Reason.KEY_TOO_LARGE);
            assertThat(reason(() -> bucket.put("k", Versioned.of(new byte[0], Context.of(GIGANTIC)))))
                    .isEqualTo(Reason.CONTEXT_INVALID);
            assertThat(reason(() -> bucket.update("k", old -> GIGANTIC))).isEqualTo(Reason.VALUE_TOO_LARGE);
            assertThat(bucket.getAsync(GIGANTIC)).isCompletedExceptionally();
            assertThat(cluster.nodes.get(0).count("put")).isZero();
        }
    }

    /** A node takes messages of up to 4 MiB and ends the stream over a larger one, and with it the calls of everybody. */
    @Test
    void manyLargeWritesTravelInMessagesThatNodesTake() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                QuorateClient client = cluster.client()) {
            Bucket<byte[]> bucket = client.bucket("default");
            byte[] largest = new byte[1 << 20];
            List<CompletableFuture<?>> writes = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                writes.add(bucket.putAsync("k" + i, i % 2 == 0 ? largest : new byte[200_000]));
            }
            writes.forEach(CompletableFuture::join);

            assertThat(cluster.nodes.get(0).largestMessage).hasValueBetween(1 << 20, 3 << 19);
        }
    }

    /** Larger than any client library takes unless told to, and what a key can come to hold after a partition. */
    @Test
    @Tag("full")
    void answersAreTakenAsLargeAsNodesSendThem() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                QuorateClient client = cluster.client()) {
            Bucket<byte[]> bucket = client.bucket("default");
            for (int i = 0; i < 70; i++) {
                bucket.put("k", Versioned.of(new byte[1 << 20], Context.EMPTY));
            }
            assertThat(bucket.get("k").siblings()).hasSize(70);
        }
    }

    @Test
    void aNameThatNoBucketHasIsRefusedBeforeItIsSent() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                QuorateClient client = cluster.client()) {
            assertThatThrownBy(() -> client.bucket("b".repeat(5_000_000))).hasMessageContaining("5000000 characters");
            assertThat(reason(() -> client.bucket("default")
                            .update(GIGANTIC, old -> old, ReadOptions.DEFAULT, WriteOptions.DEFAULT)))
                    .isEqualTo(Reason.KEY_TOO_LARGE);
        }
    }

    private static Reason reason(ThrowingCallable call) {
        QuorateException failure = catchThrowableOfType(QuorateException.class, call);
        assertThat(failure).isNotNull();
        assertThat(failure.outcomeUnknown()).isFalse();
        return failure.reason();
    }
}
