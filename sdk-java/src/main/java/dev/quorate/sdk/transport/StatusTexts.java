package dev.quorate.sdk.transport;

import io.grpc.Status;
import java.util.Objects;

/** If a connection fails during its handshake, gRPC adds the names of Netty's handlers to the description. They tell a user nothing. */
public final class StatusTexts {
    private static final String HANDLERS = "Channel Pipeline: ";
    private static final String CUT_OFF = "the handshake was cut off";

    private StatusTexts() {}

    /** The description of the status, or its code. For a failed handshake, it is the cause. */
    public static String of(Status status) {
        String text = Objects.requireNonNullElse(
                status.getDescription(), status.getCode().name());
        if (text.contains("while performing protocol negotiation for [")) {
            return CUT_OFF;
        }
        if (!text.contains(HANDLERS)) {
            return text;
        }
        Throwable cause = status.getCause();
        return cause == null || cause.getMessage() == null ? CUT_OFF : cause.getMessage();
    }
}
