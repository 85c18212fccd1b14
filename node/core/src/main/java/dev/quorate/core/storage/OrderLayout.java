package dev.quorate.core.storage;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.GroupedKey;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.SipHash;
import dev.quorate.core.storage.Storage.KeyRange;
import java.util.Arrays;

/**
 * Where a sort key lies in {@link Table#ORDER}, whose keys are shorter than the longest sort keys.
 *
 * <pre>
 * up to 480 bytes:  group hash | sort key                      to  checksum
 * longer:           group hash | head | 15 bytes of its hash   to  checksum | tail</pre>
 *
 * <p>The head is the first 480 bytes, and the tail the rest. The long sort keys with one head form a <i>tie</i>. A tie has its right place among all other
 * entries, but its own entries are in the order of their hashes (groups.md Q15).
 */
final class OrderLayout {
    private static final int HEAD_LENGTH = GroupedKey.MAX_SHORT_SORT_KEY_LENGTH;
    private static final int HEAD_END = KeyHash.LENGTH + HEAD_LENGTH;
    private static final int HASH_LENGTH = WriteBatch.MAX_KEY_LENGTH - HEAD_END;

    private static final Bytes BELOW_HASHES = Bytes.owning(new byte[1]);
    private static final Bytes ABOVE_HASHES = highest(HASH_LENGTH + 1);
    private static final Bytes ABOVE_ALL = highest(HEAD_LENGTH).concat(ABOVE_HASHES);

    private OrderLayout() {}

    static Bytes keyOf(KeyHash group, Bytes sortKey) {
        Bytes prefix = group.toBytes();
        if (sortKey.length() <= HEAD_LENGTH) {
            return prefix.concat(sortKey);
        }
        Bytes hash = new SipHash(prefix).hash(sortKey.unsafeArray()).toBytes();
        return prefix.concat(part(sortKey, 0, HEAD_LENGTH)).concat(part(hash, 0, HASH_LENGTH));
    }

    /** @param key from {@link #keyOf} */
    static Bytes valueOf(Bytes key, Bytes sortKey) {
        return OrderChecksum.of(key, isInTie(key) ? part(sortKey, HEAD_LENGTH, sortKey.length()) : Bytes.EMPTY);
    }

    /** Of a sound entry. */
    static Bytes sortKeyOf(Storage.Entry entry) {
        Bytes head = headIn(entry.key());
        return isInTie(entry.key()) ? head.concat(OrderChecksum.tailIn(entry.value())) : head;
    }

    /** The whole sort key, unless the key is in a tie. */
    static Bytes headIn(Bytes key) {
        return part(key, KeyHash.LENGTH, Math.min(key.length(), HEAD_END));
    }

    static boolean isInTie(Bytes key) {
        return key.length() > HEAD_END;
    }

    /** All keys of the tie that this key, or a bound with a tail, is in. */
    static KeyRange tieOf(Bytes key) {
        Bytes head = part(key, 0, HEAD_END);
        return new KeyRange(head.concat(BELOW_HASHES), head.concat(ABOVE_HASHES));
    }

    /** The keys under which those sort keys may lie. The range has whole ties, so it may have other sort keys at both ends. */
    static KeyRange rangeOf(KeyHash group, KeyRange sortKeys) {
        Bytes prefix = group.toBytes();
        Bytes from = prefix.concat(sortKeys.from());
        Bytes end = prefix.concat(sortKeys.endExclusive() == null ? ABOVE_ALL : sortKeys.endExclusive());
        return new KeyRange(
                isInTie(from) ? tieOf(from).from() : from,
                isInTie(end) ? tieOf(end).endExclusive() : end);
    }

    private static Bytes part(Bytes bytes, int from, int endExclusive) {
        return Bytes.owning(Arrays.copyOfRange(bytes.unsafeArray(), from, endExclusive));
    }

    private static Bytes highest(int length) {
        byte[] highest = new byte[length];
        Arrays.fill(highest, (byte) 0xff);
        return Bytes.owning(highest);
    }
}
