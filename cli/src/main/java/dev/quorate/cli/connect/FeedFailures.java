package dev.quorate.cli.connect;

import dev.quorate.cli.terminal.CommandFailure;
import io.grpc.protobuf.StatusProto;
import java.util.Optional;

/** Recognises the two refusals after which a cursor of the change feed is of no more use. */
public final class FeedFailures {
    private FeedFailures() {}

    public static boolean isExpired(CommandFailure failure) {
        return hasReason(failure, "CURSOR_EXPIRED");
    }

    public static boolean isOff(CommandFailure failure) {
        return hasReason(failure, "CHANGES_OFF");
    }

    private static boolean hasReason(CommandFailure failure, String reason) {
        return Optional.ofNullable(StatusProto.fromThrowable(failure))
                .flatMap(NodeError::reason)
                .filter(reason::equals)
                .isPresent();
    }
}
