package dev.quorate.server.app;

import static dev.quorate.server.app.TlsChannels.assertStored;
import static dev.quorate.server.app.TlsChannels.eventually;
import static dev.quorate.server.app.TlsChannels.put;
import static dev.quorate.server.app.TlsChannels.secure;
import static dev.quorate.server.app.TlsChannels.security;
import static dev.quorate.server.app.TlsChannels.upgrade;
import static dev.quorate.server.tls.TestCertificates.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quorate.certificates.Authority;
import dev.quorate.certificates.Credential;
import dev.quorate.proto.admin.v1.ClusterServiceGrpc;
import dev.quorate.proto.admin.v1.GetClusterRequest;
import dev.quorate.proto.admin.v1.GetSecurityResponse;
import dev.quorate.proto.peer.v1.ExchangeRequest;
import dev.quorate.proto.peer.v1.JoinRequest;
import dev.quorate.proto.peer.v1.MembershipServiceGrpc;
import dev.quorate.proto.peer.v1.ReplicaServiceGrpc;
import dev.quorate.server.config.Address;
import dev.quorate.server.grpc.ConnectionEnd;
import dev.quorate.server.tls.Handshakes;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** One cluster of two nodes on its way from plaintext to TLS only; each test goes on from the one before. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("full")
class TlsNodeTest {
    private static final String TLS = "tls: {ca: ../ca.pem}\n";
    private static final String AUDIT = "logging: {audit: audit.jsonl}\n";

