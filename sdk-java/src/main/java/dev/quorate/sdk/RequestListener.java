package dev.quorate.sdk;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Hooks for metrics and tracing. The client reports on its only thread, so a listener must never block. What a listener throws is logged
 * and dropped, since the request did not cause it. The pages of scans and watches are not reported.
 */
public interface RequestListener {
    /**
     * Runs on the program's thread when a call starts, and returns the listener for that call, which for an update includes its reads and writes. Override it
     * to capture state of that thread, such as the current span.
     */
    default RequestListener forCall() {
        return this;
    }

    /** A call ended, retries included. */
    default void completed(Request request, Duration latency, int attempts, @Nullable QuorateException failure) {}

    /** One attempt of a call failed; another may follow. */
    default void attemptFailed(Request request, QuorateException.Attempt attempt) {}

    /** Which call. */
    record Request(Operation operation, String bucket, String key) {
        public Request {
            requireNonNull(operation, "operation");
            requireNonNull(bucket, "bucket");
            requireNonNull(key, "key");
        }
    }

    /** What the call does. */
    enum Operation {
        /** Also one page of a query, whose prefix is the key. For an index, the key is its name and the operands, as in "by-city Oslo". */
        GET,
        /** Also an increment, or a change of a set. */
        PUT,
        DELETE
    }
}
