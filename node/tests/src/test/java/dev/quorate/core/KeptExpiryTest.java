package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.operation.ClientAnswer;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Consistency;
import dev.quorate.core.operation.FixedExpiry;
import dev.quorate.core.operation.Result;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.version.ExpiryTimes;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeptExpiryTest {
    private static final Duration LIFE = Duration.ofSeconds(30);

    private LifecycleWorld world = new LifecycleWorld();

    @Test
    void anyNumberOfWritesLeavesItExactlyAsItWas() {
        world.put("v", LIFE);
        long expiry = expiry();

        for (int i = 0; i < 10; i++) {
            world.cluster.pass(Duration.ofMillis(700));
            ClientCalls.answer(put(world.bucket, "v" + i, expiry()));
        }

        assertThat(world.values()).containsExactly("v9");
        assertThat(expiry()).isEqualTo(expiry);
    }

    @Test
    void aKeyThatExpiredBetweenReadAndWriteStaysExpired() {
        world.put("v", LIFE);
        long expiry = expiry();
        world.cluster.pass(LIFE.plusSeconds(1));

        ClientCalls.answer(put(world.bucket, "late", expiry));

        assertThat(world.values()).isEmpty();
    }

    @Test
    void aValueWithoutExpiryDoesNotGetTheBucketsDefault() {
        world.changeBuckets(catalog -> catalog.with(new Bucket(
                "brief",
                4,
                3,
                2,
                2,
                Bucket.BlindWrites.OVERWRITE_SEEN,
                Mode.STRICT,
                Mode.STRICT,
                Bucket.Repair.ASYNC,
                Bytes.EMPTY,
                60,
                0)));

        assertThat(ClientCalls.answer(put("brief", "v", ExpiryTimes.NEVER)).siblings())
                .singleElement()
                .matches(value -> !value.expires());
    }

    @ParameterizedTest
    @ValueSource(longs = {3_000_000_000_000L, ExpiryTimes.NEVER})
    void theBucketsLongestLifeStillApplies(long kept) {
        world = new LifecycleWorld(LifecycleWorld.SESSIONS, LifecycleWorld.QUICK);
        ClientCalls.answer(put(world.bucket, "v", kept));

        world.cluster.pass(LifecycleWorld.LONGEST_LIFE);
        assertThat(world.values()).containsExactly("v");
        world.cluster.pass(Duration.ofSeconds(1));
        assertThat(world.values()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {Long.MIN_VALUE, 0, 1_800_000, 1_800_000_000_000_000L})
    void aTimeThatNoReadCanHaveShownIsRefused(long kept) {
        world.put("v", null);

        assertThat(ClientCalls.failure(put(world.bucket, "next", kept)).details())
                .containsEntry("field", "kept_expiry");
        assertThat(world.values()).containsExactly("v");
    }

    @Test
    void aDeleteKeepsNone() {
        assertThat(ClientCalls.failure(put(world.bucket, null, ExpiryTimes.NEVER))
                        .details())
                .containsEntry("field", "kept_expiry");
    }

    private long expiry() {
        return ClientCalls.answer(world.get(world.a, 2, null)).siblings().get(0).expiryMillis();
    }

    /** Through a node that forwards it, and with an {@code expire_after} that must not count. */
    private CompletableFuture<Result<ClientAnswer>> put(String bucket, String value, long keptMillis) {
        return ClientCalls.write(
                world.cluster,
                world.d,
                new ClientWrite(
                        bucket,
                        Bytes.utf8(LifecycleWorld.KEY),
                        value == null ? null : Bytes.utf8(value),
                        Bytes.EMPTY,
                        Consistency.DEFAULT,
                        OptionalInt.empty(),
                        OptionalInt.empty(),
                        true,
                        false,
                        Bytes.EMPTY,
                        1,
                        null,
                        false,
                        Duration.ofDays(1),
                        false,
                        null,
                        new FixedExpiry(keptMillis, true)));
    }
}
