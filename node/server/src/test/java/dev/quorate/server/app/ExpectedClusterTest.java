package dev.quorate.server.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import com.google.rpc.ErrorInfo;
import dev.quorate.proto.admin.v1.ClusterServiceGrpc;
import dev.quorate.proto.admin.v1.GetClusterRequest;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.server.grpc.calls.ExpectedCluster;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** What happens to calls of clients that take a node for one of another cluster. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExpectedClusterTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("owner");

    private LocalNodes nodes;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        nodes = LocalNodes.start(folder, 1, "");
    }

    @AfterAll
    void stop() throws Exception {
        nodes.close();
    }

    private static <S extends AbstractStub<S>> S meaning(String clusterId, S stub) {
        Metadata headers = new Metadata();
        headers.put(ExpectedCluster.HEADER, clusterId);
        return stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static PutRequest put(String value) {
        return PutRequest.newBuilder()
                .setKey(KEY)
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }

    @Test
    void aWriteForAnotherClusterIsRefusedBeforeItIsApplied() {
        KvServiceGrpc.KvServiceBlockingStub kv = nodes.kv(1);
        String own = clusterId();
        meaning(own, kv).put(put("ours"));
        // As other tools write a UUID; a configuration may have it so too.
        meaning(own.toUpperCase(Locale.ROOT), kv).put(put("ours"));

        refused(() -> meaning("9d1f6c1e-0000-4000-8000-000000000000", kv).put(put("theirs")), own);
        assertThat(kv.get(GetRequest.newBuilder().setKey(KEY).build()).getSiblingsList())
                .singleElement()
                .satisfies(
                        sibling -> assertThat(sibling.getValue().toStringUtf8()).isEqualTo("ours"));
    }

    @Test
    void administrationAndHealthOfAnotherClusterAreRefusedToo() {
        String own = clusterId();
        refused(
                () -> meaning("another", ClusterServiceGrpc.newBlockingStub(nodes.admin(1)))
                        .getCluster(GetClusterRequest.getDefaultInstance()),
                own);
        refused(
                () -> meaning("another", HealthGrpc.newBlockingStub(nodes.kv(1).getChannel()))
                        .check(HealthCheckRequest.getDefaultInstance()),
                own);
    }

    private String clusterId() {
        return ClusterServiceGrpc.newBlockingStub(nodes.admin(1))
                .getCluster(GetClusterRequest.getDefaultInstance())
                .getClusterId();
    }

    private static void refused(Runnable call, String answering) {
        StatusRuntimeException refusal = catchThrowableOfType(StatusRuntimeException.class, call::run);
        assertThat(refusal.getStatus().getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
        assertThat(refusal.getStatus().getDescription())
                .contains("belongs to cluster " + answering, "Nothing was done");
        assertThat(StatusProto.fromThrowable(refusal).getDetailsList())
                .anySatisfy(detail ->
                        assertThat(detail.unpack(ErrorInfo.class).getReason()).isEqualTo("CLUSTER_MISMATCH"));
    }
}
