package dev.quorate.core.version;

import org.jspecify.annotations.Nullable;

/**
 * Orders the writes in a bucket of the type latest, and dates the bases of counters. The higher time wins, then the higher dot, and a write gets a time above all that it knows of, so
 * that a slow clock cannot make it lose (rules.md T1, T2 and T4). It has no state.
 */
public final class LatestRules {
    /** In a client's context, the interval of this actor ends at the time of the sibling that the client saw. No node has this number. */
    private static final Actor CLOCK = new Actor(0, Integer.MAX_VALUE, 't');

    /** The context with the time of that sibling, which a write that carries the context exceeds. */
    public static CausalContext withTime(CausalContext context, Sibling sibling) {
        return context.withInterval(CLOCK, 1, Math.max(1, sibling.hybridTime()), 0);
    }

    /** Whether a merge keeps {@code a} and not {@code b}, which has another dot. Tombstones and expired values take part (rules.md T1). */
    boolean beats(Sibling a, Sibling b) {
        int byTime = Long.compareUnsigned(a.hybridTime(), b.hybridTime());
        return byTime != 0 ? byTime > 0 : a.dot().compareTo(b.dot()) > 0;
    }

    /**
     * The time of a write. It is computed for the key, because the hybrid clock ignores times that are far ahead (rules.md T2). It leaves
     * one time free, so that it also beats a backfill that follows the same delete (T6).
     */
    public long timeOfWrite(@Nullable StoredRecord held, CausalContext seen, long hybridNow) {
        return Math.max(hybridNow, 2 + Math.max(seen.highest(CLOCK), timeIn(held)));
    }

    /** The time of a backfill: {@code hybridPast}, or the first one that beats the delete or the expired value in the record (rules.md T6). */
    public long timeOfBackfill(@Nullable StoredRecord held, long hybridPast) {
        return Math.max(hybridPast, 1 + timeIn(held));
    }

    private static long timeIn(@Nullable StoredRecord held) {
        Sibling present = held == null ? null : held.object().orderedByTime();
        return present == null ? 0 : present.hybridTime();
    }

    /** When a record may be collected. Before its own time, a leftover copy would beat the key's next value (rules.md T4). */
    public int endSeconds(int valueEndSeconds, int writtenSeconds) {
        return Math.max(valueEndSeconds, Math.min(writtenSeconds + 1, Sibling.NO_EXPIRY - 1));
    }
}
