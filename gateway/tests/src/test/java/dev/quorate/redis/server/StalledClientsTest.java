package dev.quorate.redis.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.gateway.HeldNetwork;
import dev.quorate.gateway.server.Capacity;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A client that stalls loses what it holds of the gateway, and one that is only idle or slow does not. */
class StalledClientsTest {
    private static final int MIB = 1 << 20;
    private static final String LARGE = "v".repeat(100_000);
    private static final String HALF_COMMAND = "*2\r\n$4\r\nECHO\r\n$1000000\r\nx";

    @AutoClose
    private final VirtualGateway gateway = new VirtualGateway();

    @Test
    void halfCommandsLoseTheirMemoryAndTheirConnections() {
        gateway.capacity = new Capacity(10, 2_001_000, 128 * MIB, 64 * MIB);
        List<VirtualClient> stalled = Stream.generate(() -> gateway.client().sendRaw(HALF_COMMAND))
                .limit(2)
                .toList();
        VirtualClient other = gateway.client().send("SET k " + LARGE);
        gateway.pass(30);
        assertThat(other.reply()).startsWith("-TRYAGAIN");
        assertThat(gateway.requestBytes()).isGreaterThan(2_000_000);

        gateway.pass(2);
        assertThat(other.send("SET k " + LARGE).reply()).isEqualTo("+OK");
        assertThat(stalled).noneMatch(VirtualClient::isOpen);
        assertThat(stalled.get(0).reply())
                .isEqualTo("-ERR Protocol error: the command was not complete after 30 seconds; nothing was written");
    }

    @Test
    void theEndOfTheInputDropsOnlyWhatIsIncomplete() {
        HeldNetwork network = new HeldNetwork(true);
        gateway.store.network = network;
        VirtualClient client =
                gateway.client().send(Collections.nCopies(1500, "INCR k").toArray(String[]::new));
        client.send("WATCH k", "MULTI", "DEL k").sendRaw(HALF_COMMAND).endInput();
        network.open();
        gateway.pass(0);

        assertThat(client.replies()).hasSize(1503).endsWith(":1500", "+OK", "+OK", "+QUEUED");
        assertThat(client.isOpen()).isFalse();
        assertThat(gateway.store.get("k")).isEqualTo("1500");
    }

    @Test
    void aTrickleDoesNotProlongACommand() {
        VirtualClient client = gateway.client().sendRaw(HALF_COMMAND);
        for (int i = 0; i < 3; i++) {
            gateway.pass(10);
            client.sendRaw("x");
        }
        gateway.pass(2);

        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void eachCommandHasItsOwnTime() {
        VirtualClient client = gateway.client().sendRaw("*1\r\n$4\r\nPI");
        for (int i = 0; i < 3; i++) {
            gateway.pass(29);
            assertThat(client.sendRaw("NG\r\n*1\r\n$4\r\nPI").reply()).isEqualTo("+PONG");
        }
    }

    @Test
    void neitherAPauseOfTheGatewayNorItsLackOfMemoryCountsAgainstAClient() {
        gateway.deadline = Duration.ofMinutes(2);
        gateway.capacity = new Capacity(10, MIB, 128 * MIB, 64 * MIB);
        VirtualClient holder = gateway.client().sendRaw(HALF_COMMAND);
        gateway.loop.spend(Duration.ofMinutes(5));
        VirtualClient next = gateway.client().sendRaw(HALF_COMMAND);
        VirtualClient last = gateway.client().send("SET k " + LARGE);
        gateway.pass(20);
        assertThat(holder.isOpen()).isTrue();

        gateway.pass(30);
        assertThat(holder.isOpen()).isFalse();
        assertThat(next.isOpen()).isTrue();
        gateway.pass(20);
        assertThat(last.reply()).isEqualTo("+OK");
    }

    @Test
    void aConnectionWithoutThePasswordIsClosedWhateverItSends() {
        gateway.passwords = new Passwords("secret".getBytes(UTF_8));
        VirtualClient silent = gateway.client();
        VirtualClient guessing = gateway.client();
        VirtualClient late = gateway.client();
        for (int i = 0; i < 3; i++) {
            gateway.pass(10);
            assertThat(guessing.send("AUTH guess").reply()).startsWith("-WRONGPASS");
        }
        assertThat(late.send("AUTH secret").reply()).isEqualTo("+OK");
        gateway.pass(2);

        assertThat(List.of(silent, guessing)).noneMatch(VirtualClient::isOpen);
        assertThat(silent.reply()).startsWith("-NOAUTH").contains("30 seconds");
        gateway.pass(3600);
        assertThat(late.send("PING").reply()).isEqualTo("+PONG");
    }

    @Test
    void anOpenTransactionLosesItsMemoryAndExecSaysSo() {
        VirtualClient client = gateway.client().send("MULTI", "SET k " + LARGE);
        gateway.pass(30);
        assertThat(client.send("GET k").replies(3)).containsExactly("+OK", "+QUEUED", "+QUEUED");
        assertThat(gateway.requestBytes()).isGreaterThan(100_000);
        gateway.pass(1);
        assertThat(gateway.requestBytes()).isZero();

        assertThat(client.send("SET k 1", "EXEC", "GET k", "MULTI").replies(4))
                .containsExactly(
                        "+QUEUED",
                        "-ERR the transaction was open for more than the limit of 30 seconds; nothing was written",
                        "nil",
                        "+OK");
        gateway.pass(30);
        assertThat(client.send("INCR k", "EXEC").replies(2)).containsExactly("+QUEUED", "[:1]");
    }

    @Test
    void aClientThatReadsNoReplyIsClosed() {
        gateway.store.put("k", LARGE);
        VirtualClient stalled = gateway.client().readOnly(0).send("GET k");
        VirtualClient quitting = gateway.client().readOnly(0).send("QUIT");
        gateway.pass(30);
        assertThat(gateway.replyBytes()).isGreaterThan(100_000);
        gateway.pass(1);

        assertThat(List.of(stalled, quitting)).noneMatch(VirtualClient::isOpen);
        assertThat(gateway.replyBytes()).isZero();
        assertThat(gateway.log).singleElement().asString().contains("read no reply for 30 seconds");
    }

    @Test
    void aClientThatReadsSlowlyOrStillSendsItsPipelineStays() {
        gateway.store.put("k", LARGE);
        VirtualClient slow = gateway.client()
                .readOnly(0)
                .send(Collections.nCopies(5, "GET k").toArray(String[]::new));
        VirtualClient sending = gateway.client().readOnly(0);
        for (int i = 0; i < 4; i++) {
            sending.send("INCR n");
            gateway.pass(29);
            slow.readOnly(1);
        }

        assertThat(slow.readOnly(100).replies(5)).allMatch(reply -> reply.equals("$" + LARGE));
        assertThat(sending.readOnly(100).replies(4)).containsExactly(":1", ":2", ":3", ":4");
    }
}
