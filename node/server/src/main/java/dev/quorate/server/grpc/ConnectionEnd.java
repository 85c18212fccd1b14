package dev.quorate.server.grpc;

import dev.quorate.core.ring.NodeStatus;
import dev.quorate.server.tls.Handshakes;
import io.grpc.Status;
import java.nio.channels.ClosedChannelException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Why a connection between two nodes ended, or was refused. The text is for the operators of both.
 *
 * @param status of a node that has left or was removed; null for other causes
 * @param comeback what a node does that is refused with {@link Reason#NODE_REMOVED}
 */
public record ConnectionEnd(
        Reason reason, String text, @Nullable NodeStatus status, Comeback comeback) {
    /** With these words a node ends its streams when it is stopped in good order. */
    public static final String SHUTTING_DOWN = "The node is shutting down.";

    public ConnectionEnd(Reason reason, String text) {
        this(reason, text, null, Comeback.NONE);
    }

    /** For a node that is a member, but not with the disk that it has. */
    public static ConnectionEnd ofDisk(String text, Comeback comeback) {
        return new ConnectionEnd(Reason.NODE_REMOVED, text, null, comeback);
    }

    /** Refusals have the names of their published reasons. */
    public enum Reason {
        /** The connection failed, or one of the nodes closed it. */
        CLOSED,
        /** The two nodes belong to different clusters, or differ in settings that must be equal. */
        CLUSTER_MISMATCH,
        /** The node that connects is no longer a member. */
        NODE_REMOVED
    }

    /** From the status with which the stream to that address ended. */
    public static ConnectionEnd of(String address, Throwable thrown) {
        Status status = Status.fromThrowable(thrown);
        String description = String.valueOf(status.getDescription());
        if (status.getCode() == Status.Code.FAILED_PRECONDITION) {
            boolean removed = StatusMapping.reasonOf(thrown).equals(Reason.NODE_REMOVED.name());
            NodeStatus gone = switch (StatusMapping.detailOf(thrown, "status")) {
                case "LEFT" -> NodeStatus.LEFT;
                case "REMOVED" -> NodeStatus.REMOVED;
                default -> null;
            };
            Comeback comeback = switch (StatusMapping.detailOf(thrown, "comeback")) {
                case "KEEPING_DATA" -> Comeback.KEEPING_DATA;
                case "DATA_EXPENDABLE" -> Comeback.DATA_EXPENDABLE;
                default -> Comeback.NONE;
            };
            return removed
                    ? new ConnectionEnd(Reason.NODE_REMOVED, description, gone, comeback)
                    : mismatch(description);
        }
        if (status.getCode() != Status.Code.UNAVAILABLE) {
            return closed(address + " ended the stream with " + status.getCode() + ": " + description);
        }
        String cause = rootCause(status);
        if (cause.contains("Connection refused")) {
            return closed(address + " refused the connection: no node listens there");
        }
        return cause.contains("Connection reset")
                ? closed(address + " reset the connection: the process there has probably ended")
                : closed(address + ": " + cause);
    }

    /** Also if a write has noticed the lost connection before a read did, which gRPC reports as UNKNOWN. */
    public static boolean isUnavailable(Throwable thrown) {
        Status status = Status.fromThrowable(thrown);
        return status.getCode() == Status.Code.UNAVAILABLE || status.getCause() instanceof ClosedChannelException;
    }

    /** What is wrong with TLS between two nodes of one cluster, in words that follow the other's address. */
    public static String withMember(Handshakes.Mismatch mismatch, Throwable thrown) {
        return mismatch
                + switch (mismatch) {
                    case NO_TLS -> ": set tls.ca there";
                    case REQUIRES_TLS ->
                        ": set tls.ca here. If the cluster is not secure yet, that node needs 'insecure: true'";
                    case UNTRUSTED -> " (" + Handshakes.innermost(thrown) + "): compare tls.ca and tls.nodes of both";
                    case DISTRUSTS -> ": compare tls.ca and the clocks of both";
                };
    }

    /** The message of the innermost cause, because gRPC's own "io exception" says nothing. Nor do the names of Netty's handlers, which it adds in a handshake. */
    public static String rootCause(Status status) {
        String message = String.valueOf(status.getDescription());
        for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
            message = Objects.requireNonNullElse(cause.getMessage(), message);
        }
        return message.contains("Channel Pipeline: ") || message.contains("while performing protocol negotiation for [")
                ? "the handshake was cut off"
                : message;
    }

    public boolean isShutdown() {
        return reason == Reason.CLOSED && text.endsWith(SHUTTING_DOWN);
    }

    public static ConnectionEnd closed(String text) {
        return new ConnectionEnd(Reason.CLOSED, text);
    }

    public static ConnectionEnd mismatch(String text) {
        return new ConnectionEnd(Reason.CLUSTER_MISMATCH, text);
    }

    @Override
    public String toString() {
        return reason == Reason.CLOSED ? text : reason + ": " + text;
    }
}
