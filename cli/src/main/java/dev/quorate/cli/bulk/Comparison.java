package dev.quorate.cli.bulk;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import dev.quorate.proto.kv.v1.GetResponse;
import dev.quorate.proto.kv.v1.Sibling;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides whether a key equals its row, for all commands and bucket types.
 *
 * @param stepMillis to which the bucket rounds an expiry up
 * @param acceptsDefault whether any expiry equals none, because the bucket gives one to the values that have none
 */
record Comparison(long stepMillis, boolean acceptsDefault) {
    private static final long NEVER = Long.MAX_VALUE;

    /** By their bytes; of equal values, the one that lives longest. */
    static Map<ByteString, Sibling> living(List<Sibling> siblings, Instant now) {
        Map<ByteString, Sibling> living = new LinkedHashMap<>();
        for (Sibling sibling : siblings) {
            if (sibling.hasValue() && endMillis(sibling) > now.toEpochMilli()) {
                living.merge(sibling.getValue(), sibling, (one, other) -> endsLater(other, one) ? other : one);
            }
        }
        return living;
    }

    static boolean endsLater(Sibling one, Sibling other) {
        return endMillis(one) > endMillis(other);
    }

    /** Since the epoch; the largest long for a value that does not expire. */
    static long endMillis(Sibling value) {
        Timestamp end = value.getExpireTime();
        // A file may name any year, and the product must not overflow.
        long seconds = Math.min(end.getSeconds(), NEVER / 4000);
        return value.hasExpireTime() ? 1000 * seconds + (end.getNanos() + 999_999) / 1_000_000 : NEVER;
    }

    /** @param row its values, including those that have expired */
    Holding of(List<Sibling> row, GetResponse held, Instant now) {
        Map<ByteString, Sibling> wanted = living(row, now);
        List<Sibling> shown = shown(row, held, now);
        if (held.getPartial()) {
            return Holding.OTHER;
        }
        if (shown.isEmpty()) {
            return Holding.NOTHING;
        }
        Map<ByteString, Sibling> present = living(shown, Instant.EPOCH);
        for (Sibling value : present.values()) {
            Sibling original = wanted.get(value.getValue());
            if (original == null || !endsAlike(original, value)) {
                return Holding.OTHER;
            }
        }
        if (present.size() < wanted.size()) {
            return Holding.PART;
        }
        return shown.size() > present.size() ? Holding.DOUBLED : Holding.EQUAL;
    }

    /** Whether a write has replaced all that was there. An earlier expiry is no fault here, because the bucket may cut a life. */
    boolean isReplaced(List<Sibling> row, GetResponse held, Instant now) {
        Map<ByteString, Sibling> wanted = living(row, now);
        return shown(row, held, now).stream().allMatch(value -> {
            Sibling original = wanted.get(value.getValue());
            return original != null && endMillis(value) <= storedEnd(original);
        });
    }

    /** Leaves out the row's own values if they expired between the node's answer and now. All else counts as long as the node shows it. */
    private static List<Sibling> shown(List<Sibling> row, GetResponse held, Instant now) {
        Map<ByteString, Sibling> named = living(row, Instant.EPOCH);
        return held.getSiblingsList().stream()
                .filter(value -> endMillis(value) > now.toEpochMilli() || !named.containsKey(value.getValue()))
                .toList();
    }

    private boolean endsAlike(Sibling original, Sibling stored) {
        return original.hasExpireTime()
                ? storedEnd(original) == endMillis(stored)
                : !stored.hasExpireTime() || acceptsDefault;
    }

    private long storedEnd(Sibling original) {
        long end = endMillis(original);
        return end == NEVER ? NEVER : end + Math.floorMod(-end, stepMillis);
    }
}
