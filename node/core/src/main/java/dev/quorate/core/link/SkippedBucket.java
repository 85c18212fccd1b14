package dev.quorate.core.link;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.peer.ClusterCatalog;
import dev.quorate.core.peer.ClusterCatalog.BucketOutline;
import dev.quorate.core.peer.ClusterGreeting;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import java.util.OptionalInt;

/**
 * A bucket that a link does not carry.
 *
 * @param cure the next step if it should be carried; otherwise empty
 */
public record SkippedBucket(String name, String reason, String cure) {
    public boolean isProblem() {
        return !cure.isEmpty();
    }

    /** Says why the bucket is not carried to the cluster {@code link}. Its greeting has no catalog unless this node has proven its own cluster. */
    static SkippedBucket explain(Bucket own, long digest, String link, ClusterGreeting theirs) {
        String name = own.name();
        if (own.local()) {
            return new SkippedBucket(name, "it is local", "");
        }
        ClusterCatalog catalog = theirs.catalog();
        BucketOutline namesake = catalog == null ? null : catalog.named(name);
        if (namesake != null && !namesake.type().equals(own.type().text())) {
            return unlike(
                    own, "it has the type " + own.type().text() + " here, and " + namesake.type() + " in " + link);
        }
        if (own.type() == BucketType.LINEARIZABLE) {
            return new SkippedBucket(name, "links do not carry linearizable buckets", "");
        }
        OptionalInt otherId = theirs.idOf(digest);
        if (otherId.isPresent()) {
            String reason = "it has the id " + own.id() + " here, and " + otherId.getAsInt() + " in " + link;
            return catalog != null && catalog.hasUsed(own.id())
                    ? new SkippedBucket(name, reason, replace(own, "in this cluster"))
                    : new SkippedBucket(
                            name,
                            reason,
                            replace(own, catalog == null ? "in the cluster that has had it longer" : "in " + link));
        }
        if (catalog == null) {
            String difference = theirs.bucketDigests().containsKey(own.id())
                    ? " has another name, separator, dictionary or maximum TTL for bucket id "
                    : " has no bucket with id ";
            return new SkippedBucket(name, link + difference + own.id(), "");
        }
        String keepHere = "; or keep its keys here with 'kvctl bucket set " + name + " --local'";
        if (namesake == null) {
            return catalog.hasUsed(own.id())
                    ? new SkippedBucket(
                            name,
                            link + " has dropped it, or has used its id for another bucket",
                            "drop it here too; or create it in " + link + ", and then "
                                    + replace(own, "in this cluster") + keepHere)
                    : new SkippedBucket(
                            name,
                            link + " has no such bucket",
                            "run '" + createCommand(own) + "' in " + link + keepHere);
        }
        if (namesake.local()) {
            return new SkippedBucket(
                    name,
                    "it is local in " + link,
                    "run 'kvctl bucket set " + name + " --no-local' in " + link + keepHere);
        }
        return unlike(
                own,
                "it has another "
                        + (namesake.longestLifeSeconds() == own.longestLifeSeconds()
                                ? "dictionary or separator"
                                : "maximum TTL")
                        + " in " + link);
    }

    private static SkippedBucket unlike(Bucket own, String reason) {
        return new SkippedBucket(own.name(), reason, replace(own, "in one of the clusters"));
    }

    private static String replace(Bucket own, String where) {
        return "save the keys of " + own.name() + " " + where
                + ", drop it, and create it like the other; see 'A bucket is not carried' in docs/operate/datacenters.md";
    }

    /** The command stands between quotes itself, so a byte that a shell would interpret is given as a number. */
    private static String separatorInAShell(Bytes separator) {
        return separator.utf8().matches("[/:.,_]") ? separator.utf8() : "0x" + separator.hex();
    }

    /** With the options that must be equal in both clusters. */
    private static String createCommand(Bucket bucket) {
        return "kvctl bucket create " + bucket.name()
                + (bucket.type() == BucketType.SIBLINGS
                        ? ""
                        : " --type " + bucket.type().text())
                + (bucket.longestLifeSeconds() == 0 ? "" : " --max-ttl " + bucket.longestLifeSeconds() + "s")
                + (bucket.isGrouped() ? " --separator " + separatorInAShell(bucket.separator()) : "")
                + (bucket.compresses() ? " --dictionary FILE" : "");
    }
}
