package dev.quorate.server.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.proto.admin.v1.ClusterServiceGrpc;
import dev.quorate.proto.admin.v1.UpgradeClusterRequest;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.MultiWriteRequest;
import dev.quorate.proto.kv.v1.WriteOptions;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The user agent reaches the decision about a later attempt, both on the shortcut of unary calls and through gRPC. */
class LaterAttemptsTest extends SingleNodeFixture {
    @BeforeAll
    void upgrade() {
        ClusterServiceGrpc.newBlockingStub(nodes.admin(1)).upgradeCluster(UpgradeClusterRequest.getDefaultInstance());
    }

    @ParameterizedTest
    @CsvSource({"a-stub, new", "quorate-sdk-java, old new"})
    void aLaterAttemptWithoutAnAgeReplacesTheValueUnlessTheJavaSdkSendsIt(String agent, String left) {
        String streamed = agent + " streamed";
        kv.put(put(agent, "old").build());
        kv.put(put(streamed, "old").build());
        WriteOptions second = WriteOptions.newBuilder()
                .setRequestId(utf8("unknown"))
                .setAttempt(2)
                .build();
        ManagedChannel named = NettyChannelBuilder.forTarget(kv.getChannel().authority())
                .usePlaintext()
                .userAgent(agent)
                .build();
        try {
            KvServiceGrpc.KvServiceBlockingStub client = KvServiceGrpc.newBlockingStub(named);
            client.put(put(agent, "new").setOptions(second).build());
            client.multiWrite(MultiWriteRequest.newBuilder()
                            .addWrites(MultiWriteRequest.Write.newBuilder()
                                    .setPut(put(streamed, "new").setOptions(second)))
                            .build())
                    .forEachRemaining(outcome -> assertThat(outcome.hasPut()).isTrue());
        } finally {
            named.shutdownNow();
        }

        assertThat(values(kv.get(get(agent)))).containsExactlyInAnyOrder(left.split(" "));
        assertThat(values(kv.get(get(streamed)))).containsExactlyInAnyOrder(left.split(" "));
    }
}
