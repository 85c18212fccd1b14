package dev.quorate.cli.connect;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.grpc.protobuf.StatusProto;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the error of a node from a {@code google.rpc.Status}. */
public final class NodeError {
    private NodeError() {}

    /** One line: the node's message and its reason. */
    public static String describe(Status status) {
        ErrorInfo info = info(status);
        return info == null ? status.getMessage() : status.getMessage() + " [" + info.getReason() + "]";
    }

    /** The reason in {@code ErrorInfo}; empty if the status does not come from a node. */
    public static Optional<String> reason(Status status) {
        return Optional.ofNullable(info(status)).map(ErrorInfo::getReason);
    }

    /** One of the details beside the reason; empty if there is none of that name. */
    public static String detail(Status status, String name) {
        ErrorInfo info = info(status);
        return info == null ? "" : info.getMetadataOrDefault(name, "");
    }

    /** As {@link #detail(Status, String)}, of the node's error that has caused a failure. */
    public static String detail(Throwable failure, String name) {
        Status status = StatusProto.fromThrowable(failure);
        return status == null ? "" : detail(status, name);
    }

    static @Nullable ErrorInfo info(Status status) {
        for (Any detail : status.getDetailsList()) {
            if (detail.is(ErrorInfo.class)) {
                try {
                    return detail.unpack(ErrorInfo.class);
                } catch (InvalidProtocolBufferException e) {
                    // The status itself is still reported.
                    return null;
                }
            }
        }
        return null;
    }
}
