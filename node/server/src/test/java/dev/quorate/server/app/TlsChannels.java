package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static dev.quorate.server.app.LocalNodes.outlast;
import static dev.quorate.server.tls.TestCertificates.trusting;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quorate.certificates.Authority;
import dev.quorate.certificates.Credential;
import dev.quorate.proto.admin.v1.ClusterServiceGrpc;
import dev.quorate.proto.admin.v1.GetSecurityRequest;
import dev.quorate.proto.admin.v1.GetSecurityResponse;
import dev.quorate.proto.admin.v1.SecureClusterRequest;
import dev.quorate.proto.admin.v1.SecureClusterResponse;
import dev.quorate.proto.admin.v1.SecurityServiceGrpc;
import dev.quorate.proto.admin.v1.UpgradeClusterRequest;
import dev.quorate.proto.kv.v1.GetRequest;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.proto.kv.v1.PutRequest;
import dev.quorate.server.config.Address;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;

/** Channels with TLS to the nodes of a test, and the calls that tests of TLS share. */
final class TlsChannels implements AutoCloseable {
    private final List<ManagedChannel> channels = new ArrayList<>();

    /** @param own null for no certificate */
    ManagedChannel to(Address address, Authority trusted, Credential own) {
        ManagedChannel channel = NettyChannelBuilder.forAddress(address.resolve(), trusting(trusted, own))
                .build();
        channels.add(channel);
        return channel;
    }

    ManagedChannel asAdmin(Address address, Authority authority) {
        return to(address, authority, authority.issueAdmin("test", Instant.now()));
    }

    static void eventually(ThrowingRunnable holds) {
        awaitNodes().ignoreExceptions().untilAsserted(holds);
    }

    static void upgrade(Channel admin) {
        eventually(() ->
                ClusterServiceGrpc.newBlockingStub(admin).upgradeCluster(UpgradeClusterRequest.getDefaultInstance()));
    }

    static SecureClusterResponse secure(Channel admin) {
        return SecurityServiceGrpc.newBlockingStub(admin).secureCluster(SecureClusterRequest.getDefaultInstance());
    }

    static GetSecurityResponse security(Channel admin) {
        return SecurityServiceGrpc.newBlockingStub(admin).getSecurity(GetSecurityRequest.getDefaultInstance());
    }

    static void put(Channel client, String key) {
        ByteString bytes = ByteString.copyFromUtf8(key);
        outlast(() -> KvServiceGrpc.newBlockingStub(client)
                .put(PutRequest.newBuilder().setKey(bytes).setValue(bytes).build()));
    }

    static void assertStored(Channel client, String key) {
        GetRequest get =
                GetRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
        assertThat(outlast(() -> KvServiceGrpc.newBlockingStub(client).get(get)).getSiblingsList())
                .isNotEmpty();
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
