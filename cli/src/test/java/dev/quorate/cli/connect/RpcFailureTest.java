package dev.quorate.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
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
}
