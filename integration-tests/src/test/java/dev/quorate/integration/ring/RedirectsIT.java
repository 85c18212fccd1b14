package dev.quorate.integration.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.rpc.ErrorInfo;
import dev.quorate.cli.faults.DiskFault;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Repetitions;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.Trial;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.PipelineRequest;
import dev.quorate.proto.kv.v1.PipelineResponse;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.testing.Patience;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** How a node with a stalled disk treats each kind of client that speaks gRPC to it directly. */
@ExtendWith(NodeLogs.class)
final class RedirectsIT {
    /** The deadline of operations on a stream. */
    private static final String PATIENT = "replication: {timeout: 30s}\n";

    @TempDir
    private Path folder;

    @Test
    void onlyLastingStreamsThatIgnoreSharesAreSentAway() throws Exception {
        try (Cluster cluster = Cluster.start(
                folder,
                ClusterPlan.plaintext(3, Trial.SEED).withSettings(PATIENT).inThisJvmExcept(2))) {
            ClusterNode stalled = cluster.node(2);
            ManagedChannel channel = Grpc.newChannelBuilder(
                            stalled.clientAddress(), InsecureChannelCredentials.create())
                    .build();
            try {
                var kv = KvServiceGrpc.newBlockingV2Stub(channel);
                Metadata routing = new Metadata();
                routing.put(Metadata.Key.of("quorate-routing", Metadata.ASCII_STRING_MARSHALLER), "share");
                var routed = kv.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(routing))
                        .pipeline();
                await("the ramp is announced unasked").until(() -> shareIn(next(routed)) > 0);

                stalled.disturb(DiskFault.STALLED);
                Starvation.outlast(() -> kv.put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("k"))
                        .build()));
                await("the limp is announced unasked").until(() -> shareIn(next(routed)) == 0);

                var plain = kv.pipeline();
                // On a busy machine, both peers may limp for a moment too, and then nobody is sent away.
                await("a key is refused once").untilAsserted(() -> {
                    String key = "key" + System.nanoTime();
                    assertThat(get(plain, key)).isEqualTo("NODE_DRAINING");
                    assertThat(get(plain, key)).isEqualTo("OK");
                });
                double redirects = stalled.metric("client_redirects_total");
                assertThat(get(routed, "a")).isEqualTo("OK");
                assertThat(get(kv.withDeadlineAfter(Duration.ofMinutes(1)).pipeline(), "b"))
                        .isEqualTo("OK");
                assertThat(Starvation.outlast(() -> kv.get(request("k"))).getSiblingsCount())
                        .isPositive();
                assertThat(stalled.metric("client_redirects_total")).isEqualTo(redirects);
            } finally {
                channel.shutdownNow();
                stalled.heal();
            }
        }
    }

    private static int shareIn(PipelineResponse message) {
        return message.hasShare() ? message.getShare() : 100;
    }

    private static GetRequest request(String key) {
        return GetRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    }

    /** Returns OK, or the reason of an error that no busy machine explains. */
    private static String get(BlockingClientCall<PipelineRequest, PipelineResponse> stream, String key) {
        return Repetitions.until("a get", () -> getOnce(stream, key), reason -> !Starvation.explainsReason(reason));
    }

    private static String getOnce(BlockingClientCall<PipelineRequest, PipelineResponse> stream, String key)
            throws Exception {
        stream.write(PipelineRequest.newBuilder()
                .addOperations(PipelineRequest.Operation.newBuilder().setGet(request(key)))
                .build());
        PipelineResponse message = next(stream);
        while (message.getOutcomesCount() == 0) {
            message = next(stream);
        }
        PipelineResponse.Outcome outcome = message.getOutcomes(0);
        return outcome.hasGet()
                ? "OK"
                : outcome.getError().getDetails(0).unpack(ErrorInfo.class).getReason();
    }

    private static PipelineResponse next(BlockingClientCall<PipelineRequest, PipelineResponse> stream)
            throws Exception {
        return stream.read(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS);
    }
}
