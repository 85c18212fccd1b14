package dev.quorate.integration.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.sdk.QuorateException;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import org.assertj.core.api.Assertions;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Checks errors that users see: they have a reason for programs and a message for people, and never a stack trace. */
public final class Complaints {
    /** A frame of a stack trace, or the class name that starts one. */
    private static final String TRACE =
            "(?s).*(\\n\\s+at [\\w.$/]+\\(|Exception in thread|java\\.lang\\.|io\\.grpc\\.).*";

    private Complaints() {}

    public static QuorateException complaint(ThrowingCallable call) {
        Throwable thrown = Assertions.catchThrowable(call);
        assertThat(thrown).as("exception of the client").isInstanceOf(QuorateException.class);
        assertThat(thrown.getMessage()).as("message").isNotBlank().doesNotMatch(TRACE);
        return (QuorateException) thrown;
    }

    public static QuorateException.Reason reason(ThrowingCallable call) {
        return complaint(call).reason();
    }

    /** For a plain gRPC call, as with any generated client. */
    public static String wireReason(ThrowingCallable call) throws InvalidProtocolBufferException {
        Throwable thrown = Assertions.catchThrowable(call);
        assertThat(thrown).as("exception of the stub").isInstanceOf(StatusRuntimeException.class);
        com.google.rpc.Status status = StatusProto.fromThrowable(thrown);
        assertThat(status).isNotNull();
        assertThat(status.getMessage()).isNotBlank().doesNotMatch(TRACE);
        for (Any detail : status.getDetailsList()) {
            if (detail.is(ErrorInfo.class)) {
                ErrorInfo info = detail.unpack(ErrorInfo.class);
                assertThat(info.getDomain()).isEqualTo("quorate.dev");
                return info.getReason();
            }
        }
        throw new AssertionError("no ErrorInfo in " + status);
    }

    /** For a program. */
    public static void assertComplains(Ended program, int exitCode, String... words) {
        assertThat(program.exitCode()).as("exit code of %s", program).isEqualTo(exitCode);
        assertThat(program.said()).as("output of %s", program).contains(words).doesNotMatch(TRACE);
    }
}
