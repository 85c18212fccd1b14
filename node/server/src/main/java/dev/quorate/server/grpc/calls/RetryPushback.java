package dev.quorate.server.grpc.calls;

import com.google.rpc.Status;
import dev.quorate.proto.kv.v1.KvServiceGrpc;
import dev.quorate.server.grpc.StatusMapping;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.util.Objects;

/**
 * Keeps the retry policy of a gRPC client from repeating a write. The next node could not tell that the first attempt wrote nothing, so a plain put would
 * succeed and leave the old value as its sibling. Every write gets the trailer, also one that is refused unread, unless the service knows that a retry is harmless.
 */
public final class RetryPushback {
    public static final Metadata.Key<String> TRAILER =
            Metadata.Key.of("grpc-retry-pushback-ms", Metadata.ASCII_STRING_MARSHALLER);

    public static final String NEVER = "-1";

    /** Passes from the service to {@link #addTo}, and is never sent. */
    private static final Metadata.Key<String> HARMLESS =
            Metadata.Key.of("quorate-harmless-retry", Metadata.ASCII_STRING_MARSHALLER);

    private RetryPushback() {}

    /** Whether another attempt might succeed. Each pushback costs a client a token for retries of reads, which a failed condition must not. */
    public static boolean invitesRetry(int code) {
        return switch (io.grpc.Status.fromCodeValue(code).getCode()) {
            case UNAVAILABLE, RESOURCE_EXHAUSTED, DEADLINE_EXCEEDED, ABORTED, INTERNAL, UNKNOWN, DATA_LOSS -> true;
            default -> false;
        };
    }

    /** The refusal of a write that gRPC may repeat. */
    public static StatusRuntimeException waived(Status status) {
        StatusRuntimeException refusal = StatusMapping.exception(status);
        Objects.requireNonNull(refusal.getTrailers()).put(HARMLESS, "");
        return refusal;
    }

    public static void addTo(Metadata trailers, MethodDescriptor<?, ?> method, io.grpc.Status status) {
        if (status.isOk() || trailers.removeAll(HARMLESS) != null) {
            return;
        }
        String name = method.getFullMethodName();
        boolean mayWrite = Admission.WRITES.contains(name)
                || name.equals(KvServiceGrpc.getPipelineMethod().getFullMethodName());
        if (mayWrite && invitesRetry(status.getCode().value()) && !trailers.containsKey(TRAILER)) {
            trailers.put(TRAILER, NEVER);
        }
    }
}
