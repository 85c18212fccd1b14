package dev.quorate.redis.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.redis.RespClient;
import dev.quorate.redis.Wire;
import dev.quorate.redis.protocol.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripts as units of steps, through a socket. */
class GatewayScriptsTest {
    @AutoClose
    private final TestGateway gateway = new TestGateway();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "redis.pcall('get', 'other')",
                "redis.pcall('rpush', KEYS[1], 1)",
                "pcall(function() return cjson end)",
                "pcall(string.rep, 'x', 2^30)",
                "pcall(function() while true do end end)",
                "local t = {} t[1] = t return t",
                "redis.pcall('set', KEYS[1], ('x'):rep(2^20))"
            })
    void aRefusedScriptChangesNothingAndItsNeighboursGoOn(String refused) throws IOException {
        RespClient client = gateway.client();
        String script = eval("redis.call('incrby', KEYS[1], 100) " + refused);

        client.sendRaw(line("INCR k")
                + script
                + line("INCR k")
                + line("MULTI")
                + line("INCR k")
                + script
                + line("EXEC")
                + line("GET k"));

        List<String> replies = client.replies(8);
        assertThat(replies.get(1)).endsWith("nothing was written");
        // The memory that a refusal names depends on what its worker has run before.
        assertThat(replies.get(6).replaceAll("\\d+", ""))
                .isEqualTo(replies.get(1).replaceAll("\\d+", ""));
        assertThat(replies)
                .containsExactly(":1", replies.get(1), ":2", "+OK", "+QUEUED", "+QUEUED", replies.get(6), "$2");
    }

    @Test
    void aScriptThatFailsAsInRedisKeepsItsWrites() throws IOException {
        RespClient client = gateway.client();
        client.sendRaw(eval("redis.call('set', KEYS[1], 1) error('a\\r\\n+forged')") + line("GET k"));

        assertThat(client.reply()).startsWith("-ERR user_script:1: a  +forged script: ");
        assertThat(client.reply()).isEqualTo("$1");
    }

    @Test
    void scriptsOfManyClientsAreAtomic() throws IOException {
        String increment =
                eval("local n = (redis.call('get', KEYS[1]) or 0) + 1 redis.call('set', KEYS[1], n) return n");
        List<RespClient> clients = new ArrayList<>();
        for (int n = 0; n < 4; n++) {
            clients.add(gateway.client());
            clients.get(n).sendRaw(increment.repeat(16));
        }

        assertThat(clients.stream().flatMap(client -> client.replies(16).stream()))
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.rangeClosed(1, 64).mapToObj(n -> ":" + n).toList());
    }

    private static String eval(String script) {
        return Wire.encoded(
                Stream.of("EVAL", script, "1", "k").map(Bytes::latin1).toList());
    }

    private static String line(String words) {
        return Wire.encoded(Wire.request(words));
    }
}
