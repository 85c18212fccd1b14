package dev.quorate.core.reclaim;

import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Records that no client can read any more, and that wait for their removal for the same cause. No merge frees their space until then.
 *
 * @param estimated whether the figures come from a sample
 * @param longestWait after which the last of them should be gone, if nothing holds that up; zero if it is due already
 */
public record WaitingRecords(Prerequisite cause, long records, long bytes, boolean estimated, Duration longestWait) {
    /** What the records wait for. */
    public enum Prerequisite {
        /** They have ended, and all members have to confirm that. */
        COLLECTION,
        /** They have ended, and readers of a change feed may have yet to learn that. */
        CHANGE_FEED,
        /** They have ended, but values that they superseded may still live on another node. */
        LONGEST_LIFE,
        /** Their bucket was dropped. */
        SWEEP,
        /** Their slot has moved away. */
        PURGE
    }

    /** Those of a node, with one entry for each cause. */
    public static List<WaitingRecords> sum(List<List<WaitingRecords>> shards) {
        Map<Prerequisite, WaitingRecords> sums = new EnumMap<>(Prerequisite.class);
        shards.forEach(shard -> shard.forEach(part -> sums.merge(part.cause, part, WaitingRecords::plus)));
        return List.copyOf(sums.values());
    }

    WaitingRecords plus(WaitingRecords other) {
        return new WaitingRecords(
                cause,
                records + other.records,
                bytes + other.bytes,
                estimated || other.estimated,
                Collections.max(List.of(longestWait, other.longestWait)));
    }

    /** As an estimate for a part of the data that has so many times as many records as were read. */
    WaitingRecords scaled(double factor) {
        return new WaitingRecords(cause, Math.round(records * factor), Math.round(bytes * factor), true, longestWait);
    }
}
