package dev.quorate.redis.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.server.Capacity;
import dev.quorate.gateway.server.Patience;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client that goes on after a refusal, as if its command had succeeded, does no harm. */
class IgnoredRefusalsTest {
    private static final String NO_WATCH = "-ERR the transaction depends on a WATCH";

    @AutoClose
    private final VirtualGateway gateway = new VirtualGateway();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET k",
                "SET k page",
                "DEL k other",
                "SCAN 0",
                "KEYS *",
                "FLUSHDB",
                "FLUSHALL",
                "EVAL return 1 k",
                "MULTI;DEL k;EXEC"
            })
    void aRefusedSelectLeavesNoDatabaseUntilAnotherSucceeds(String commands) {
        VirtualClient client = gateway.client();
        assertThat(client.lastReply("SET k session;select 7")).isEqualTo("-ERR DB index is out of range");

        assertThat(client.lastReply(commands))
                .startsWith("-ERR SELECT 7 was refused")
                .contains("--bucket");
        assertThat(client.lastReply("PING")).isEqualTo("+PONG");
        assertThat(client.lastReply("SELECT 0;GET k")).isEqualTo("$session");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT 1;AUTH secret", "AUTH secret;MULTI;SELECT 1;EXEC"})
    void thatHoldsAlsoIfTheDatabaseExists(String commands) {
        gateway.passwords = new Passwords("secret".getBytes(UTF_8));

        assertThat(gateway.client().lastReply(commands + ";FLUSHDB")).startsWith("-ERR SELECT 1 was refused");
    }

    @Test
    void aRefusedWatchFailsTheNextTransactionOnly() {
        VirtualClient client = gateway.client();
        assertThat(client.lastReply("SET lock mine;WATCH lock ;GET lock")).isEqualTo("$mine");
        assertThat(gateway.client().lastReply("SET lock theirs")).isEqualTo("+OK");

        assertThat(client.lastReply("MULTI;DEL lock;EXEC")).startsWith(NO_WATCH);
        assertThat(client.lastReply("MULTI;GET lock;EXEC")).isEqualTo("[$theirs]");
    }

    @Test
    void aWatchCountsAlsoIfItIsTooLargeToBeRead() {
        gateway.capacity = new Capacity(10, 1 << 20, 128 << 20, 64 << 20);
        VirtualClient client = gateway.client();
        for (String keys : List.of(" k".repeat(20_000), " " + "k".repeat(5 << 20))) {
            assertThat(client.lastReply("WATCH" + keys)).contains("more than the limit");
            assertThat(client.lastReply("MULTI;DEL k;EXEC")).startsWith(NO_WATCH);
            assertThat(client.lastReply("MGET" + keys + ";MULTI;DEL k;EXEC")).isEqualTo("[:0]");
        }
    }

    @Test
    void aClientThatExpectsInvalidationsGetsNothingToCache() {
        assertThat(gateway.client().lastReply("CLIENT TRACKING ON OPTIN;CLIENT CACHING YES;GET k"))
                .startsWith("-ERR CLIENT TRACKING was refused");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CLIENT REPLY OFF",
                "client reply skip",
                "SCRIPT DEBUG YES",
                "SELECT 1;RESET",
                "HELLO 3;RESET",
                "MULTI;RESET",
                "WATCH k;RESET",
                "SELECT 7;RESET"
            })
    void aRefusalThatNoLaterReplyCouldMendEndsTheConnection(String commands) {
        String[] lines = (commands + ";SET k v").split(";", -1);
        VirtualClient client = gateway.client().send(lines);

        assertThat(client.replies(lines.length - 1)).last().asString().startsWith("-ERR unknown");
        gateway.pass(Patience.SECONDS);
        assertThat(client.isOpen()).isFalse();
        assertThat(gateway.store.reads).hasValue(commands.startsWith("WATCH") ? 1 : 0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "WATCH ;UNWATCH",
                "WATCH ;MULTI;DISCARD",
                "CLIENT TRACKING ON;CLIENT TRACKING OFF",
                "SELECT -1",
                "SELECT x",
                "RESET",
                "READONLY",
                "CLIENT REPLY ON",
                "CLIENT NO-TOUCH ON",
                "SUBSCRIBE news",
                "HELLO 4"
            })
    void otherRefusalsLeaveTheConnectionUsable(String commands) {
        assertThat(gateway.client().lastReply(commands + ";MULTI;INCR k;EXEC")).isEqualTo("[:1]");
    }

    @Test
    void whatClientsTryAtEachConnectIsRefusedWithoutAWarningOrACount() {
        VirtualClient client = gateway.client();
        client.send("client maint_notifications on moving-endpoint-type none", "CONFIG GET a");
        gateway.pass(61);

        assertThat(client.replies(2).get(0)).startsWith("-ERR unknown subcommand 'maint_notifications'");
        assertThat(gateway.log).singleElement().asString().endsWith(": CONFIG");
        assertThat(gateway.services.resources().refusals().total(Refusal.Kind.UNSUPPORTED))
                .isOne();
    }
}
