package dev.quorate.server.grpc.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.WriteOptions;
import dev.quorate.server.grpc.wire.Encodings;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RedirectsTest {
    private long nanos;
    private final Redirects redirects = new Redirects((bucket, key) -> !bucket.equals("only-here"), () -> nanos);

    @Test
    void aKeyIsRefusedOnceAndThenServedUntilItsCallsAreOver() {
        assertThat(redirects.refuses(get("a", "k"))).isTrue();
        assertThat(redirects.refuses(get("a", "k"))).isFalse();
        assertThat(redirects.refuses(put("a", "k", 1))).isFalse();
        assertThat(redirects.refuses(get("b", "k"))).isTrue();

        nanos += Redirects.REMEMBERED.toNanos() + 1;
        assertThat(redirects.refuses(get("a", "k"))).isTrue();
    }

    @Test
    void aRetryAndAKeyWithoutABetterOwnerAreServed() {
        assertThat(redirects.refuses(put("a", "k", 2))).isFalse();
        assertThat(redirects.refuses(get("only-here", "k"))).isFalse();
        assertThat(redirects.refuses(put("a", "k", 0))).isTrue();
    }

    @Test
    void keysBeyondThoseThatCanBeRememberedAreServed() {
        assertThat(IntStream.range(0, 3 * Redirects.MOST_KEYS).filter(i -> redirects.refuses(get("a", "k" + i))))
                .hasSize(Redirects.MOST_KEYS);
    }

    private static KeyRequest get(String bucket, String key) {
        return Encodings.received(
                GetRequest.newBuilder()
                        .setBucket(bucket)
                        .setKey(ByteString.copyFromUtf8(key))
                        .build(),
                KeyRequest.decoder(KeyCall.GET));
    }

    private static KeyRequest put(String bucket, String key, int attempt) {
        return Encodings.received(
                PutRequest.newBuilder()
                        .setBucket(bucket)
                        .setKey(ByteString.copyFromUtf8(key))
                        .setOptions(WriteOptions.newBuilder().setAttempt(attempt))
                        .build(),
                KeyRequest.decoder(KeyCall.PUT));
    }
}
