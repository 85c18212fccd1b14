package dev.quorate.core.version;

import dev.quorate.core.model.NodeId;
import java.util.SortedMap;

/**
 * A consumer's place in a change feed (changes.md X3). Only the consumer stores it.
 *
 * @param sinceRing tells this feed from earlier ones of a bucket with the same name
 * @param ring the packed version of the ring whose members it lists
 * @param horizonSeconds since 2020; everything that was stored before has been delivered (X6)
 * @param caughtUpMillis the wall time from which the interval to the next round counts; 0 if it has not reached the end of the logs
 * @param idleMillis for how long before that it had met no change, up to {@link #MAX_IDLE_MILLIS}
 */
public record ChangeCursor(
        long sinceRing,
        long ring,
        int horizonSeconds,
        long caughtUpMillis,
        int idleMillis,
        SortedMap<NodeId, LogPosition> positions) {
    public static final int MAX_IDLE_MILLIS = Short.MAX_VALUE;

    /** The entries of that log up to this stamp have been delivered. */
    public record LogPosition(long logId, long stamp) {
        /** No log has the id 0. */
        public static final LogPosition UNKNOWN = new LogPosition(0, 0);
    }

    /** The idle time of the next cursor, if a round at that wall time finds no change. */
    public int idleMillisAt(long wallMillis) {
        return caughtUpMillis == 0
                ? 0
                : (int) Math.min(MAX_IDLE_MILLIS, idleMillis + Math.max(0, wallMillis - caughtUpMillis));
    }

    /** The same place, for a consumer that is woken and so has no idle time. */
    public ChangeCursor pacedFrom(long wallMillis) {
        return new ChangeCursor(sinceRing, ring, horizonSeconds, wallMillis, 0, positions);
    }

    public LogPosition positionAt(NodeId member) {
        return positions.getOrDefault(member, LogPosition.UNKNOWN);
    }
}
