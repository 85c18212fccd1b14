package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quorate.certificates.Authority;
import dev.quorate.proto.admin.v1.FoundingServiceGrpc;
import dev.quorate.proto.admin.v1.InitClusterRequest;
import dev.quorate.proto.admin.v1.InitClusterResponse;
import dev.quorate.server.config.Address;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.server.tls.TestCertificates;
import dev.quorate.testing.Patience;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The answer to {@code cluster init} is lost, and the node has become a member before kvctl asks again. */
@Tag("full")
class RepeatedInitTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberAnswersTheRequestThatBootstrappedItsClusterAndRefusesOthers(boolean secure, @TempDir Path folder)
            throws Exception {
        Authority authority = Authority.create(Instant.now());
        TestCertificates.write(folder.resolve("ca.pem"), authority.pem());
        try (LocalNodes nodes = LocalNodes.withoutStarting(folder, 1, "");
                TlsChannels tls = new TlsChannels()) {
            Function<Address, ManagedChannel> connect = secure ? port -> tls.asAdmin(port, authority) : nodes::channel;
            String yaml = nodes.joiningYaml(1, secure ? "" : "a-token-of-this-test")
                    .replace("seeds: []", "seeds: ['" + nodes.address(1, 1) + "']");
            Future<NodeProcess> waiting = nodes.begin(1, yaml + (secure ? "tls: {ca: ../ca.pem}\n" : ""));
            Address clients = nodes.address(1, 0);
            Address admin = nodes.address(1, 2);
            InitClusterResponse first = awaitNodes()
                    .ignoreException(StatusRuntimeException.class)
                    .until(() -> init(connect.apply(clients), "a"), answer -> true);
            waiting.get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);

            // The ring does not hold the releases of its members.
            InitClusterResponse.Builder expected = first.toBuilder();
            expected.getNodesBuilder(0).clearRelease();
            for (Address port : List.of(clients, admin)) {
                assertThat(init(connect.apply(port), "a")).isEqualTo(expected.build());
                for (String other : List.of("b", "")) {
                    assertThatThrownBy(() -> init(connect.apply(port), other))
                            .extracting(StatusMapping::reasonOf)
                            .isEqualTo("ALREADY_FOUNDED");
                }
            }
        }
    }

    private static InitClusterResponse init(ManagedChannel channel, String tokenHash) {
        try {
            return FoundingServiceGrpc.newBlockingStub(channel)
                    .initCluster(InitClusterRequest.newBuilder()
                            .setSlots(4)
                            .setAdminTokenSha256(ByteString.copyFromUtf8(tokenHash.repeat(32)))
                            .build());
        } finally {
            channel.shutdownNow();
        }
    }
}
