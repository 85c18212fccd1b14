package dev.quorate.integration.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import dev.quorate.certificates.Authority;
import dev.quorate.server.access.MethodRights;
import dev.quorate.testing.Patience;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.util.List;
import java.util.function.Function;

/** A caller on the node's machine who has neither a token nor a certificate. */
public record Stranger(String host, Authority trusted) {
    public void assertIsRefusedEverything(List<Integer> ports) {
        for (int port : ports) {
            assertThat(answered(port, InsecureChannelCredentials.create()))
                    .as("methods that port %d answers in plaintext", port)
                    .isEmpty();
            assertThat(completesHandshake(port)).isTrue();
            assertThat(answered(port, tls()))
                    .as("methods that port %d answers without credentials", port)
                    .isEmpty();
        }
    }

    boolean completesHandshake(int port) {
        return with(port, tls(), channel -> call(channel, "grpc.health.v1.Health/Check")) != Outcome.NOT_CONNECTED;
    }

    private enum Outcome {
        NOT_CONNECTED,
        REFUSED,
        /** Also with a complaint about the empty request. */
        ANSWERED
    }

    private List<String> answered(int port, ChannelCredentials credentials) {
        return with(
                port,
                credentials,
                channel -> MethodRights.methods().stream()
                        .filter(method -> call(channel, method) == Outcome.ANSWERED)
                        .toList());
    }

    private static Outcome call(Channel channel, String name) {
        MethodDescriptor.Marshaller<Empty> any = ProtoUtils.marshaller(Empty.getDefaultInstance());
        MethodDescriptor<Empty, Empty> method = MethodDescriptor.newBuilder(any, any)
                .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                .setFullMethodName(name)
                .build();
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(Patience.LIMIT);
        try {
            var unused = ClientCalls.blockingServerStreamingCall(channel, method, options, Empty.getDefaultInstance())
                    .hasNext();
            return Outcome.ANSWERED;
        } catch (StatusRuntimeException refused) {
            return switch (refused.getStatus().getCode()) {
                case UNAUTHENTICATED, PERMISSION_DENIED, UNIMPLEMENTED -> Outcome.REFUSED;
                // Only a failed connection has a cause.
                default -> refused.getStatus().getCause() == null ? Outcome.ANSWERED : Outcome.NOT_CONNECTED;
            };
        }
    }

    private ChannelCredentials tls() {
        return TlsChannelCredentials.newBuilder()
                .trustManager(trusted.trustManager())
                .build();
    }

    private <T> T with(int port, ChannelCredentials credentials, Function<Channel, T> calls) {
        ManagedChannel channel = NettyChannelBuilder.forAddress(host, port, credentials)
                .proxyDetector(target -> null)
                .disableRetry()
                .build();
        try {
            return calls.apply(channel);
        } finally {
            channel.shutdownNow();
        }
    }
}
