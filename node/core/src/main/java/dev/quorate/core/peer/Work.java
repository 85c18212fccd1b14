package dev.quorate.core.peer;

import dev.quorate.core.model.Check;

/**
 * What a member announces for autoscaling and for the replacement of other members. Rates are units of work a second, as {@code WorkMeter} counts them.
 *
 * @param demand the mean of the last minute
 * @param low the least demand within the setting join-after; 0 if the member has not run for that long
 * @param peak the greatest demand within the setting leave-after; {@link #NO_PEAK} if the member started or slots moved within that time
 * @param steadySinceSeconds the Unix time of that event; 0 with a peak
 * @param diskMiB the most that {@code usedMiB} can become; 0 if unknown
 * @param latePercent of the clients' operations in the last minute, those refused or answered late
 * @param busiestPercent the part of the work that went to {@code busiestSlot}; both are 0 if no slot stands out
 */
public record Work(
        long demand,
        long low,
        long peak,
        long steadySinceSeconds,
        long usedMiB,
        long diskMiB,
        int latePercent,
        int busiestSlot,
        int busiestPercent,
        boolean hintsWait,
        NodeCondition condition) {
    /** What the leading voter must know of a member before it gives up another one. The order is that of the encoding. Of the conditions of its shards, a node announces the one that comes last here. */
    public enum NodeCondition {
        /** Its disk hangs, or it has announced nothing yet. */
        UNKNOWN,
        SOUND,
        /** Its disk will soon be full, and a real share of it waits for a collection that one member holds up. */
        FILLING,
        /** It may lack writes that it has acknowledged. */
        RECOVERING
    }

    public static final long NO_PEAK = -1;

    /** Limit for each number, so that sums over all members cannot overflow, and times can be written. */
    public static final long MAX = 1L << 36;

    public Work {
        for (long value :
                new long[] {demand, low, peak == NO_PEAK ? 0 : peak, steadySinceSeconds, usedMiB, diskMiB, busiestSlot
                }) {
            Check.argument(value >= 0 && value <= MAX, "%d is out of range for announced work", value);
        }
        for (int percent : new int[] {latePercent, busiestPercent}) {
            Check.argument(percent >= 0 && percent <= 100, "%d is no percentage", percent);
        }
    }

    /** Without a condition. */
    public Work(
            long demand,
            long low,
            long peak,
            long steadySinceSeconds,
            long usedMiB,
            long diskMiB,
            int latePercent,
            int busiestSlot,
            int busiestPercent,
            boolean hintsWait) {
        this(
                demand,
                low,
                peak,
                steadySinceSeconds,
                usedMiB,
                diskMiB,
                latePercent,
                busiestSlot,
                busiestPercent,
                hintsWait,
                NodeCondition.UNKNOWN);
    }

    public Work with(NodeCondition now) {
        return new Work(
                demand,
                low,
                peak,
                steadySinceSeconds,
                usedMiB,
                diskMiB,
                latePercent,
                busiestSlot,
                busiestPercent,
                hintsWait,
                now);
    }

    public boolean hasPeak() {
        return peak != NO_PEAK;
    }

    /**
     * The same from a node whose disk hangs. The encoding has no condition for that, so the sign is a busiest slot without a part of the work, which no node
     * announces otherwise.
     */
    public Work withHangingDisk() {
        return new Work(demand, low, peak, steadySinceSeconds, usedMiB, diskMiB, latePercent, 1, 0, hintsWait);
    }

    public boolean diskHangs() {
        return condition == NodeCondition.UNKNOWN && busiestSlot != 0 && busiestPercent == 0;
    }
}
