package dev.quorate.core.hints;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.Heartbeat;
import java.time.Duration;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decides whether a restart or a leave should wait for the hints of an owner. That helps in the minute after the owner's start, and then only while their
 * number falls: a slow node, a full disk or a record that is too large would otherwise hold up the very change that cures it. Neither change loses a hint.
 * Confined to the first event loop.
 */
public final class HintTrend {
    /** A heartbeat grows about once a second. */
    private static final long FIRST_MINUTE_BEATS = 60;

    /** Longer than the pause before hints are delivered to an owner that has returned. */
    private static final Duration MAX_STANDSTILL = Duration.ofSeconds(30);

    /** The fewest hints that have waited since the owner started or was down. It can fall only so often, so each wait ends. */
    private record Lowest(long startNo, long keys, long atNanos) {}

    private final SortedMap<NodeId, Lowest> lowest = new TreeMap<>();

    /** Call it for each member from time to time, also without hints. */
    public boolean isWorthWaiting(NodeId owner, long keys, long heartbeat, boolean isDown, long nowNanos) {
        if (isDown || Heartbeat.version(heartbeat) < FIRST_MINUTE_BEATS) {
            lowest.remove(owner);
            return keys > 0;
        }
        Lowest now = new Lowest(Heartbeat.startNo(heartbeat), keys, nowNanos);
        Lowest known = lowest.merge(
                owner, now, (before, next) -> before.startNo == next.startNo && before.keys <= keys ? before : next);
        return keys > 0 && known.keys > 0 && nowNanos - known.atNanos < MAX_STANDSTILL.toNanos();
    }

    public void retain(Collection<NodeId> members) {
        lowest.keySet().retainAll(members);
    }
}
