package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quorate.proto.admin.v1.FoundingServiceGrpc;
import dev.quorate.proto.admin.v1.InitClusterRequest;
import dev.quorate.proto.admin.v1.InitClusterResponse;
import dev.quorate.server.config.Address;
import dev.quorate.server.grpc.StatusMapping;
import dev.quorate.testing.Patience;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The answer to {@code cluster init} is lost, and the node has become a member before kvctl asks again. */
@Tag("full")
class RepeatedInitTest {
    @Test
    void aMemberAnswersTheRequestThatBootstrappedItsClusterAndRefusesOthers(@TempDir Path folder) throws Exception {
        try (LocalNodes nodes = LocalNodes.withoutStarting(folder, 1, "")) {
            String yaml = nodes.joiningYaml(1, "a-token-of-this-test")
                    .replace("seeds: []", "seeds: ['" + nodes.address(1, 1) + "']");
            Future<NodeProcess> waiting = nodes.begin(1, yaml);
            Address clients = nodes.address(1, 0);
            Address admin = nodes.address(1, 2);
            InitClusterResponse first = awaitNodes()
                    .ignoreException(StatusRuntimeException.class)
                    .until(() -> init(nodes, clients, "own"), answer -> true);
            waiting.get(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);

            // The ring does not hold the releases of its members.
            InitClusterResponse.Builder expected = first.toBuilder();
            expected.getNodesBuilder(0).clearRelease();
            for (Address port : List.of(clients, admin)) {
                assertThat(init(nodes, port, "own")).isEqualTo(expected.build());
                for (String other : List.of("other", "")) {
                    assertThatThrownBy(() -> init(nodes, port, other))
                            .extracting(StatusMapping::reasonOf)
                            .isEqualTo("ALREADY_FOUNDED");
                }
            }
        }
    }

    private static InitClusterResponse init(LocalNodes nodes, Address port, String tokenHash) {
        ManagedChannel channel = nodes.channel(port);
        try {
            return FoundingServiceGrpc.newBlockingStub(channel)
                    .initCluster(InitClusterRequest.newBuilder()
                            .setSlots(4)
                            .setAdminTokenSha256(ByteString.copyFromUtf8(tokenHash))
                            .build());
        } finally {
            channel.shutdownNow();
        }
    }
}
