package dev.quorate.server.app;

import static dev.quorate.server.app.TlsChannels.assertStored;
import static dev.quorate.server.app.TlsChannels.eventually;
import static dev.quorate.server.app.TlsChannels.put;
import static dev.quorate.server.app.TlsChannels.secure;
import static dev.quorate.server.app.TlsChannels.upgrade;
import static dev.quorate.server.tls.TestCertificates.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quorate.certificates.Authority;
import dev.quorate.certificates.Credential;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.UserCatalog;
import dev.quorate.proto.admin.v1.AddLinkRequest;
import dev.quorate.proto.admin.v1.AwaitRelaysRequest;
import dev.quorate.proto.admin.v1.Bucket;
import dev.quorate.proto.admin.v1.BucketServiceGrpc;
import dev.quorate.proto.admin.v1.CreateBucketRequest;
import dev.quorate.proto.admin.v1.CreateUserRequest;
import dev.quorate.proto.admin.v1.GetLoadRequest;
import dev.quorate.proto.admin.v1.LinkServiceGrpc;
import dev.quorate.proto.admin.v1.ListLinksRequest;
import dev.quorate.proto.admin.v1.MonitoringServiceGrpc;
import dev.quorate.proto.admin.v1.Problem;
import dev.quorate.proto.admin.v1.UserServiceGrpc;
import dev.quorate.proto.peer.v1.ExchangeRequest;
import dev.quorate.proto.peer.v1.JoinRequest;
import dev.quorate.proto.peer.v1.LinkCatalog;
import dev.quorate.proto.peer.v1.LinkGreeting;
import dev.quorate.proto.peer.v1.MembershipServiceGrpc;
import dev.quorate.proto.peer.v1.PeerAnswer;
import dev.quorate.proto.peer.v1.PeerGreeting;
import dev.quorate.proto.peer.v1.PeerOperation;
import dev.quorate.proto.peer.v1.PeerRefusal;
import dev.quorate.proto.peer.v1.Ping;
import dev.quorate.proto.peer.v1.ReplicaServiceGrpc;
import dev.quorate.server.grpc.calls.PeerPortGuard;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Links between clusters of one node, each with an authority of its own. */
class TlsLinkTest {
    private final Instant now = Instant.now();
    private final TlsChannels tls = new TlsChannels();
    private LocalNodes nodes;
    private Site east;
    private Site west;

