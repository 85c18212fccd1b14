package dev.quorate.server.grpc.kv;

import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.replica.RecentCalls;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Gives an age to the repetitions of clients that send none. A later attempt to write siblings that has neither a context nor an age replaces nothing, because
 * the Java SDK sends a write with {@code Context.EMPTY} in that form. From any other client it is a repetition, and must replace what its first attempt would have.
 */
final class CallAges {
    private static final String JAVA_SDK = "quorate-sdk-java";

    private CallAges() {}

    static ClientWrite completed(ClientWrite write, @Nullable CharSequence userAgent, Duration maxTimeout) {
        boolean lacksAge = write.attempt() > 1
                && write.callAgeMillis() == 0
                && !write.requestId().isEmpty();
        if (!lacksAge || mayBeJavaSdk(userAgent)) {
            return write;
        }
        return write.withCallAge(
                (int) Math.min(RecentCalls.assumedAge(maxTimeout).toMillis(), Integer.MAX_VALUE));
    }

    /** Every gRPC library names itself, so a call without a user agent has lost it at a proxy. A proxy may also put its own name first. */
    private static boolean mayBeJavaSdk(@Nullable CharSequence userAgent) {
        return userAgent == null || userAgent.toString().contains(JAVA_SDK);
    }
}
