package dev.quorate.core.operation;

import dev.quorate.core.model.NodeId;
import java.time.Duration;
import java.util.List;

/**
 * A request of a backup, an export or a copy for a {@link LockCensus}. It may also begin or end a pause of transactions (changes.md X14 and X16).
 *
 * @param buckets names; empty for all
 * @param since earlier ones, with which it is compared
 * @param unread the members whose change logs the client has not read since the last of those
 * @param pauseId 0 if the call only counts
 * @param duration zero ends the pause after the count
 */
public record ClientPause(
        List<String> buckets, List<LockCensus> since, List<NodeId> unread, long pauseId, Duration duration) {
    public static final Duration MAX_DURATION = Duration.ofSeconds(8);

    /** One for the scans, and one for the last pass over the feeds. */
    public static final int MAX_SINCE = 2;

    /** @param quiet for each census of the request */
    public record BucketLocks(String name, int id, int n, boolean hasLocks, List<Boolean> quiet) {}

    /** @param buckets those of the request that are linearizable */
    public record PauseAnswer(LockCensus census, List<BucketLocks> buckets) {}
}
