package dev.quorate.core.gc;

import dev.quorate.core.ring.BucketCatalog;
import dev.quorate.core.version.Ballots;
import dev.quorate.core.version.IndexEntry;
import dev.quorate.core.version.StoredRecord;

/**
 * The keys that no link has ever carried, whose collection asks no other cluster. They are the linearizable keys (consensus.md P12), the entries of
 * indexes, and the keys of buckets that have always been local (rules.md G16).
 *
 * @param buckets when the scan began
 */
record LocalKeys(BucketCatalog buckets) {
    boolean contains(StoredRecord record) {
        return Ballots.areIn(record.object())
                || IndexEntry.isEntry(record.object())
                || buckets.alwaysLocal().contains(record.key().bucketId());
    }

    /** Whether none of those buckets has been opened to links since (rules.md G17). A dropped one may have been, but takes no value back. */
    boolean areStillLocal(BucketCatalog now) {
        return buckets.alwaysLocal().stream().allMatch(id -> now.alwaysLocal().contains(id) || now.isDropped(id));
    }
}
