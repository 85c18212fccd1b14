package dev.quorate.server.grpc.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import dev.quorate.core.ManualCluster;
import dev.quorate.core.ring.Bucket;
import dev.quorate.proto.admin.v1.InspectKeyRequest;
import dev.quorate.proto.admin.v1.InspectKeyResponse;
import dev.quorate.proto.admin.v1.InspectServiceGrpc;
import dev.quorate.server.grpc.Defects;
import dev.quorate.server.metrics.LoopMetrics;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Inspections whose replicas answer when the test says so. */
class InspectGrpcServiceTest {
    private final ManualCluster cluster = new ManualCluster(3, 3, Bucket.BlindWrites.SIBLING);
    private Server server;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws Exception {
        String name = InProcessServerBuilder.generateName();
        server = InProcessServerBuilder.forName(name)
                .directExecutor()
                .addService(
                        new InspectGrpcService(cluster.node(1).core(), new Defects("n1", () -> 1, new LoopMetrics())))
                .build()
                .start();
        channel = InProcessChannelBuilder.forName(name).directExecutor().build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    @Test
    void aCancelledInspectionCountsUntilAllReplicasHaveAnswered() throws Exception {
        for (int i = 0; i < InspectGrpcService.INSPECTIONS; i++) {
            inspect().cancel(true);
        }
        ListenableFuture<InspectKeyResponse> refused = inspect();
        assertThat(refused.isDone()).isTrue();
        assertThatThrownBy(refused::get).hasMessageContaining("already inspects 16 keys");

        cluster.pass(Duration.ofSeconds(1));
        ListenableFuture<InspectKeyResponse> later = inspect();
        cluster.pass(Duration.ofSeconds(1));
        assertThat(later.isDone()).isTrue();
        assertThat(later.get().getReplicasCount()).isEqualTo(3);
    }

    private ListenableFuture<InspectKeyResponse> inspect() {
        return InspectServiceGrpc.newFutureStub(channel)
                .inspectKey(InspectKeyRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("k"))
                        .build());
    }
}
