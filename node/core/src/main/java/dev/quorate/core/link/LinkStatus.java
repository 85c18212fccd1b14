package dev.quorate.core.link;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.ClusterLink;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A link as one shard sees it.
 *
 * @param reason why nothing is sent, or why the comparison does not end; else empty
 * @param roundTrip null until it is measured
 * @param skippedBuckets by name, why the bucket is not carried
 */
public record LinkStatus(
        ClusterLink link,
        Condition condition,
        String reason,
        @Nullable Duration roundTrip,
        SortedMap<String, String> skippedBuckets,
        Sending sending,
        Comparing comparing) {
    /** From the best to the worst. */
    public enum Condition {
        UP,
        /** Not all that the first comparison of this process finds has arrived yet. */
        COPYING,
        CONNECTING,
        REFUSED
    }

    /**
     * @param lag age of the oldest write that has not arrived
     * @param stuck some of the keys that were refused
     */
    public record Sending(Duration lag, long waitingKeys, long bytesPerSecond, List<StuckKey> stuck) {}

    /** A key that waits by itself. */
    public record StuckKey(String bucket, Bytes key, String reason) {}

    /**
     * @param active whether a comparison is due or under way, or its findings have not arrived
     * @param completedAgo null if none was completed in this process
     * @param differedKeys in that comparison
     */
    public record Comparing(
            boolean active, int percent, @Nullable Duration completedAgo, long differedKeys) {}
}
