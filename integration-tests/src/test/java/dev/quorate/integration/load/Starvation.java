package dev.quorate.integration.load;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.QuorateException.Reason;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.io.UncheckedIOException;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;

/** The failures that a busy machine may cause in a healthy cluster: overload and timeouts. Only tests on virtual time can demand that there are none. */
public final class Starvation {
    /** The last two are timeouts between nodes: replicas answered too late, or have been silent for too long to be asked. */
    private static final Set<Reason> REASONS =
            EnumSet.of(Reason.OVERLOADED, Reason.DEADLINE, Reason.QUORUM_NOT_MET, Reason.NOT_ENOUGH_REPLICAS_ALIVE);

    private Starvation() {}

    /** @param failure of the SDK, or of a plain gRPC stub */
    public static boolean explains(Throwable failure) {
        if (failure instanceof CompletionException && failure.getCause() != null) {
            return explains(failure.getCause());
        }
        if (failure instanceof StatusRuntimeException status) {
            return status.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED
                    || REASONS.stream().anyMatch(reason -> reason.name().equals(reasonOf(status)));
        }
        return failure instanceof QuorateException refused && REASONS.contains(refused.reason());
    }

    private static String reasonOf(StatusRuntimeException failure) {
        try {
            for (Any detail : StatusProto.fromStatusAndTrailers(failure.getStatus(), failure.getTrailers())
                    .getDetailsList()) {
                if (detail.is(ErrorInfo.class)) {
                    return detail.unpack(ErrorInfo.class).getReason();
                }
            }
            return "";
        } catch (InvalidProtocolBufferException damaged) {
            throw new UncheckedIOException(damaged);
        }
    }

    /** Makes a call again while it fails in this way. Any other failure is thrown. The call must be safe to repeat. */
    public static <T> T outlast(Callable<T> call) {
        return await().pollInSameThread()
                .ignoreExceptionsMatching(Starvation::explains)
                .until(call, answer -> true);
    }
}
