package dev.quorate.core.membership;

import static dev.quorate.core.runtime.ClusterClock.TOLERANCE_MILLIS;

import dev.quorate.core.runtime.ClusterClock;
import dev.quorate.core.runtime.ClusterClock.ClockReading;
import dev.quorate.core.runtime.ClusterClock.TimeSetting;
import dev.quorate.core.runtime.ClusterClock.Trust;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The answers to one poll of the members' clocks, and the time that follows from them. The time moves forward only as far as a majority of the wall clocks
 * has come, and back only if a majority is behind it. So a minority of wrong clocks cannot take it outside the range of the right ones (clocks.md Z1).
 *
 * <p>Times are kept as origins: the Unix time at which this node's monotonic clock was zero. These do not change while the poll lasts.
 */
final class ClockPoll {
    /** A peer has read its clock at some moment between the question and the answer. */
    private record OriginRange(long earliest, long latest) {
        long width() {
            return latest - earliest;
        }

        long nearestTo(long origin) {
            return Math.max(earliest, Math.min(latest, origin));
        }
    }

    private final long machineOrigin;
    private final boolean votesItself;
    private final List<OriginRange> walls = new ArrayList<>();
    private final int electorate;
    private @Nullable OriginRange ofPeer;
    // How far this node's wall clock is ahead of the latest one of a peer, beyond what two usable clocks may differ.
    private long leadMillis = ClusterClock.ANY_DOUBT;

    /** @param peers the number of other nodes with a say, reachable or not */
    ClockPoll(long machineOrigin, boolean votesItself, int peers) {
        this.machineOrigin = machineOrigin;
        this.votesItself = votesItself;
        this.electorate = peers + (votesItself ? 1 : 0);
        if (votesItself) {
            walls.add(new OriginRange(machineOrigin, machineOrigin));
        }
    }

    /** The two other times are of this node's monotonic clock. */
    void answered(ClockReading reading, long askedMillis, long answeredMillis) {
        walls.add(new OriginRange(reading.machineMillis() - answeredMillis, reading.machineMillis() - askedMillis));
        long aheadMillis = machineOrigin - (reading.machineMillis() - askedMillis);
        leadMillis = Math.min(leadMillis, aheadMillis <= 2 * TOLERANCE_MILLIS ? 0 : aheadMillis);
        OriginRange known =
                new OriginRange(reading.clusterMillis() - answeredMillis, reading.clusterMillis() - askedMillis);
        if (reading.agreed() && (ofPeer == null || known.width() < ofPeer.width())) {
            ofPeer = known;
        }
    }

    /** Whether a majority has answered and agrees, so that no further answer can change much. */
    boolean isDecisive() {
        OriginRange range = majorityRange();
        return range != null && range.width() <= 2 * TOLERANCE_MILLIS;
    }

    /** By how much the clocks that a majority needs differ at least; 0 if no majority has answered. */
    long disagreementMillis() {
        return hasMajority() ? Math.max(0, lowest(OriginRange::earliest) - highest(OriginRange::latest)) : 0;
    }

    /** @param overdue whether a node that does not know the time has waited long enough */
    TimeSetting conclude(TimeSetting before, boolean overdue) {
        if (electorate == (votesItself ? 1 : 0)) {
            return new TimeSetting(Trust.AGREED, machineOrigin, machineOrigin, ClusterClock.ANY_SLACK, 0);
        }
        OriginRange range = majorityRange();
        if (before.trust() == Trust.AGREED) {
            return agreed(before, before.originMillis(), range);
        }
        if (ofPeer != null) {
            return agreed(before, ownOrMiddleOf(ofPeer), range);
        }
        if (range != null && isDecisive()) {
            return agreed(before, ownOrMiddleOf(range), range);
        }
        if (range != null && walls.size() == electorate) {
            // Waiting brings no further answer. The earlier of the times in question lets nothing expire early.
            return agreed(before, range.earliest(), range);
        }
        // An unconfirmed time is not worth keeping: a step of the wall clock soon after a boot is usually its
        // correction.
        boolean serves = overdue || before.trust() == Trust.ASSUMED;
        return new TimeSetting(
                serves ? Trust.ASSUMED : Trust.UNKNOWN, machineOrigin, machineOrigin, TOLERANCE_MILLIS, leadMillis);
    }

    /** Whether the conclusion is a time that neither this node nor a peer has had. A starting node that no peer tells the time has that of its wall clock. */
    boolean findsNewTime(TimeSetting before, long presentMachineOrigin) {
        long origin = conclude(before, false).originMillis();
        if (ofPeer != null && Math.abs(ofPeer.nearestTo(origin) - origin) <= TOLERANCE_MILLIS) {
            return false;
        }
        if (before.trust() == Trust.AGREED) {
            return Math.abs(before.originMillis() - origin) > TOLERANCE_MILLIS;
        }
        return ofPeer != null || Math.abs(presentMachineOrigin - origin) > TOLERANCE_MILLIS;
    }

    private long ownOrMiddleOf(OriginRange range) {
        return Math.abs(range.nearestTo(machineOrigin) - machineOrigin) <= TOLERANCE_MILLIS
                ? machineOrigin
                : range.earliest() + range.width() / 2;
    }

    /** A wall clock that was set aside must come twice as close to be used again, or one at the limit would change the time with every poll. */
    private TimeSetting agreed(TimeSetting before, long wanted, @Nullable OriginRange range) {
        long origin = range == null ? wanted : range.nearestTo(wanted);
        boolean usesWall = Math.abs(machineOrigin - origin) <= Math.min(before.slackMillis(), TOLERANCE_MILLIS);
        return new TimeSetting(
                Trust.AGREED, origin, machineOrigin, usesWall ? TOLERANCE_MILLIS : TOLERANCE_MILLIS / 2, 0);
    }

    /** A majority of the clocks has passed its beginning, and a majority has not passed its end. Null if no majority has answered. */
    private @Nullable OriginRange majorityRange() {
        return hasMajority() ? new OriginRange(highest(OriginRange::earliest), lowest(OriginRange::latest)) : null;
    }

    /** Any majority has a right clock in it, if only a minority is wrong. */
    private int majority() {
        return electorate / 2 + 1;
    }

    boolean hasMajority() {
        return walls.size() >= majority();
    }

    /** The highest value that a majority reaches. */
    private long highest(ToLongFunction<OriginRange> bound) {
        return sorted(bound)[walls.size() - majority()];
    }

    /** The lowest value that a majority does not exceed. */
    private long lowest(ToLongFunction<OriginRange> bound) {
        return sorted(bound)[majority() - 1];
    }

    private long[] sorted(ToLongFunction<OriginRange> bound) {
        return walls.stream().mapToLong(bound).sorted().toArray();
    }
}
