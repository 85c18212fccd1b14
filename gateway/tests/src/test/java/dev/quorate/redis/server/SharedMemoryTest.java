package dev.quorate.redis.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.gateway.HeldNetwork;
import dev.quorate.gateway.server.Capacity;
import dev.quorate.redis.protocol.SizeLimit;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** No kind of command or reply gets around the limits that all connections share. */
class SharedMemoryTest {
    private static final int MIB = 1 << 20;

    @AutoClose
    private final VirtualGateway gateway = new VirtualGateway();

    /** A client takes any reply to EXEC for the end, and would then read QUEUED as a value, or as a lock that it holds. */
    @Test
    void execEndsItsTransactionEvenIfItGetsNoMemory() {
        gateway.capacity = new Capacity(10, MIB, 128 * MIB, 64 * MIB);
        VirtualClient client = gateway.client().send("MULTI", "SET k " + "v".repeat(20_000));
        assertThat(client.replies(2)).containsExactly("+OK", "+QUEUED");
        gateway.client().sendRaw("*1\r\n$" + (MIB - gateway.requestBytes() - SizeLimit.ARGUMENT_BYTES - 12) + "\r\nx");
        client.send("EXEC");
        gateway.pass(2);

        assertThat(client.reply()).startsWith("-TRYAGAIN other commands hold");
        assertThat(client.send("GET k").reply()).isEqualTo("nil");
    }

    @Test
    void commandsWithoutArgumentsCountToo() {
        gateway.capacity = new Capacity(10, 64 << 10, 128 * MIB, 64 * MIB);
        HeldNetwork network = new HeldNetwork(false);
        gateway.store.network = network;
        VirtualClient client = gateway.client().send("GET k").sendRaw("PING\n".repeat(1000));
        long decoded = gateway.services.counts().commands;
        network.open();
        gateway.pass(0);

        assertThat(decoded).isLessThan(200);
        assertThat(client.replies(1001)).endsWith("+PONG");
    }

    @Test
    void eachKeyOfACommandCounts() {
        HeldNetwork network = new HeldNetwork(false);
        gateway.store.network = network;
        gateway.client()
                .send("MGET " + IntStream.range(0, 1000).mapToObj(n -> "k" + n).collect(Collectors.joining(" ")));
        long heldBytes = gateway.requestBytes();
        network.open();

        assertThat(heldBytes).isGreaterThan(250_000);
    }

    @Test
    void anEchoNeedsRoomLikeAnyOtherReply() {
        gateway.capacity = new Capacity(10, 64 * MIB, MIB, 64 * MIB);
        List<VirtualClient> clients = Stream.generate(
                        () -> gateway.client().readOnly(0).send("ECHO " + "v".repeat(250_000)))
                .limit(10)
                .toList();

        assertThat(gateway.replyBytes()).isLessThan(MIB + MIB / 4);
        assertThat(clients.get(9).readOnly(1).reply()).startsWith("-TRYAGAIN the reply takes 250032 bytes");
    }

    @Test
    void smallRepliesOfManyPipelinesStayWithinTheLimitAndNoneIsRefused() {
        gateway.capacity = new Capacity(10, 64 * MIB, MIB, 64 * MIB);
        gateway.store.put("k", "v".repeat(16_000));
        String[] pipeline = Collections.nCopies(100, "GET k").toArray(String[]::new);
        List<VirtualClient> clients = Stream.generate(gateway::client).limit(10).toList();
        // Their small replies widen the windows.
        clients.forEach(client -> client.send(pipeline).replies(100));
        HeldNetwork network = new HeldNetwork(false);
        gateway.store.network = network;
        clients.forEach(client -> client.readOnly(0).send(pipeline));
        network.open();
        gateway.pass(0);

        assertThat(gateway.replyBytes()).isLessThan(2 * MIB);
        for (VirtualClient client : clients) {
            assertThat(client.readOnly(1000).replies(100)).allMatch(reply -> reply.length() == 16_001);
        }
    }
}
