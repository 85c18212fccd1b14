package dev.quorate.core.storage;

import dev.quorate.core.model.Bytes;

/**
 * What the records in a range of a group's sort keys amount to at one owner, for as long as none of them ends (queries.md Q10).
 *
 * @param range reaches from one cut to the next, so it may be wider than its keys
 * @param digest the XOR of the {@link ObjectDigest}s of all records, also of ended ones
 * @param count of the keys that have a value
 * @param fromMillis the latest end that has passed, in Unix time
 * @param untilMillis the earliest end that is still to come
 * @param endsFold whether an answer may leave out the summaries between the preceding such span and this one
 */
public record SpanSummary(
        Storage.KeyRange range,
        Bytes lowestKey,
        Bytes highestKey,
        long digest,
        int count,
        long fromMillis,
        long untilMillis,
        boolean endsFold) {
    private static final int OBJECT_BYTES = 320;

    /** @param marginMillis so long before its end, a value is no longer summarised */
    public boolean holdsAt(long nowMillis, long marginMillis) {
        return fromMillis <= nowMillis && nowMillis < untilMillis - marginMillis;
    }

    long heapBytes() {
        return OBJECT_BYTES + 2L * (lowestKey.length() + highestKey.length());
    }
}
