package dev.quorate.redis.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.certificates.Authority;
import dev.quorate.gateway.HeldNetwork;
import dev.quorate.gateway.server.ServerTls;
import dev.quorate.redis.RespClient;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GatewaySecurityTest {
    private final TestGateway gateway = new TestGateway();

    @AfterEach
    void stop() throws IOException {
        gateway.close();
    }

    @Test
    void eitherPasswordOpensAConnection() throws IOException {
        gateway.passwords = new Passwords("former\r\nnext\n\n".getBytes(UTF_8));
        RespClient client = gateway.client();
        for (String line : List.of("GET k", "PING", "MULTI", "INFO", "SELECT 0", "EVAL x 0", "HELLO 3")) {
            assertThat(client.call(line)).startsWith("-NOAUTH");
        }
        for (String line : List.of("AUTH forme", "AUTH ", "AUTH admin next", "HELLO 3 AUTH default guess")) {
            assertThat(client.call(line)).isEqualTo("-WRONGPASS invalid username-password pair or user is disabled.");
        }
        assertThat(gateway.store.reads).hasValue(0);

        client.send("AUTH former", "SET k " + "v".repeat(5000), "GET x");
        assertThat(client.replies(3)).containsExactly("+OK", "+OK", "nil");
        assertThat(gateway.client().call("HELLO 3 AUTH default next SETNAME app"))
                .startsWith("%[");

        gateway.passwords.replace("next".getBytes(UTF_8));
        assertThat(gateway.client().call("AUTH former")).startsWith("-WRONGPASS");
        assertThat(client.call("PING")).isEqualTo("+PONG");
        assertThat(String.join("\n", gateway.log()))
                .contains("no password", "a wrong password")
                .doesNotContain("forme");
    }

    @Test
    void aLargeCommandBeforeAuthEndsTheConnection() throws IOException {
        gateway.passwords = new Passwords("secret".getBytes(UTF_8));
        RespClient client = gateway.client();

        assertThat(client.call("AUTH " + "x".repeat(4096)))
                .isEqualTo("-ERR Protocol error: unauthenticated bulk length");
        assertThat(client.isClosedByServer()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " \n", "a\nb\nc"})
    void aPasswordFileHasOneOrTwoLines(String text) {
        assertThatThrownBy(() -> new Passwords(text.getBytes(UTF_8))).hasMessageContaining("one or two passwords");
    }

    @Test
    void tlsServesThePresentCertificateAndNoPlaintext() throws Exception {
        Authority first = Authority.create(Instant.now());
        Authority second = Authority.create(Instant.now());
        gateway.tls = new ServerTls(first.issueNode(List.of("127.0.0.1"), Instant.now()));
        try (RespClient client = trusting(first)) {
            assertThat(client.call("ECHO " + "v".repeat(100_000))).hasSize(100_001);

            RespClient plaintext = gateway.client();
            plaintext.send("AUTH secret");
            gateway.awaitMetric("refusals_total{kind=\"malformed\"}", count -> count > 0);
            assertThat(gateway.log()).isNotEmpty().allMatch(line -> line.contains("rediss://"));

            gateway.tls.replace(second.issueNode(List.of("127.0.0.1"), Instant.now()));
            try (RespClient later = trusting(second)) {
                assertThat(later.call("PING")).isEqualTo("+PONG");
            }
            assertThat(client.call("QUIT")).isEqualTo("+OK");
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    @Test
    void aClientThatEndsItsSideOfTlsGetsAllItsReplies() throws Exception {
        Authority authority = Authority.create(Instant.now());
        gateway.tls = new ServerTls(authority.issueNode(List.of("127.0.0.1"), Instant.now()));
        HeldNetwork network = new HeldNetwork(true);
        gateway.store.network = network;
        SSLSocket socket = socketTrusting(authority);
        try (RespClient client = RespClient.of(socket)) {
            client.send("SET a 1", "SET b 2");
            socket.shutdownOutput();
            gateway.awaitMetric("commands_total", count -> count == 2);
            network.open();

            assertThat(client.replies(2)).containsOnly("+OK");
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    private RespClient trusting(Authority authority) throws Exception {
        return RespClient.of(socketTrusting(authority));
    }

    private SSLSocket socketTrusting(Authority authority) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {authority.trustManager()}, null);
        return (SSLSocket) context.getSocketFactory()
                .createSocket("127.0.0.1", gateway.running().port());
    }
}
