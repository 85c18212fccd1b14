package dev.quorate.gateway.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.certificates.Authority;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServerTlsTest {
    @Test
    void aHandshakeHasAsMuchTimeAsAnyOtherWait() {
        ServerTls tls = new ServerTls(Authority.create(Instant.now()).issueNode(List.of("127.0.0.1"), Instant.now()));

        assertThat(tls.newHandler().getHandshakeTimeoutMillis()).isEqualTo(30_000);
    }
}
