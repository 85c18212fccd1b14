package dev.quorate.redis.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.gateway.MemoryStore;
import dev.quorate.gateway.store.Key;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Where the limits of a transaction lie, what happens beyond them, and the order of a connection's commands on several keys. */
class MultiKeyCommandsTest {
    private static final String LARGE = "v".repeat(1_000_000);

    @AutoClose
    private final VirtualGateway gateway = new VirtualGateway();

    private static String words(int count, String form) {
        return IntStream.range(0, count).mapToObj(form::formatted).collect(Collectors.joining());
    }

    @ParameterizedTest
    @CsvSource({"1024, false", "1024, true", "128, false", "128, true"})
    void aCallWithinTheLimitsIsOneCommitAndALargerOneNeedsTheSwitch(int limit, boolean independentKeys) {
        gateway.store.transactionKeys = limit;
        gateway.independentKeys = independentKeys;
        VirtualClient client = gateway.client();
        assertThat(client.lastReply("MSET" + words(limit, " k%d 1"))).isEqualTo("+OK");
        assertThat(gateway.store.writes).hasValue(1);

        String reply = client.lastReply("DEL" + words(limit + 1, " k%d"));
        if (independentKeys) {
            assertThat(reply).isEqualTo(":" + limit);
        } else {
            assertThat(reply).startsWith("-CROSSSLOT").contains("limit of " + limit, "--independent-keys");
        }
        assertThat(gateway.store.size()).isEqualTo(independentKeys ? 0 : limit);
        assertThat(gateway.services.plans().divisions()).isEqualTo(independentKeys ? 1 : 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"MSETNX KEYS", "MULTI;RENAME a b;MSET KEYS;EXEC", "WATCH a;MULTI;MSET KEYS;EXEC"})
    void whatReliesOnAtomicityIsNeverDivided(String commands) {
        gateway.store.transactionKeys = 128;
        for (int keys : List.of(129, 1025)) {
            assertThat(gateway.client().lastReply(commands.replace(" KEYS", words(keys, " k%d 1"))))
                    .startsWith("-CROSSSLOT")
                    .doesNotContain("--independent-keys");
        }
        assertThat(gateway.store.size()).isZero();
    }

    @Test
    void valuesThatAreTooLargeTogetherAreServedKeyByKeyInTheirPlace() {
        VirtualClient client = gateway.client();
        client.send(
                "MSET" + words(5, " k%d " + LARGE),
                "STRLEN k4",
                "SET k0 1",
                "EXISTS" + words(6, " k%d"),
                "SET k0 " + LARGE,
                "DEL" + words(5, " k%d"),
                "SET k4 2");

        assertThat(client.replies()).containsExactly("+OK", ":1000000", "+OK", ":5", "+OK", ":5", "+OK");
        assertThat(gateway.store.get("k4")).isEqualTo("2");
        assertThat(gateway.services.plans().divisions()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPipelineKeepsItsOrderOnEachKey(boolean independentKeys) {
        gateway.independentKeys = independentKeys;
        gateway.store.network = new MemoryStore.Network() {
            private final SplittableRandom random = new SplittableRandom(1);

            @Override
            public <T> CompletableFuture<T> carry(boolean isWrite, List<Key> keys, Supplier<T> effect) {
                return CompletableFuture.supplyAsync(
                        effect, task -> gateway.loop.after(random.nextLong(1_000_000), task));
            }
        };
        VirtualClient client = gateway.client();
        for (int n = 0; n < 30; n++) {
            client.send("SET a 1", "MGET a b", "MGET b a", "SET a 2", "RENAME a b", "MGET a b", "DEL a b");
            gateway.pass(1);

            assertThat(client.replies())
                    .containsExactly("+OK", "[$1, nil]", "[nil, $1]", "+OK", "+OK", "[nil, $2]", ":1");
        }
    }

    @Test
    void renameMovesTheExpiryAndSharesNothing() {
        VirtualClient client = gateway.client();
        client.send(
                "HSET a f 1", "PEXPIRE a 5000", "SET b old", "MULTI", "RENAME a b", "HSET a f 2", "HSET b g 3", "EXEC");
        client.replies();

        assertThat(client.send("HGETALL a", "PTTL a", "HGETALL b", "PTTL b").replies())
                .containsExactly("[$f, $2]", ":-1", "[$f, $1, $g, $3]", ":5000");
    }

    @Test
    void aValueBeyondTheClustersLimitRefusesTheWholeCall() {
        gateway.store.recordLimitBytes = 10;
        VirtualClient client = gateway.client();

        assertThat(client.lastReply("MSET a 1 b 1234567890")).contains("11 bytes, more than the limit of 10");
        assertThat(client.lastReply("SET a 123456789;RENAME a bb")).contains("11 bytes, more than the limit of 10");
        assertThat(gateway.store.keys()).containsExactly(MemoryStore.key("a"));
    }
}
