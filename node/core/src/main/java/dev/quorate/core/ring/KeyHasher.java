package dev.quorate.core.ring;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.GroupedKey;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.SipHash;

/**
 * Places keys on the ring: SipHash-2-4-128 with the cluster's seed, over the bucket id (four bytes, big-endian) and the
 * key. Immutable and safe to share. Clients in other languages compute the same hash; docs/hash-vectors.csv has test vectors.
 */
public final class KeyHasher {
    private final SipHash sipHash;

    public KeyHasher(Bytes seed16) {
        this.sipHash = new SipHash(seed16);
    }

    /**
     * The place of a key on the ring. If the key has a partition key, the first four bytes are those of its group's hash.
     *
     * @param separator of the key's bucket; empty if it has none
     */
    public KeyHash hash(Key key, Bytes separator) {
        GroupedKey grouped = GroupedKey.split(key, separator);
        return grouped == null ? hash(key) : hash(key).inGroup(hash(grouped.group()));
    }

    /** The hash of all bytes: the place of a key in a bucket without a separator, and the hash of a {@link GroupedKey#group}. */
    public KeyHash hash(Key key) {
        long bucketId = Integer.reverseBytes(key.bucketId()) & 0xffff_ffffL;
        return sipHash.hash(bucketId, Integer.BYTES, key.bytes().unsafeArray());
    }
}
