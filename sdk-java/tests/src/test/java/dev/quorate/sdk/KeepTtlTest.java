package dev.quorate.sdk;

import static dev.quorate.sdk.Calls.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import com.google.rpc.Code;
import dev.quorate.proto.kv.v1.BucketType;
import dev.quorate.proto.kv.v1.KeptExpiry;
import dev.quorate.sdk.FakeNode.Reaction;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class KeepTtlTest implements Closeable {
    private final FakeCluster cluster = new FakeCluster(1);
    private final FakeNode node = cluster.nodes.get(0);
    private final QuorateClient client = cluster.client();
    private final Bucket<String> bucket = client.bucket("default", Codec.utf8());

    @AfterEach
    @Override
    public void close() throws IOException {
        client.close();
        cluster.close();
    }

    private static WriteOptions keepingOrAMinute() {
        return WriteOptions.DEFAULT.withKeepTtl(true).withExpireAfter(Duration.ofMinutes(1));
    }

    private dev.quorate.proto.kv.v1.WriteOptions lastPut() {
        return List.copyOf(node.operations)
                .get(node.operations.size() - 1)
                .getPut()
                .getOptions();
    }

    @Test
    void everyKindOfPutKeepsTheExpiryWithOneRead() {
        Versioned<String> first = bucket.put("k", "v");
        node.expireTime = Timestamp.newBuilder()
                .setSeconds(Instant.now().getEpochSecond() + 3600)
                .build();
        WriteOptions keeping = keepingOrAMinute();
        for (Runnable write : List.<Runnable>of(
                () -> bucket.put("k", first.with("w"), keeping),
                () -> bucket.update("k", old -> "w", keeping),
                () -> bucket.put("k", "w", keeping.withCarryContext(false)),
                () -> bucket.multiPut(Map.of("k", "w"), keeping),
                () -> bucket.put("k", "w", keeping))) {
            long reads = node.count("get");
            write.run();
            assertThat(node.count("get")).isEqualTo(reads + 1);
            assertThat(lastPut().getKeptExpiry().getExpireTime()).isEqualTo(node.expireTime);
            assertThat(lastPut().hasExpireAfter()).isFalse();
        }
        assertThat(lastPut().getCarried()).as("the put stays plain").isTrue();
    }

    @Test
    void anUpdateOfALinearizableKeyKeepsItsExpiryUnasked() {
        cluster.type = BucketType.BUCKET_TYPE_LINEARIZABLE;
        node.expireTime = Timestamp.newBuilder()
                .setSeconds(Instant.now().getEpochSecond() + 3600)
                .build();
        try (QuorateClient later = cluster.client()) {
            Bucket<String> atomic = later.bucket("default", Codec.utf8());
            atomic.put("k", "v");

            atomic.update("k", old -> old + "!");
        }

        assertThat(lastPut().getKeptExpiry().getExpireTime()).isEqualTo(node.expireTime);
    }

    @Test
    void aLifetimeBesideItAppliesOnlyToAnAbsentKey() {
        bucket.put("k", "v", keepingOrAMinute());
        assertThat(lastPut().hasKeptExpiry()).isFalse();
        assertThat(lastPut().getExpireAfter().getSeconds()).isEqualTo(60);

        bucket.put("permanent", "v");
        bucket.put("permanent", "w", keepingOrAMinute());
        assertThat(lastPut().hasKeptExpiry()).isTrue();
        assertThat(lastPut().getKeptExpiry()).isEqualTo(KeptExpiry.getDefaultInstance());
        assertThat(lastPut().hasExpireAfter()).isFalse();
    }

    @Test
    void theReadTakesItsTurnAmongTheWritesOfTheKey() {
        var first = bucket.putAsync("k", "1");
        var second = bucket.putAsync(Bucket.utf8("k"), "2", keepingOrAMinute());
        bucket.delete("k", keepingOrAMinute());

        assertThat(first).isCompleted();
        assertThat(second).isCompleted();
        assertThat(node.received).extracting(FakeNode.Received::kind).containsExactly("put", "get", "put", "delete");
    }

    @Test
    void nothingIsWrittenIfTheReadFails() {
        bucket.put("k", "v");
        for (Reaction toRead :
                List.of(FakeNode.refuse(Code.PERMISSION_DENIED, "RIGHT_MISSING"), new Reaction.Silence())) {
            node.reaction = request -> request.kind().equals("get") ? toRead : new Reaction.Serve();
            long reads = node.count("get");
            CompletableFuture<?> put =
                    bucket.putAsync(Bucket.utf8("k"), "w", keepingOrAMinute().withTimeout(Duration.ofMillis(300)));
            await().until(() -> node.count("get") > reads);
            if (toRead instanceof Reaction.Silence) {
                cluster.time.assertHappensAfter(Duration.ofMillis(300), put::isDone);
            }

            assertThat(failureOf(put).outcomeUnknown()).isFalse();
        }
        bucket.put("k", "the lane is free again");
        assertThat(node.count("put")).isEqualTo(2);
    }

    @Test
    void theLatestExpiryCounts() {
        var options = dev.quorate.proto.kv.v1.WriteOptions.newBuilder();
        var deletion = dev.quorate.proto.kv.v1.Sibling.getDefaultInstance();
        KeptExpiries.keep(List.of(expiringAt(5), expiringAt(900), deletion, expiringAt(7)), options);

        assertThat(options.getKeptExpiry().getExpireTime().getSeconds()).isEqualTo(900);
    }

    private static dev.quorate.proto.kv.v1.Sibling expiringAt(long seconds) {
        return dev.quorate.proto.kv.v1.Sibling.newBuilder()
                .setValue(ByteString.EMPTY)
                .setExpireTime(Timestamp.newBuilder().setSeconds(seconds))
                .build();
    }
}
