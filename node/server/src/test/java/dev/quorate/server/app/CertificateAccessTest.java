package dev.quorate.server.app;

import static dev.quorate.server.app.TlsChannels.eventually;
import static dev.quorate.server.app.TlsChannels.put;
import static dev.quorate.server.app.TlsChannels.secure;
import static dev.quorate.server.app.TlsChannels.security;
import static dev.quorate.server.app.TlsChannels.upgrade;
import static dev.quorate.server.tls.TestCertificates.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.certificates.Authority;
import dev.quorate.certificates.Credential;
import dev.quorate.proto.admin.v1.CreateUserRequest;
import dev.quorate.proto.admin.v1.User;
import dev.quorate.proto.admin.v1.UserServiceGrpc;
import dev.quorate.server.config.Address;
import dev.quorate.server.grpc.ConnectionEnd;
import dev.quorate.server.tls.TestCertificates;
import dev.quorate.testing.Patience;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Which certificates get a caller into a node whose {@code ca.pem} also holds an expired authority, and an appended one. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CertificateAccessTest {
    private final Instant now = Instant.now();
    private final Authority authority = Authority.create(now);
    private final Authority expired = TestCertificates.endingAt(now.minusSeconds(60));
    private final Authority appended = Authority.create(now);
    private final TlsChannels tls = new TlsChannels();
    private Path folder;
    private LocalNodes nodes;
    private NodeProcess node;
    private Channel admin;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        write(folder.resolve("ca.pem"), authority.pem() + expired.pem() + appended.publicPem());
        nodes = LocalNodes.start(folder, 1, "tls: {ca: ../ca.pem}\nlogging: {audit: audit.jsonl}\n");
        node = nodes.node(1);
        admin = tls.asAdmin(node.adminAddress(), authority);
        upgrade(admin);
        eventually(() -> secure(admin));
    }

    @AfterAll
    void stop() throws Exception {
        tls.close();
        nodes.close();
        assertThat(nodes.fatal).isEmpty();
    }

    @Test
    void anAppendedAuthorityMakesNeitherAdminsNorNodes() {
        for (Credential own : List.of(appended.issueAdmin("erika", now), appended.issueNode(List.of("a"), now))) {
            assertThatThrownBy(() -> security(tls.to(node.adminAddress(), authority, own)))
                    .hasMessageContaining("PERMISSION_DENIED");
            assertThatThrownBy(() -> watch(node.peerAddress(), own)).hasMessageContaining("serves only nodes");
        }
    }

    @Test
    void anAppendedAuthorityNamesOnlyUsersWhoAreNoAdmins() {
        for (String name : List.of("alice", "bob")) {
            UserServiceGrpc.newBlockingStub(admin)
                    .createUser(CreateUserRequest.newBuilder()
                            .setUser(User.newBuilder().setName(name).setAdmin(name.equals("alice")))
                            .build());
        }

        eventually(() -> security(asUser("alice", authority)));
        eventually(() ->
                assertThatThrownBy(() -> security(asUser("bob", appended))).hasMessageContaining("bob may not"));
        assertThatThrownBy(() -> security(asUser("alice", appended))).hasMessageContaining("cannot name an admin");
    }

    private Channel asUser(String name, Authority issuer) {
        return tls.to(node.adminAddress(), authority, issuer.issueClient(name, now, Duration.ofDays(365)));
    }

    @Test
    void anExpiredAuthorityAdmitsNobody() {
        for (Address port : List.of(node.clientAddress(), node.peerAddress(), node.adminAddress())) {
            assertThatThrownBy(() -> watch(port, expired.issueNode(List.of("a"), now)))
                    .matches(ConnectionEnd::isUnavailable);
        }
        eventually(() -> assertThat(audit()).contains("OU=authority expired at"));
    }

    /** On the real clock. {@link CertificateRenewalTest} has the same on one that it moves. */
    @Test
    @Tag("full")
    void openStreamsEndWithTheirCertificate() {
        Credential brief =
                authority.issueNode(List.of("a"), Instant.now().plusSeconds(10).minus(Authority.NODE_LIFE));

        for (Iterator<?> stream : List.of(watch(node.clientAddress(), brief), watch(node.peerAddress(), brief))) {
            assertThatThrownBy(() -> stream.forEachRemaining(change -> {})).matches(ConnectionEnd::isUnavailable);
            assertThat(Instant.now()).isAfterOrEqualTo(brief.end());
        }
    }

    @Test
    void aClientCertificateThatEndsSoonIsShownUntilItsUserHasANewOne() {
        Duration year = Duration.ofDays(365);
        ManagedChannel old = tls.to(
                node.clientAddress(), authority, authority.issueClient("shop", now.minus(Duration.ofDays(360)), year));
        eventually(() -> put(old, "a"));
        old.shutdownNow();

        assertThat(security(admin).getWarningsList())
                .singleElement()
                .asString()
                .contains("client certificate of shop expires at");
        watch(node.clientAddress(), authority.issueClient("shop", now, year));
        eventually(() -> assertThat(security(admin).getWarningsList()).isEmpty());
    }

    @Test
    void aSessionIsNotResumed() throws Exception {
        SSLContext client = client();
        long first = handshake(client, "TLSv1.3").getCreationTime();

        assertThat(handshake(client, "TLSv1.3").getCreationTime()).isGreaterThan(first);
    }

    @Test
    void aClientWithAnOldVersionOfTlsIsLoggedWithTheOneNeeded() {
        eventually(() -> {
            assertThatThrownBy(() -> handshake(client(), "TLSv1.2")).isInstanceOf(IOException.class);
            assertThat(audit()).contains("requires TLS 1.3");
        });
    }

    private SSLContext client() throws Exception {
        SSLContext client = SSLContext.getInstance("TLS");
        client.init(null, new TrustManager[] {authority.trustManager()}, null);
        return client;
    }

    private SSLSession handshake(SSLContext client, String version) throws IOException {
        try (SSLSocket socket = (SSLSocket) client.getSocketFactory()
                .createSocket(node.clientAddress().host(), node.clientAddress().port())) {
            SSLParameters parameters = new SSLParameters(null, new String[] {version});
            parameters.setApplicationProtocols(new String[] {"h2"});
            socket.setSSLParameters(parameters);
            // A session ticket would come before the first data.
            assertThat(socket.getInputStream().read()).isNotNegative();
            return socket.getSession();
        }
    }

    /** A stream that has had its first answer. */
    private Iterator<?> watch(Address port, Credential own) {
        Iterator<?> stream = HealthGrpc.newBlockingStub(tls.to(port, authority, own))
                .withDeadlineAfter(Patience.LIMIT)
                .watch(HealthCheckRequest.getDefaultInstance());
        stream.next();
        return stream;
    }

    private String audit() throws IOException {
        return Files.readString(folder.resolve("n1/audit.jsonl"));
    }
}