    private record Site(String name, Authority authority, NodeProcess node, Channel admin, Channel client) {}

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        nodes = LocalNodes.start(folder, 0, "");
        east = site(folder, "east", 1);
        west = site(folder, "west", 2);
    }

    @AfterEach
    void stop() throws Exception {
        tls.close();
        nodes.close();
        assertThat(nodes.fatal).isEmpty();
    }

    @Test
    @Tag("full")
    void aLinkInPlaintextChangesToTlsWhenBothSidesHaveTheOthersAuthority() {
        link(east, west, "");
        link(west, east, "");
        assertReplicates(east, west, "before");
        assertThatThrownBy(() -> secure(east.admin)).hasMessageContaining("link west is not connected through TLS");

        link(east, west, west.authority.publicPem());
        assertReplicates(east, west, "between");
        link(west, east, east.authority.publicPem());
        eventually(() -> secure(east.admin));
        eventually(() -> secure(west.admin));
        link(east, west, "");

        assertReplicates(east, west, "after");
        assertReplicates(west, east, "back");
    }

    @Test
    @Tag("full")
    void theAuthorityOfALinkAdmitsThatLinkAndNothingElse() throws Exception {
        secure(east.admin);
        secure(west.admin);
        assertThatThrownBy(() -> link(east, west, "")).hasMessageContaining("add the link with --link-ca");
        assertThatThrownBy(() -> link(east, west, "no certificate")).hasMessageContaining("is no PEM file");
        link(east, west, west.authority.publicPem());
        eventually(() -> assertThat(LinkServiceGrpc.newBlockingStub(east.admin)
                        .listLinks(ListLinksRequest.getDefaultInstance())
                        .getLinks(0)
                        .getReason())
                .contains("--link-ca"));
        link(west, east, east.authority.publicPem());
        assertReplicates(east, west, "a");
        assertReplicates(west, east, "b");

        Channel asNode = toEastsPeerPort(west.authority.issueNode(List.of("w"), now));
        Channel asClient = toEastsPeerPort(west.authority.issueClient("shop", now, Duration.ofDays(1)));
        assertThat(greet(asNode, ofCluster(2)).hasLink()).isTrue();
        assertThatThrownBy(() -> greet(asNode, ofCluster(3))).hasMessageContaining("PERMISSION_DENIED");
        assertThatThrownBy(() -> greet(asNode, PeerGreeting.newBuilder().setNode(2)))
                .hasMessageContaining("PERMISSION_DENIED");
        assertThatThrownBy(() -> MembershipServiceGrpc.newBlockingStub(asNode).join(JoinRequest.getDefaultInstance()))
                .hasMessageContaining("PERMISSION_DENIED");
        assertThatThrownBy(() -> greet(asClient, ofCluster(2))).hasMessageContaining("PERMISSION_DENIED");
    }

    @Test
    @Tag("full")
    void onlyTheCertificateOfALinkedClusterGetsTheUsers() throws Exception {
        secure(east.admin);
        secure(west.admin);
        link(east, west, west.authority.publicPem());
        Channel asNode = toEastsPeerPort(west.authority.issueNode(List.of("w"), now));
        LinkGreeting toAnotherCluster = greet(asNode, ofCluster(2)).getLink();
        assertThat(toAnotherCluster.hasCatalog()).isFalse();

        PeerGreeting.Builder ofWest = ofCluster(2).setClusterId("6c3f8a52-0000-4000-8000-000000000002");
        ofWest.getLinkBuilder().setFamilyDigest(toAnotherCluster.getFamilyDigest());
        assertThat(greet(asNode, ofWest).getLink().hasCatalog()).isTrue();

        Channel asProbe = ClientInterceptors.intercept(
                toEastsPeerPort(west.authority.issueClient("shop", now, Duration.ofDays(1))),
                PeerPortGuard.showing(toAnotherCluster.getFamilyDigest()));
        assertThat(greet(asProbe, ofWest).getLink().hasCatalog()).isFalse();
    }

    @Test
    @Tag("full")
    void thePageNamesABucketUntilBothClustersHaveIt() {
        link(east, west, "");
        link(west, east, "");
        CreateBucketRequest create = CreateBucketRequest.newBuilder()
                .setBucket(Bucket.newBuilder().setName("carts"))
                .build();

        BucketServiceGrpc.newBlockingStub(east.admin).createBucket(create);
        eventually(() -> assertThat(problemsOfEast())
                .contains("The link to west does not carry the bucket carts: west has no such bucket."));

        BucketServiceGrpc.newBlockingStub(west.admin).createBucket(create);
        eventually(() -> assertThat(problemsOfEast()).noneMatch(text -> text.startsWith("The link to west")));
    }

    @Test
    void aLinkedClusterBelowTheOldestLevelIsRefused() throws Exception {
        link(east, west, "");

        assertThat(answerToPing(Feature.OLDEST_LEVEL).hasRefused()).isFalse();
        assertThat(answerToPing(Feature.OLDEST_LEVEL - 1).getRefused()).isEqualTo(PeerRefusal.PEER_REFUSAL_NOT_READY);
    }

    @Test
    @Tag("full")
    void thePreviousReleaseGetsTheBucketsAndNoUsersThatItCannotRead() throws Exception {
        link(east, west, "");
        link(west, east, "");
        for (int number = 0; number < 7; number++) {
            CreateUserRequest.Builder wide = CreateUserRequest.newBuilder();
            wide.getUserBuilder().setName("u" + number);
            for (int bucket = 0; bucket < 64; bucket++) {
                wide.getUserBuilder()
                        .addRightsBuilder()
                        .setBucket("b" + bucket)
                        .setPrefix(ByteString.copyFromUtf8("p".repeat(256)));
            }
            eventually(() -> UserServiceGrpc.newBlockingStub(east.admin).createUser(wide.build()));
        }

        LinkCatalog whole = catalogFor(Feature.LATEST_LEVEL);
        assertThat(whole.getUsers().size()).isGreaterThan(UserCatalog.MAX_FORMER_BYTES);
        assertThat(whole.getFollowsUsers()).isFalse();
        assertThat(whole.getBucketsList()).isNotEmpty();
        assertThat(catalogFor(Feature.OLDEST_LEVEL))
                .isEqualTo(whole.toBuilder().clearUsers().setFollowsUsers(true).build());
    }

    @Test
    @Tag("full")
    void theFirstCallOfAWaitBetweenTwoIdleClustersEndsIt() {
        link(east, west, "");
        link(west, east, "");
        var links = LinkServiceGrpc.newBlockingStub(east.admin);
        AtomicLong tickets = new AtomicLong();

        eventually(() -> assertThat(links.awaitRelays(AwaitRelaysRequest.newBuilder()
                                .setTicket(tickets.incrementAndGet())
                                .build())
                        .getObstaclesList())
                .isEmpty());
        assertThat(links.listLinks(ListLinksRequest.getDefaultInstance()).getLinksList())
                .singleElement()
                .matches(link -> !link.getThirdCluster());
    }

    private LinkCatalog catalogFor(int supportedLevel) throws Exception {
        Channel channel = nodes.channel(east.node.peerAddress());
        return greet(channel, ofWest(channel, Feature.OLDEST_LEVEL).setLevel(supportedLevel))
                .getLink()
                .getCatalog();
    }

    private static PeerGreeting.Builder ofWest(Channel toEast, int level) throws Exception {
        PeerGreeting.Builder ofWest = ofCluster(2).setClusterId("6c3f8a52-0000-4000-8000-000000000002");
        ofWest.getLinkBuilder()
                .setRingLevel(level)
                .setFamilyDigest(greet(toEast, ofCluster(2)).getLink().getFamilyDigest());
        return ofWest;
    }

    private PeerAnswer answerToPing(int levelOfWest) throws Exception {
        Channel channel = nodes.channel(east.node.peerAddress());
        PeerGreeting.Builder ofWest = ofWest(channel, levelOfWest);
        var call = ReplicaServiceGrpc.newBlockingV2Stub(channel).exchange();
        call.write(ExchangeRequest.newBuilder()
                .setGreeting(ofWest)
                .addOperations(PeerOperation.newBuilder()
                        .setId(1)
                        .setTimeoutMicros(30_000_000)
                        .setPing(Ping.getDefaultInstance()))
                .build());
        assertThat(call.read().hasGreeting()).isTrue();
        PeerAnswer answer = call.read().getAnswers(0);
        call.cancel("done", null);
        return answer;
    }

    private List<String> problemsOfEast() {
        return MonitoringServiceGrpc.newBlockingStub(east.admin)
                .getLoad(GetLoadRequest.getDefaultInstance())
                .getProblemsList()
                .stream()
                .map(Problem::getText)
                .toList();
    }

    private Channel toEastsPeerPort(Credential own) {
        return tls.to(east.node.peerAddress(), east.authority, own);
    }

    private static PeerGreeting.Builder ofCluster(int number) {
        return PeerGreeting.newBuilder()
                .setNode(1)
                .setLink(LinkGreeting.newBuilder().setClusterNumber(number));
    }

    private static PeerGreeting greet(Channel channel, PeerGreeting.Builder greeting) throws Exception {
        var call = ReplicaServiceGrpc.newBlockingV2Stub(channel).exchange();
        call.write(ExchangeRequest.newBuilder().setGreeting(greeting).build());
        PeerGreeting answer = call.read().getGreeting();
        call.cancel("done", null);
        return answer;
    }

    private Site site(Path folder, String name, int number) throws Exception {
        Authority authority = Authority.create(now);
        write(folder.resolve(name + ".pem"), authority.pem());
        NodeProcess node = nodes.startWith(number, """
                cluster: {id: 6c3f8a52-0000-4000-8000-00000000000%d, number: %d}
                node: n1
                hashSeed: '000102030405060708090a0b0c0d0e0f'
                clusterKey: '000102030405060708090a0b0c0d0e0f'
                slots: 16
                listen: {client: '127.0.0.1:0', peer: '127.0.0.1:0', admin: '127.0.0.1:0'}
                storage: {dir: data, logSegment: 4MiB, logQueue: 1MiB, map: 64MiB, reserve: 0B, reservePercent: 0}
                tls: {ca: ../%s.pem}
                """.formatted(number, number, name));
        Channel admin = tls.asAdmin(node.adminAddress(), authority);
        upgrade(admin);
        return new Site(name, authority, node, admin, tls.asAdmin(node.clientAddress(), authority));
    }

    private static void link(Site from, Site to, String authority) {
        LinkServiceGrpc.newBlockingStub(from.admin)
                .addLink(AddLinkRequest.newBuilder()
                        .setName(to.name)
                        .addAddresses(to.node.peerAddress().toString())
                        .setAuthority(authority)
                        .build());
    }

    private static void assertReplicates(Site from, Site to, String key) {
        put(from.client, key);
        eventually(() -> assertStored(to.client, key));
    }
}
