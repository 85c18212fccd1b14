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
 * @param withLocks for a backup, which also gets the keys that transactions have locked for a write, and may read a feed that is only held
 */
public record ClientChanges(
        String bucket,
        Bytes prefix,
        KeyHash first,
        KeyHash last,
        Bytes cursor,
        Duration longestWait,
        boolean withLocks) {
    /** Of a consumer. */
    public ClientChanges(String bucket, Bytes prefix, KeyHash first, KeyHash last, Bytes cursor, Duration longestWait) {
        this(bucket, prefix, first, last, cursor, longestWait, false);
    }

    /**
     * @param keys those without siblings were deleted or have expired
     * @param complete whether every write that was acknowledged before the call has been delivered
     * @param caughtUp whether the logs of all members but the missing ones were read to their end
     */
    public record ChangesAnswer(
            List<ClientScan.ScannedKey> keys, Bytes cursor, boolean complete, boolean caughtUp, List<NodeId> missing) {}
}