    private final Instant now = Instant.now();
    private final Authority authority = Authority.create(now);
    private final TlsChannels tls = new TlsChannels();
    private Path folder;
    private LocalNodes nodes;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        write(folder.resolve("ca.pem"), authority.pem());
        write(folder.resolve("other.pem"), Authority.create(now).pem());
        nodes = LocalNodes.start(folder, 2, AUDIT);
        upgrade(nodes.admin(1));
    }

    @AfterAll
    void stop() throws Exception {
        tls.close();
        nodes.close();
        assertThat(nodes.fatal).isEmpty();
    }

    @Test
    @Order(1)
    void aNodeWithTlsServesBothKindsOfClientsBesideANodeWithout() throws Exception {
        restart(1, TLS);
        ManagedChannel encrypted = tls.to(nodes.node(1).clientAddress(), authority, null);

        eventually(() -> put(encrypted, "a"));
        eventually(() -> assertStored(nodes.channel(nodes.node(2).clientAddress()), "a"));
        assertStored(nodes.channel(nodes.node(1).clientAddress()), "a");

        GetSecurityResponse seen = security(nodes.channel(nodes.node(1).adminAddress()));
        assertThat(seen.getPlaintextClientsList())
                .extracting(GetSecurityResponse.Connections::getHost)
                .containsExactly("127.0.0.1");
        assertThat(seen.getPlaintextPeersList()).hasSize(1);
        assertThat(mismatch(tls.to(nodes.node(2).clientAddress(), authority, null)))
                .isEqualTo(Handshakes.Mismatch.NO_TLS);
        assertThatThrownBy(() -> secure(admin(1))).hasMessageContaining("no TLS on n2");
        assertThatThrownBy(() -> secure(nodes.admin(2))).hasMessageContaining("n2 has no TLS");
    }

    @Test
    @Order(2)
    void aMemberWithAnotherAuthorityIsNamedAndGetsNoPlaintext() throws Exception {
        restart(2, "tls: {ca: ../other.pem}\n");
        Channel admin = admin(1);

        eventually(() -> assertThat(ClusterServiceGrpc.newBlockingStub(admin)
                        .getCluster(GetClusterRequest.getDefaultInstance())
                        .getMembers(1)
                        .getUnreachableBecause())
                .contains("shows a certificate that this node does not accept (it is from another CA)"));
        assertThatThrownBy(() -> secure(admin)).hasMessageContaining("n2 is unreachable");
    }

    @Test
    @Order(3)
    void secureEndsPlaintextOnAllPortsAndKeepsConnectionsWithTls() throws Exception {
        restart(2, TLS);
        ManagedChannel open = nodes.channel(nodes.node(2).clientAddress());
        var watch = HealthGrpc.newBlockingStub(open).watch(HealthCheckRequest.getDefaultInstance());
        watch.next();
        ManagedChannel encrypted = tls.to(nodes.node(2).clientAddress(), authority, null);
        eventually(() -> put(encrypted, "b"));
        Channel admin = admin(1);

        eventually(() -> secure(admin));

        assertThatThrownBy(() -> watch.forEachRemaining(change -> {})).matches(ConnectionEnd::isUnavailable);
        assertStored(encrypted, "b");
        for (Address port : ports(nodes.node(2))) {
            assertThat(mismatch(nodes.channel(port))).isEqualTo(Handshakes.Mismatch.REQUIRES_TLS);
        }
        assertThat(secure(admin).getWasSecure()).isTrue();
    }

    @Test
    @Order(4)
    void thePeerPortServesOnlyNodes() {
        Address peer = nodes.node(1).peerAddress();
        for (Credential own : Arrays.asList(
                null, authority.issueClient("shop", now, Duration.ofDays(1)), authority.issueAdmin("root", now))) {
            Channel channel = tls.to(peer, authority, own);

            assertThatThrownBy(() -> health(channel)).hasMessageContaining("serves only nodes");
            assertThatThrownBy(
                            () -> MembershipServiceGrpc.newBlockingStub(channel).join(JoinRequest.getDefaultInstance()))
                    .hasMessageContaining("serves only nodes");
            assertThatThrownBy(() -> {
                        var call = ReplicaServiceGrpc.newBlockingV2Stub(channel).exchange();
                        call.write(ExchangeRequest.getDefaultInstance());
                        call.read();
                    })
                    .hasMessageContaining("serves only nodes");
        }
        health(tls.to(peer, authority, authority.issueNode(List.of("a"), now)));
    }

    @Test
    @Order(5)
    void aCertificateOfAnotherAuthorityOrAnExpiredOneEndsTheHandshake() {
        Credential expired = authority.issueNode(List.of("a"), now.minus(Duration.ofDays(31)));
        Credential foreign = Authority.create(now).issueNode(List.of("a"), now);

        for (Address port : ports(nodes.node(1))) {
            assertThatThrownBy(() -> health(tls.to(port, authority, expired))).matches(ConnectionEnd::isUnavailable);
        }
        // A client leaves out a certificate whose authority the server has not asked for.
        assertThatThrownBy(() -> health(tls.to(nodes.node(1).peerAddress(), authority, foreign)))
                .matches(refusal -> ConnectionEnd.isUnavailable(refusal)
                        || refusal.getMessage().startsWith("PERMISSION_DENIED"));
    }

    /** As a client does that has tried two nodes, and keeps the faster. Its alert is not encrypted, since it has no keys yet. */
    @Test
    @Order(5)
    void aHandshakeThatItsClientGivesUpIsNoRefusal() throws Exception {
        SSLEngine client = SSLContext.getDefault().createSSLEngine();
        client.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
        client.wrap(ByteBuffer.allocate(0), hello);
        Address port = nodes.node(1).clientAddress();
        try (Socket socket = new Socket(port.host(), port.port())) {
            socket.getOutputStream().write(hello.array(), 0, hello.position());
            assertThat(socket.getInputStream().read()).as("a handshake record").isEqualTo(22);
            socket.getOutputStream().write(HexFormat.of().parseHex("15030300020100"));
            socket.getInputStream().readAllBytes();
        }
        assertThatThrownBy(() -> health(tls.to(port, authority, authority.issueNode(List.of("a"), Instant.EPOCH))))
                .matches(ConnectionEnd::isUnavailable);

        eventually(() -> assertThat(folder.resolve("n1/audit.jsonl")).content().contains("1970"));
        assertThat(folder.resolve("n1/audit.jsonl")).content().doesNotContain("BAD_PACKET_LENGTH");
    }

    @Test
    @Order(6)
    void aCertificateAdmitsANodeWithoutATokenEvenIfItHasTheNextAuthorityAlready() throws Exception {
        write(
                folder.resolve("next.pem"),
                Authority.create(now).before(authority).pem());
        String joining = nodes.joiningYaml(3, "");

        assertThat(nodes.startWith(3, joining + "tls: {ca: ../next.pem}\n").node())
                .hasToString("n3");

        eventually(() -> assertThat(security(admin(3)).getRequiresTls()).isTrue());
    }

    @Test
    @Order(7)
    void theAuditLogHasTheJoinAndTheRefusalsOfThePeerPort() {
        eventually(() -> assertThat(Files.readString(folder.resolve("n1/audit.jsonl"))
                        + Files.readString(folder.resolve("n2/audit.jsonl")))
                .containsPattern("\"call\",\"certificate\":\"node .*/Join\".*\"host\":\"h3\".*\"result\":\"OK\"")
                .containsPattern("\"refused call\",\"address\":\"127.*/Join\",\"result\":\"JOIN_REFUSED\"")
                .containsPattern("\"refused call\",.*/Exchange\",\"result\":\"JOIN_REFUSED\""));
    }

    @Test
    @Order(8)
    void aMemberOfASecureClusterDoesNotStartWithoutTls() {
        assertThatThrownBy(() -> restart(2, "")).hasMessageContaining("the cluster requires TLS");
    }

    private void restart(int number, String tlsLine) throws Exception {
        String yaml = Files.readString(folder.resolve("n" + number + "/kvnode.yaml"));
        nodes.stop(number);
        nodes.startWith(number, yaml.replaceAll("(?m)^tls: .*\n", "") + tlsLine);
    }

    private Channel admin(int number) {
        return tls.asAdmin(nodes.node(number).adminAddress(), authority);
    }

    private static List<Address> ports(NodeProcess node) {
        return List.of(node.clientAddress(), node.peerAddress(), node.adminAddress());
    }

    private static void health(Channel channel) {
        HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance());
    }

    private static Handshakes.Mismatch mismatch(Channel channel) {
        Throwable thrown = catchThrowable(() -> health(channel));
        return Handshakes.mismatch(thrown).orElseThrow(() -> new AssertionError("no mismatch", thrown));
    }
}
