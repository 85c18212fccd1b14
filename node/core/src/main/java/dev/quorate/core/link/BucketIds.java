package dev.quorate.core.link;

import dev.quorate.core.peer.ClusterCatalog;
import dev.quorate.core.peer.ClusterGreeting;
import dev.quorate.core.ring.BucketCatalog;
import java.util.List;
import java.util.OptionalInt;

/** Chooses the id of a new bucket so that linked clusters arrive at the same one, in any order and also while their link is down (rules.md L11). */
final class BucketIds {
    /** Above all ids that a cluster without links counts up to. */
    private static final int FIRST = 1 << 14;
    /** Keeps an id within three bytes of a record. */
    private static final int COUNT = (1 << 21) - FIRST;

    private BucketIds() {}

    /**
     * Returns the id that a linked cluster has for such a bucket, or else one that follows from the digest.
     *
     * @param linked the last greetings of the linked clusters that have sent one
     */
    static int choose(long digest, BucketCatalog own, List<ClusterGreeting> linked) {
        for (ClusterGreeting theirs : linked) {
            OptionalInt id = theirs.idOf(digest);
            if (id.isPresent() && id.getAsInt() > 0 && isFree(id.getAsInt(), digest, own, linked)) {
                return id.getAsInt();
            }
        }
        int offset = Math.floorMod(digest, COUNT);
        while (!isFree(FIRST + offset, digest, own, linked)) {
            offset = (offset + 1) % COUNT;
        }
        return FIRST + offset;
    }

    private static boolean isFree(int id, long digest, BucketCatalog own, List<ClusterGreeting> linked) {
        return !own.wasUsed(id)
                && linked.stream().allMatch(theirs -> {
                    Long present = theirs.bucketDigests().get(id);
                    ClusterCatalog catalog = theirs.catalog();
                    return present != null ? present == digest : catalog == null || !catalog.hasUsed(id);
                });
    }
}
