package dev.quorate.server.tls;

import static dev.quorate.server.tls.TestCertificates.write;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.certificates.Authority;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.Security;
import dev.quorate.server.config.ConfigFile;
import dev.quorate.server.metrics.LoopMetrics;
import dev.quorate.server.system.NettyEventLoop;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** From whom a node with TLS takes plaintext. No connection is made. */
class TransportSecurityTest {
    private final NettyEventLoop loop = new NettyEventLoop("test", thrown -> {});

    @TempDir
    Path folder;

    @AfterEach
    void stop() throws InterruptedException {
        loop.stop();
    }

    @Test
    void withoutARingOnlyForInitFromItsOwnMachine() throws Exception {
        assertThat(plaintext(open(true))).containsExactly("local CLIENT", "local ADMIN");
    }

    @Test
    void fromOtherMachinesOnlyIfItIsInsecure() throws Exception {
        assertThat(plaintext(following(false, Security.PLAINTEXT_ALLOWED)))
                .containsExactly("local CLIENT", "local PEER", "local ADMIN");
        assertThat(plaintext(following(true, Security.PLAINTEXT_ALLOWED))).hasSize(6);
    }

    @Test
    void fromNobodyOnceTheRingRequiresTls() throws Exception {
        assertThat(plaintext(following(true, Security.TLS))).isEmpty();
    }

    private static List<String> plaintext(TransportSecurity security) {
        List<String> taken = new ArrayList<>();
        for (boolean local : List.of(true, false)) {
            InetSocketAddress from = new InetSocketAddress(local ? "127.0.0.1" : "192.0.2.1", 1);
            for (Port port : Port.values()) {
                if (security.takesPlaintext(new AcceptedConnection(null, from, port, Caller.PLAINTEXT))) {
                    taken.add((local ? "local " : "remote ") + port);
                }
            }
        }
        return taken;
    }

    private TransportSecurity following(boolean insecure, Security rule) throws Exception {
        NodeEntry node = new NodeEntry(
                new Member(new NodeId(1), 1, "dc1", "rack1", "h1"), "", "a:1", "a:2", "a:3", NodeStatus.NORMAL);
        TransportSecurity security = open(insecure);
        security.follow(RingState.founding(List.of(node), 1, 4, Feature.LATEST_LEVEL)
                .security(rule)
                .build());
        return security;
    }

    private TransportSecurity open(boolean insecure) throws Exception {
        write(folder.resolve("ca.pem"), Authority.create(Instant.now()).pem());
        Path file = write(
                folder.resolve("kvnode.yaml"),
                "join: {seeds: ['127.0.0.1:7401']}\ntls: {ca: ca.pem}\ninsecure: " + insecure + "\n");
        return TransportSecurity.open(
                ConfigFile.read(file, Map.of(), warning -> {}), CertificateClock.SYSTEM, loop, new LoopMetrics());
    }
}
