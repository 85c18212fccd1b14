package dev.quorate.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RpcFailureTest {
    @Test
    void aCallThatMeetsAClosingConnectionReportsABrokenOne() {
        Status closed = Status.UNKNOWN.withDescription("channel closed").withCause(new ClosedChannelException());

        RpcFailure failure = RpcFailure.of(
                Endpoint.parse("127.0.0.1:7400"),
                closed.asRuntimeException(),
                Duration.ofSeconds(1),
                true,
                ClusterConnection.Effect.READS);

        assertThat(failure).hasMessageContaining("the connection broke");
    }

    /** As when a node closes its ports to start with its restored part. */
    @Test
    void aConnectionThatEndsInItsHandshakeIsExplainedWithoutTheNamesOfNettysHandlers() {
        String handlers =
                "[SslHandler#0, ProtocolNegotiators$ClientTlsHandler#0, DefaultChannelPipeline$TailContext#0]";
        Status failed =
                Status.UNAVAILABLE.withDescription("io exception").augmentDescription("Channel Pipeline: " + handlers);

        assertThat(ofFirstCall(failed.withCause(new IOException("Connection reset by peer"))))
                .hasMessage("connect: the server closed the connection at once (Connection reset by peer)");
        assertThat(ofFirstCall(failed.withCause(new ClosedChannelException())))
                .hasMessage("connect: the server closed the connection at once (the handshake was cut off)");
        assertThat(ofFirstCall(Status.UNAVAILABLE.withDescription(
                        "Connection closed while performing protocol negotiation for " + handlers)))
                .hasMessage("connect: the server closed the connection at once (the handshake was cut off)");
    }

    private static RpcFailure ofFirstCall(Status status) {
        return RpcFailure.of(
                Endpoint.parse("127.0.0.1:7400"),
                status.asRuntimeException(),
                Duration.ofSeconds(1),
                false,
                ClusterConnection.Effect.READS);
    }
}
