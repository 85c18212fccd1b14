package dev.quorate.core.version;

import java.time.Duration;
import java.util.Comparator;
import java.util.stream.IntStream;

/**
 * The marks by which a repeated write of a set voids the items of its earlier attempts, wherever those are stored (rules.md N9). A mark is an interval
 * in the set's context: its actor names the call, and it ends at the last hybrid time that those attempts could give their items.
 */
public final class RepetitionMarks {
    /** A set keeps so many, of the latest repetitions. */
    public static final int KEPT = 256;

    /** One fault makes its calls repeat within this time, and their marks must not displace each other. */
    public static final Duration RECENT = Duration.ofMinutes(1);

    /** A coordinator adds no mark to so many recent ones. The rest of the room is for those that other coordinators add at the same time. */
    public static final int MOST_RECENT = KEPT / 2;

    /** No cluster or node has this number, so marks are the last intervals of a context. */
    private static final int RESERVED = Integer.MAX_VALUE;

    private RepetitionMarks() {}

    /** What a repetition merges into the set: no item, and the mark of its call. */
    public static VersionedObject of(long call, long lastVoidTime, int nowSeconds) {
        return new VersionedObject(
                CausalContext.EMPTY.withInterval(actorOf(call), 1, lastVoidTime, nowSeconds), new Sibling[0]);
    }

    /** The call's items are void up to this hybrid time; -1 if the context has no mark of it. */
    public static long lastVoidTime(CausalContext context, long call) {
        return context.highest(actorOf(call));
    }

    static boolean voids(CausalContext context, Sibling item) {
        return item.call() != Sibling.NO_CALL && item.hybridTime() <= lastVoidTime(context, item.call());
    }

    public static int count(CausalContext context) {
        return context.entriesFromCluster(RESERVED);
    }

    /** Whether the first context has a mark that the second lacks, or has only for an earlier time. */
    public static boolean exceed(CausalContext context, CausalContext other) {
        for (int entry = context.entryCount() - count(context); entry < context.entryCount(); entry++) {
            Actor call = context.actorOf(entry);
            if (context.highest(call) > other.highest(call)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the call may leave its mark without endangering a recent one. */
    public static boolean hasRoomFor(CausalContext context, long call, int nowSeconds) {
        long recent = IntStream.range(context.entryCount() - count(context), context.entryCount())
                .filter(entry -> nowSeconds - context.secondsOf(entry) <= RECENT.toSeconds())
                .count();
        return recent < MOST_RECENT || lastVoidTime(context, call) >= 0;
    }

    /**
     * The context with its latest marks, at most {@code kept} of them. Merges may cut the marks, unlike other intervals: all replicas choose the same
     * ones, and no digest covers them.
     */
    static CausalContext latest(CausalContext context, int kept) {
        int marks = count(context);
        if (marks <= kept) {
            return context;
        }
        boolean[] dropped = new boolean[context.entryCount()];
        IntStream.range(dropped.length - marks, dropped.length)
                .boxed()
                .sorted(Comparator.comparingLong(entry -> context.highest(context.actorOf(entry))))
                .limit(marks - kept)
                .forEach(entry -> dropped[entry] = true);
        return context.withoutEntries(dropped, marks - kept);
    }

    private static Actor actorOf(long call) {
        return new Actor(RESERVED, RESERVED, call);
    }
}
