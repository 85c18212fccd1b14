package dev.quorate.server.grpc.peer;

import dev.quorate.core.operation.Consistency;
import dev.quorate.proto.peer.v1.QuorumLevel;
import org.jspecify.annotations.Nullable;

/** The consistency level of a forwarded operation. Null means that the client gave a number. */
final class QuorumLevelCodec {
    private QuorumLevelCodec() {}

    static QuorumLevel message(@Nullable Consistency level) {
        if (level == null) {
            return QuorumLevel.QUORUM_LEVEL_UNSPECIFIED;
        }
        return switch (level) {
            case DEFAULT -> QuorumLevel.QUORUM_LEVEL_DEFAULT;
            case ONE -> QuorumLevel.QUORUM_LEVEL_ONE;
            case QUORUM -> QuorumLevel.QUORUM_LEVEL_QUORUM;
            case ALL -> QuorumLevel.QUORUM_LEVEL_ALL;
            case LOCAL_QUORUM -> QuorumLevel.QUORUM_LEVEL_LOCAL_QUORUM;
        };
    }

    static @Nullable Consistency level(QuorumLevel message) {
        return switch (message) {
            case QUORUM_LEVEL_UNSPECIFIED, UNRECOGNIZED -> null;
            case QUORUM_LEVEL_DEFAULT -> Consistency.DEFAULT;
            case QUORUM_LEVEL_ONE -> Consistency.ONE;
            case QUORUM_LEVEL_QUORUM -> Consistency.QUORUM;
            case QUORUM_LEVEL_ALL -> Consistency.ALL;
            case QUORUM_LEVEL_LOCAL_QUORUM -> Consistency.LOCAL_QUORUM;
        };
    }
}
