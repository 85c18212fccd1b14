package dev.quorate.core.peer;

import dev.quorate.core.ring.ClusterLink;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * What a node says about its cluster to a node of another one.
 *
 * @param familyDigest of the hash seed and the cluster key
 * @param bucketDigests by bucket id
 * @param linksToYou whether the sender's ring has a link to the receiver's cluster
 * @param level of the sender's ring
 * @param catalog null unless the greeting answers a linked cluster
 */
public record ClusterGreeting(
        String clusterId,
        int number,
        long familyDigest,
        SortedMap<Integer, Long> bucketDigests,
        boolean linksToYou,
        int level,
        boolean holdsRecords,
        @Nullable ClusterCatalog catalog) {
    private static final String FOUND_ANEW = "; bootstrap one of them anew with 'kvctl cluster init --like'";

    /** Without a catalog. */
    public ClusterGreeting(
            String clusterId,
            int number,
            long familyDigest,
            SortedMap<Integer, Long> bucketDigests,
            boolean linksToYou,
            int level,
            boolean holdsRecords) {
        this(clusterId, number, familyDigest, bucketDigests, linksToYou, level, holdsRecords, null);
    }

    public ClusterGreeting with(@Nullable ClusterCatalog other) {
        return new ClusterGreeting(
                clusterId, number, familyDigest, bucketDigests, linksToYou, level, holdsRecords, other);
    }

    /** The id of the sender's bucket with this digest. */
    public OptionalInt idOf(long digest) {
        return bucketDigests.entrySet().stream()
                .filter(bucket -> bucket.getValue() == digest)
                .mapToInt(Map.Entry::getKey)
                .findFirst();
    }

    /** Why the two clusters can never be linked (rules.md L1); null if they can. */
    public @Nullable String conflictWith(ClusterGreeting other) {
        if (clusterId.equals(other.clusterId)) {
            return "both have the same cluster.id, " + clusterId + "; give the addresses of another cluster";
        }
        if (familyDigest != other.familyDigest) {
            return "the clusters differ in hashSeed or clusterKey" + FOUND_ANEW;
        }
        return number == other.number ? "both have the same cluster.number, " + number + FOUND_ANEW : null;
    }

    /** Whether the sender is the cluster of that link. */
    public boolean isOf(@Nullable ClusterLink link) {
        return link != null && link.number() == number && link.clusterId().equals(clusterId);
    }
}
