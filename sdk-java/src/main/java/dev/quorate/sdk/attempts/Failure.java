package dev.quorate.sdk.attempts;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Why one attempt at one node has no answer, in this client's words.
 *
 * @param reason an ErrorReason without its prefix, empty unless the node gave one
 * @param details the node's numbers and names
 * @param retryAfterNanos the node's wish, 0 for none
 */
public record Failure(
        Kind kind,
        Target target,
        String reason,
        String text,
        Map<String, String> details,
        long retryAfterNanos,
        @Nullable Throwable cause) {
    /** What is known about the request. */
    public enum Kind {
        /** No connection came about: nothing was sent. */
        NOT_CONNECTED,
        /** The address answered as another cluster: nothing was sent. */
        WRONG_CLUSTER,
        /** The connection broke after the request had been sent. */
        LOST,
        /** The request was sent and no answer came in time. */
        SILENT,
        /** The node answered with an error. */
        ANSWERED
    }

    /**
     * Where the attempt went.
     *
     * @param node the node's id, empty if it has not named itself
     * @param boot of the node when the request was sent, 0 when it was not
     */
    public record Target(String node, String address, long boot) {}

    /** A failure that the client observed itself, so without a node's reason. */
    public static Failure local(
            Kind kind, String node, String address, long boot, String text, @Nullable Throwable cause) {
        return new Failure(kind, new Target(node, address, boot), "", text, Map.of(), 0, cause);
    }

    public String node() {
        return target.node();
    }

    public String address() {
        return target.address();
    }

    /** The name of the reason that the caller gets. That of a later release may be unknown to this one. */
    public String publishedReason() {
        return switch (kind) {
            case NOT_CONNECTED -> reason.isEmpty() ? "CONNECT_FAILED" : reason;
            case WRONG_CLUSTER -> "CLUSTER_MISMATCH";
            case LOST -> "CONNECTION_LOST";
            case SILENT -> "DEADLINE";
            case ANSWERED -> reason;
        };
    }

    /** Whether a node has answered with this reason. */
    public boolean is(String answer) {
        return kind == Kind.ANSWERED && reason.equals(answer);
    }
}
