package dev.quorate.core.replica;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.SpanSummary;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.version.ExpiryTimes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Adds up the records of one span, in either direction. */
final class SpanTally {
    /** Where the span began in the direction of the query, which in reverse may be the open end of the group. */
    private final Storage.KeyRange rest;

    private final boolean beginsAtCut;
    private @Nullable Bytes firstKey;
    private @Nullable Bytes lastKey;
    private long digest;
    private int count;
    private long fromMillis = Long.MIN_VALUE;
    private long untilMillis = ExpiryTimes.NEVER;
    private boolean endsFold;

    /** @param rest what was left of the request when the span began */
    SpanTally(Storage.KeyRange rest, boolean beginsAtCut) {
        this.rest = rest;
        this.beginsAtCut = beginsAtCut;
    }

    /** Call for each entry, whether it has a record or not. */
    void pass(Bytes sortKey, boolean keyEndsFold) {
        firstKey = firstKey == null ? sortKey : firstKey;
        lastKey = sortKey;
        endsFold |= keyEndsFold;
    }

    /** @param endMillis when the key's last value ends */
    void add(long recordDigest, long endMillis, long nowMillis) {
        digest ^= recordDigest;
        if (endMillis > nowMillis) {
            count++;
            untilMillis = Math.min(untilMillis, endMillis);
        } else {
            fromMillis = Math.max(fromMillis, endMillis);
        }
    }

    boolean beginsAtCut() {
        return beginsAtCut;
    }

    /**
     * Null if it has no entry.
     *
     * @param cut where it ends in the direction of the query; null for the open end of the group
     */
    @Nullable
    SpanSummary upTo(@Nullable Bytes cut, boolean reverse) {
        if (firstKey == null || lastKey == null) {
            return null;
        }
        return new SpanSummary(
                reverse
                        ? new Storage.KeyRange(Objects.requireNonNull(cut), rest.endExclusive())
                        : new Storage.KeyRange(rest.from(), cut),
                reverse ? lastKey : firstKey,
                reverse ? firstKey : lastKey,
                digest,
                count,
                fromMillis,
                untilMillis,
                endsFold);
    }
}
