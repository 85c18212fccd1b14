package dev.quorate.sdk.routing;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The slot table as one node reported it: the members, and which of them own a slot, in preference order. Immutable; a newer epoch
 * replaces it whole.
 *
 * @param owners {@code rowWidth} positions in {@code members} per slot, rows one after the other
 * @param level says which features the cluster may use
 */
@SuppressWarnings("ArrayRecordComponent") // 64 Ki rows of boxed lists would be megabytes; rings are never compared
public record Ring(
        String clusterId,
        long epoch,
        int log2Slots,
        KeySlots keySlots,
        List<Member> members,
        int[] owners,
        int rowWidth,
        Map<String, BucketPlacement> buckets,
        int level) {
    public Ring {
        if (log2Slots < 0 || log2Slots > 24) {
            throw new IllegalArgumentException("log2_slots is " + log2Slots + ", not 0 to 24");
        }
        if (owners.length != rowWidth << log2Slots) {
            throw new IllegalArgumentException(
                    "%s owners are not %s for each of %s slots".formatted(owners.length, rowWidth, 1 << log2Slots));
        }
        for (BucketPlacement bucket : buckets.values()) {
            if (bucket.owners() < 1 || bucket.owners() > rowWidth) {
                throw new IllegalArgumentException(
                        "a bucket has %s owners per key of %s".formatted(bucket.owners(), rowWidth));
            }
        }
        for (int owner : owners) {
            if (owner < 0 || owner >= members.size()) {
                throw new IllegalArgumentException("an owner is member %s of %s".formatted(owner, members.size()));
            }
        }
    }

    /** One node of the ring. */
    public record Member(String id, String clientAddress, String datacenter) {}

    /**
     * What the ring knows of a bucket.
     *
     * @param owners how many of a row, from its first on, own a key of this bucket
     * @param separator the unsigned byte that ends a partition key, or {@link KeySlots#NO_SEPARATOR}
     */
    public record BucketPlacement(int id, int owners, BucketType type, int separator) {
        public boolean hasSeparator() {
            return separator != KeySlots.NO_SEPARATOR;
        }
    }

    /** The same ring with its members, in the same order, at other addresses. */
    public Ring withMembers(List<Member> placed) {
        return new Ring(clusterId, epoch, log2Slots, keySlots, placed, owners, rowWidth, buckets, level);
    }

    /** Null when the ring has no such bucket: any node will then say so. */
    public @Nullable BucketPlacement bucket(String name) {
        return buckets.get(name);
    }

    /** Where a key of the bucket lies on the ring. */
    public long position(BucketPlacement bucket, byte[] key) {
        return keySlots.position(bucket.id(), bucket.separator(), key);
    }

    /** The member at a place of the row of a position. */
    public int owner(long position, int place) {
        return owners[KeySlots.slot(position, log2Slots) * rowWidth + place];
    }
}
