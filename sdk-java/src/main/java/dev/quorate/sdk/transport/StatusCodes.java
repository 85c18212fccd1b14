package dev.quorate.sdk.transport;

import io.grpc.Status;
import java.nio.channels.ClosedChannelException;

/** gRPC reports a lost connection as UNAVAILABLE if a read notices it first, but as UNKNOWN if a write does. */
public final class StatusCodes {
    private StatusCodes() {}

    /** The code of the status, with UNAVAILABLE for both. */
    public static Status.Code of(Status status) {
        return status.getCause() instanceof ClosedChannelException ? Status.Code.UNAVAILABLE : status.getCode();
    }
}
