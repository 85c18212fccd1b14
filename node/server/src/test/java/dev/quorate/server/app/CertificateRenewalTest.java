package dev.quorate.server.app;

import static dev.quorate.server.app.TlsChannels.eventually;
import static dev.quorate.server.tls.TestCertificates.write;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.certificates.Authority;
import dev.quorate.certificates.Credential;
import dev.quorate.proto.kv.v1.Consistency;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.WriteOptions;
import dev.quorate.testing.Patience;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The connections between nodes end with their certificates, which must disturb neither clients nor operators. */
class CertificateRenewalTest {
    private static final String TLS =
            "tls: {ca: ../ca.crt, certificate: tls.pem, key: tls.pem, nodes: ['127.0.0.1']}\n";

    private final Authority authority = Authority.create(Instant.now());
    private int keys;

    @Test
    void noWriteFailsAndNoConnectionIsLostWhenTheFormerCertificateOfANodeEnds(@TempDir Path folder) throws Exception {
        String lasting = endingIn(Authority.NODE_LIFE).pem();
        write(folder.resolve("ca.crt"), authority.publicPem());
        write(folder.resolve("n1/tls.pem"), lasting);
        Path file = write(folder.resolve("n2/tls.pem"), lasting);
        try (LocalNodes nodes = LocalNodes.start(folder, 2, TLS + "replicas: 2\n")) {
            // The first start and the first handshakes of a JVM are slow, and would use up the short life.
            eventually(() -> writeToBoth(nodes, 1));
            nodes.stop(2);
            Credential brief = endingIn(Duration.ofSeconds(25));
            write(file, brief.pem());
            nodes.startNode(2);
            eventually(() -> writeToBoth(nodes, 2));
            write(file, lasting);
            double established = nodes.metric(2, "quorate_peer_links_established_total");

            while (Instant.now().isBefore(brief.end().plusSeconds(1))) {
                writeToBoth(nodes, 2);
            }

            assertThat(nodes.metric(2, "quorate_peer_links_established_total")).isGreaterThan(established);
            assertThat(nodes.metric(2, "quorate_peer_links_lost_total")).isZero();
            assertThat(nodes.fatal).isEmpty();
        }
    }

    private Credential endingIn(Duration left) {
        return authority.issueNode(
                List.of("127.0.0.1"), Instant.now().plus(left).minus(Authority.NODE_LIFE));
    }

    /** Enough keys to reach all loops. */
    private void writeToBoth(LocalNodes nodes, int through) {
        for (int i = 0; i < 20; i++) {
            nodes.kv(through)
                    .withDeadlineAfter(Patience.LIMIT)
                    .put(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("k" + keys++))
                            .setOptions(WriteOptions.newBuilder().setConsistency(Consistency.CONSISTENCY_ALL))
                            .build());
        }
    }
}
