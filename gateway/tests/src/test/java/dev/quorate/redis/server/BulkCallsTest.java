package dev.quorate.redis.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.gateway.HeldNetwork;
import dev.quorate.gateway.server.Capacity;
import dev.quorate.gateway.server.ServerSettings;
import dev.quorate.redis.Wire;
import dev.quorate.redis.protocol.SizeLimit;
import dev.quorate.redis.steps.Scans;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** With independent keys, memory bounds a bulk call, and the work on one key keeps its limits. */
class BulkCallsTest {
    private static final int MIB = 1 << 20;

    @AutoClose
    private final VirtualGateway gateway = new VirtualGateway();

    private static String words(int count, IntFunction<String> word) {
        return IntStream.range(0, count).mapToObj(word).collect(Collectors.joining(" "));
    }

    @Test
    void theFullHeapTakesATransactionThatDeletesTheLargestAnswerToKeys() {
        ServerSettings server =
                new ServerSettings(TestGateway.ANY_PORT, null, gateway.deadline, null, Capacity.ofHeap(384 * MIB));
        SizeLimit limit = new GatewaySettings(server, List.of(), true, null).sizeLimit();
        for (int keyBytes : List.of(1, 135, 136, 2048)) {
            String key = "k".repeat(keyBytes);
            long keys = Math.min(Scans.MOST_KEYS, 16 * MIB / (32 + keyBytes));
            long wireBytes = Wire.encoded(Wire.request("UNLINK " + key)).length();

            assertThat(limit.excess(keys * wireBytes, 2 * keys)).isNull();
        }
    }

    /** These are the calls of Django's set_many and of django-redis's delete_pattern. */
    @Test
    void aTransactionOfManyKeysAnswersEachCommandInItsPlace() {
        List<String> lines = new ArrayList<>(List.of("MULTI", "MSET " + words(6000, n -> "k" + n + " " + n)));
        IntStream.range(0, 6000).forEach(n -> lines.add("INCR k" + (5999 - n)));
        lines.add("EXEC");
        VirtualClient client = gateway.client().send(lines.toArray(String[]::new));

        assertThat(client.replies(6003).get(6002))
                .isEqualTo("[+OK, " + words(6000, n -> ":" + (6000 - n)).replace(" ", ", ") + "]");
        assertThat(client.send("DEL " + words(12_000, n -> "k" + n)).reply()).isEqualTo(":6000");
        assertThat(gateway.store.size()).isZero();
    }

    @Test
    void aBulkCallCountsWithItsMemoryAndStartsFewUnitsAtATime() {
        HeldNetwork network = new HeldNetwork(false);
        gateway.store.network = network;
        VirtualClient client = gateway.client().send("EXISTS " + words(20_000, n -> "k" + n));
        long heldBytes = gateway.requestBytes();
        int units = network.held() + gateway.services.resources().steps().waiting();
        network.open();
        gateway.pass(0);

        assertThat(heldBytes).isBetween(20_000L * SizeLimit.ARGUMENT_BYTES, 4L * MIB);
        assertThat(units).isEqualTo(16);
        assertThat(client.reply()).isEqualTo(":0");
    }

    @Test
    void theWorkOnOneKeyKeepsItsLimits() {
        VirtualClient client = gateway.client();

        assertThat(client.send("HDEL k" + " f".repeat(9_999)).reply())
                .startsWith("-ERR the command has 10001 arguments");
        assertThat(client.send("DEL a" + " k".repeat(10_001)).reply())
                .startsWith("-ERR the command or transaction uses one key at least 10001 times");
        assertThat(client.sendRaw("*3\r\n$4\r\nMSET\r\n$1\r\nk\r\n$4194305\r\n").reply())
                .startsWith("-ERR an argument has 4194305 bytes");
        assertThat(gateway.store.reads).hasValue(0);
    }

    @Test
    void aCallBeyondItsMemoryIsRefusedAtOnceAndWritesNothing() {
        gateway.capacity = new Capacity(10, 4 * MIB, 128 * MIB, 64 * MIB);
        VirtualClient client = gateway.client();
        String large = "DEL " + words(15_000, n -> "k" + n);

        assertThat(client.send("DEL " + words(20_000, n -> "k" + n)).reply())
                .isEqualTo("-ERR the command takes at least 3200168 bytes of memory for its 20001 arguments,"
                        + " more than the limit of 3145728; nothing was written");
        assertThat(client.send("MULTI", large, "DEL " + words(5000, n -> "k" + n), "EXEC")
                        .replies(4))
                .satisfies(replies -> assertThat(replies.get(2)).startsWith("-ERR the transaction takes at least"))
                .endsWith("-EXECABORT Transaction discarded because of previous errors.");
        // The second command could never get its memory while the first is queued.
        assertThat(client.send("MULTI", large, large, "EXEC").replies(4).get(3))
                .startsWith("-ERR the transaction takes at least");
        assertThat(gateway.store.reads).hasValue(0);
    }
}
