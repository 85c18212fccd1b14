package dev.quorate.core.replica;

import dev.quorate.core.ring.Bucket;
import dev.quorate.core.version.VersionedObject;

/** The decisions about linked clusters on which safety depends, each in one method without state. Overridden only by planted mistakes. */
public class LinkRules {
    /** The number that tells the dots of this cluster from those of linked ones (rules.md L1). */
    public int clusterInDots(int clusterNumber) {
        return clusterNumber;
    }

    /** Whether a mark is in the batch of its record (rules.md L2). */
    public boolean marksWithRecord() {
        return true;
    }

    /** Whether a mark outlasts the acknowledgement of its record (rules.md L3). */
    public boolean markStays(boolean markedSinceRead) {
        return markedSinceRead;
    }

    /** What is sent of a record: all of it, since its context claims to have seen each sibling that it lacks (rules.md L4). */
    public VersionedObject toSend(VersionedObject held) {
        return held;
    }

    /** The owners that must have an object on disk before the other cluster may forget it (rules.md L5). */
    public int ownersFor(Bucket bucket) {
        return bucket.w();
    }

    /** What is merged of a received object: the object itself, with its own dots (rules.md L6). */
    public VersionedObject toMerge(VersionedObject received) {
        return received;
    }

    /** Whether a merge marks its key. Only writes of clients do, so that nothing can go round (rules.md L7). */
    public boolean marksMerges() {
        return false;
    }

    /** Whether a bucket that both clusters have is carried, by its digests: the same bytes must mean the same value there (rules.md L8). */
    public boolean carries(long own, long theirs) {
        return own == theirs;
    }

    /** Whether the clusters are compared, which finds the writes whose marks were lost (rules.md L9). */
    public boolean compares() {
        return true;
    }
}
