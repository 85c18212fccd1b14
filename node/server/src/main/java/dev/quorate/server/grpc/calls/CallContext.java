package dev.quorate.server.grpc.calls;

import dev.quorate.server.access.Credential;
import io.grpc.Context;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Who makes a call for keys, and how. It is made once for a call, and passed to each operation of that call.
 *
 * @param repeated whether gRPC has repeated the call, so that it may have been served before
 * @param traceparent the header of that name, unchecked
 * @param streamed whether the call carries many operations, and itself limits how many of them run at once
 */
public record CallContext(
        ClientConnection connection,
        Credential credential,
        boolean repeated,
        @Nullable String traceparent,
        boolean streamed) {
    /** The generated methods of a service have no parameter for the caller, so it reaches them in gRPC's context, as the deadline does. */
    static final Context.Key<CallContext> KEY = Context.key("quorate-call");

    /** Returns the call that {@link Admission} starts. Only the method of the service may ask, before it returns. */
    public static CallContext current() {
        return Objects.requireNonNull(KEY.get(), "no call starts now");
    }
}
