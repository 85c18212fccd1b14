package dev.quorate.server.grpc.calls;

import dev.quorate.core.ring.User;
import dev.quorate.server.access.Credential;
import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Who makes a call for keys, and how. It is made once for a call, and passed to each operation of that call.
 *
 * @param repeated whether gRPC has repeated the call, so that it may have been served before
 * @param traceparent the header of that name, unchecked
 * @param userAgent the header of that name; only a repeated write looks at it
 * @param streamed whether the call carries many operations, and itself limits how many of them run at once
 * @param routesByShare whether the client avoids a limping node by itself, and so needs no refusals
 */
public record CallContext(
        ClientConnection connection,
        Credential credential,
        boolean repeated,
        @Nullable String traceparent,
        @Nullable CharSequence userAgent,
        boolean streamed,
        boolean routesByShare) {
    /** The generated methods of a service have no parameter for the caller, so it reaches them in gRPC's context, as the deadline does. */
    static final Context.Key<CallContext> KEY = Context.key("quorate-call");

    /** Set for a call that has waited. gRPC's deadline knows neither of the wait in the socket, nor of the default timeout. */
    static final Context.Key<Duration> TIME_LEFT = Context.key("quorate-time-left");

    /** Returns the call that {@link Admission} starts. Only the method of the service may ask, before it returns. */
    public static CallContext current() {
        return Objects.requireNonNull(KEY.get(), "no call starts now");
    }

    /** The timeout of the call that starts now; null for the default. */
    public static @Nullable Duration timeLeft() {
        Duration afterWait = TIME_LEFT.get();
        return afterWait == null ? untilDeadlineOf(Context.current()) : afterWait;
    }

    /** Null if the client has set no deadline. */
    public static @Nullable Duration untilDeadlineOf(Context context) {
        Deadline deadline = context.getDeadline();
        return deadline == null ? null : Duration.ofNanos(deadline.timeRemaining(TimeUnit.NANOSECONDS));
    }

    /** Empty if the credential belongs to no user now. */
    public String userName() {
        User user = credential.user();
        return user == null ? "" : user.name();
    }
}
