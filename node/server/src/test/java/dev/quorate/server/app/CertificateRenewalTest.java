package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static dev.quorate.server.tls.TestCertificates.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.quorate.certificates.Authority;
import dev.quorate.certificates.Credential;
import dev.quorate.proto.kv.v1.Consistency;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.proto.kv.v1.WriteOptions;
import dev.quorate.server.config.Address;
import dev.quorate.server.grpc.ConnectionEnd;
import dev.quorate.server.tls.CertificateClock;
import dev.quorate.testing.Patience;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Connections end with their certificates, which must disturb neither clients nor operators. The machine's clock stands two days in the past here, and a
 * certificate ends when a test moves that clock.
 */
class CertificateRenewalTest {
    private static final String TLS =
            "tls: {ca: ../ca.crt, certificate: tls.pem, key: tls.pem, nodes: ['127.0.0.1']}\n";
    private static final int LOOPS = 2;
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(20);

    private volatile Instant now = Instant.now().minus(Duration.ofDays(2));
    private final Authority authority = Authority.create(now.minus(Authority.NODE_LIFE));
    private final Credential lasting = endingIn(Authority.NODE_LIFE);
    private final Credential brief = endingIn(Duration.ofDays(1));
    private final TlsChannels tls = new TlsChannels();

    @TempDir
    Path folder;

    private LocalNodes nodes;
    private int keys;

    private Credential endingIn(Duration left) {
        return authority.issueNode(List.of("127.0.0.1"), now.plus(left).minus(Authority.NODE_LIFE));
    }

    @BeforeEach
    void writeFiles() throws Exception {
        write(folder.resolve("ca.crt"), authority.publicPem());
        write(folder.resolve("n1/tls.pem"), lasting.pem());
        write(folder.resolve("n2/tls.pem"), brief.pem());
    }

    private void start(int count) throws Exception {
        start(count, new CertificateClock(() -> now, BETWEEN_LOOKS, BETWEEN_LOOKS, false));
    }

    private void start(int count, CertificateClock clock) throws Exception {
        nodes = LocalNodes.start(
                folder, count, TLS + "replicas: 2\nloops: " + LOOPS + "\n", LocalNodes.TIMING.with(clock));
    }

    @AfterEach
    void stop() throws Exception {
        tls.close();
        nodes.close();
        assertThat(nodes.fatal).isEmpty();
    }

    @Test
    @Tag("full")
    void noWriteFailsAndNoConnectionIsLostWhenTheFormerCertificateOfANodeEnds() throws Exception {
        start(2);
        CompletableFuture<Status> witness = watch(showingBrief(nodes.node(1).peerAddress()));
        write(folder.resolve("n2/tls.pem"), lasting.pem());
        writeUntil(() -> nodes.metric(2, "quorate_tls_certificate_expires_seconds")
                > Duration.ofDays(1).toSeconds());
        double established = nodes.metric(2, "quorate_peer_links_established_total");

        now = brief.end().minusSeconds(1);
        writeUntil(() -> nodes.metric(2, "quorate_peer_links_established_total") >= established + LOOPS);
        now = brief.end().plusSeconds(1);
        writeUntil(witness::isDone);
        for (int round = 0; round < 5; round++) {
            writeToBoth();
        }

        assertThat(nodes.metric(2, "quorate_peer_links_established_total")).isEqualTo(established + LOOPS);
        assertThat(nodes.metric(2, "quorate_peer_links_lost_total")).isZero();
    }

    @Test
    void openStreamsOutlastTheNoticeAndEndWithTheirCertificate() throws Exception {
        start(1);
        List<ManagedChannel> channels = List.of(
                showingBrief(nodes.node(1).clientAddress()),
                showingBrief(nodes.node(1).peerAddress()));
        List<CompletableFuture<Status>> streams =
                channels.stream().map(CertificateRenewalTest::watch).toList();

        now = brief.end().minusMillis(BETWEEN_LOOKS.toMillis());
        awaitNodes("the callers are asked to connect again")
                .until(() -> channels.stream().allMatch(channel -> channel.getState(false) == ConnectivityState.IDLE));
        assertThat(streams).noneMatch(CompletableFuture::isDone);

        now = brief.end();
        awaitNodes().until(() -> streams.stream().allMatch(CompletableFuture::isDone));
        assertThat(streams)
                .allMatch(stream -> ConnectionEnd.isUnavailable(stream.join().asRuntimeException()));
    }

    @Test
    void aClockThatIsBehindAdmitsAPeerButNoClientWhoseCertificateHasExpired() throws Exception {
        start(1, new CertificateClock(() -> now, BETWEEN_LOOKS, BETWEEN_LOOKS, true));
        awaitNodes("the node knows the cluster's time")
                .until(() -> nodes.metric(1, "quorate_tls_certificate_expires_seconds")
                        <= Authority.NODE_LIFE.minusDays(2).toSeconds());
        Address clientPort = nodes.node(1).clientAddress();

        assertThat(watch(tls.to(clientPort, authority, lasting))).isNotDone();
        assertThat(watch(showingBrief(nodes.node(1).peerAddress()))).isNotDone();
        assertThatThrownBy(() -> HealthGrpc.newBlockingStub(showingBrief(clientPort))
                        .check(HealthCheckRequest.getDefaultInstance()))
                .matches(ConnectionEnd::isUnavailable);
        awaitNodes().until(() -> nodes.metric(1, "quorate_tls_connections_refused_total") > 0);
    }

    private ManagedChannel showingBrief(Address port) {
        return tls.to(port, authority, brief);
    }

    /** Opens a stream, waits for its first answer, and returns its end. */
    private static CompletableFuture<Status> watch(ManagedChannel channel) {
        CompletableFuture<Boolean> opened = new CompletableFuture<>();
        CompletableFuture<Status> end = new CompletableFuture<>();
        HealthGrpc.newStub(channel).watch(HealthCheckRequest.getDefaultInstance(), new StreamObserver<>() {
            @Override
            public void onNext(HealthCheckResponse answer) {
                opened.complete(true);
            }

            @Override
            public void onError(Throwable thrown) {
                opened.completeExceptionally(thrown);
                end.complete(Status.fromThrowable(thrown));
            }

            @Override
            public void onCompleted() {
                end.complete(Status.OK);
            }
        });
        assertThat(opened).succeedsWithin(Patience.LIMIT);
        return end;
    }

    private void writeUntil(Callable<Boolean> reached) {
        await().until(() -> {
            writeToBoth();
            return reached.call();
        });
    }

    /** Enough keys to reach all loops. A write may wait in vain for a starved peer, but it must never find that peer unreachable. */
    private void writeToBoth() {
        for (int i = 0; i < 20; i++) {
            PutRequest put = PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("k" + keys++))
                    .setOptions(WriteOptions.newBuilder().setConsistency(Consistency.CONSISTENCY_ALL))
                    .build();
            awaitNodes()
                    .pollInSameThread()
                    .ignoreExceptionsMatching(
                            failure -> Status.fromThrowable(failure).getCode() == Status.Code.RESOURCE_EXHAUSTED)
                    .until(() -> nodes.kv(2).put(put).hasReport());
        }
    }
}
