package dev.quorate.core.operation;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import java.time.Duration;
import java.util.List;

/**
 * An unchecked request of a client for one page of a change feed.
 *
 * @param cursor empty to begin now
 * @param longestWait for a first change
 */
public record ClientChanges(
        String bucket, Bytes prefix, KeyHash first, KeyHash last, Bytes cursor, Duration longestWait) {
    /**
     * @param keys those without siblings were deleted or have expired
     * @param complete whether every write that was acknowledged before the call has been delivered
     * @param caughtUp whether the logs of all members but the missing ones were read to their end
     */
    public record ChangesAnswer(
            List<ClientScan.ScannedKey> keys, Bytes cursor, boolean complete, boolean caughtUp, List<NodeId> missing) {}
}
