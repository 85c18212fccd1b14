package dev.quorate.server.app;

import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.ring.RingState;
import dev.quorate.server.config.NodeSettings;
import dev.quorate.server.grpc.Comeback;
import dev.quorate.server.storage.FormerData;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How a node has learned that the cluster no longer wants its disk. It decides whether the node starts over without an operator.
 *
 * @param status LEFT or REMOVED; null if the node is still a member, and only its disk is refused
 * @param hasTakenPart whether this process has served beside a peer. A node that leaves must not join again at once
 * @param mayHoldRecords false for an empty disk that has not received the ring
 */
record Dismissal(@Nullable NodeStatus status, Comeback comeback, boolean hasTakenPart, boolean mayHoldRecords) {
    /** What becomes of the data that the node sets aside to ask for admission; empty if it waits for an operator. */
    Optional<FormerData.Fate> startsOverAs(NodeSettings settings, RingState ownRing) {
        if (!settings.asJoining().map(NodeSettings.Joining::again).orElse(false)) {
            return Optional.empty();
        }
        return switch (comeback) {
            case DATA_EXPENDABLE -> Optional.of(FormerData.Fate.REPLACED);
            case KEEPING_DATA -> Optional.of(FormerData.Fate.REMOVED);
            case NONE -> withoutAdvice(settings.origin() instanceof NodeSettings.Founding, ownRing);
        };
    }

    private Optional<FormerData.Fate> withoutAdvice(boolean hasFoundingFile, RingState ownRing) {
        if (hasFoundingFile) {
            // Once a founder has been admitted, the ring names its disk, and each further one needs an admission too.
            boolean isNewDisk =
                    status == null && !mayHoldRecords && ownRing.version().isFirst();
            return isNewDisk ? Optional.of(FormerData.Fate.REPLACED) : Optional.empty();
        }
        if (status == null || hasTakenPart) {
            return Optional.empty();
        }
        return Optional.of(status == NodeStatus.LEFT ? FormerData.Fate.LEFT : FormerData.Fate.REMOVED);
    }
}
