package dev.quorate.sdk.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.sdk.attempts.Failure;
import io.grpc.Metadata;
import io.grpc.Status;
import java.nio.channels.ClosedChannelException;
import org.junit.jupiter.api.Test;

class ClosedChannelTest {
    @Test
    void aCallThatMeetsAClosingConnectionIsLostAndNotAnswered() {
        assertThat(kindOf(Status.UNKNOWN.withDescription("channel closed").withCause(new ClosedChannelException())))
                .isEqualTo(Failure.Kind.LOST);
    }

    @Test
    void theSameCodeFromAServerIsAnAnswer() {
        assertThat(kindOf(Status.UNKNOWN.withDescription("channel closed"))).isEqualTo(Failure.Kind.ANSWERED);
    }

    private static Failure.Kind kindOf(Status status) {
        return Failures.ofCall(status, new Metadata(), "n1", "127.0.0.1:7400", 1)
                .kind();
    }
}
