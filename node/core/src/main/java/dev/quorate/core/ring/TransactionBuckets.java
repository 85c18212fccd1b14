package dev.quorate.core.ring;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The linearizable buckets that hold the records of transactions, one for each N. They follow from the ring and are not stored in it, so no client, scan,
 * backup or linked cluster sees them. Pure functions.
 */
public final class TransactionBuckets {
    /** Plus N. It is far from the ids that people choose and that clusters give out. */
    private static final int BASE_ID = 0x7ffe_1700;

    /** The versions of a generation begin above those of all earlier ones, whose epochs it may repeat (consensus.md P14). */
    private static final int GENERATION_SHIFT = 56;

    private TransactionBuckets() {}

    public static int idFor(int replicas) {
        return BASE_ID + replicas;
    }

    public static boolean isReserved(int bucketId) {
        return bucketId > BASE_ID && bucketId <= idFor(Quorums.MAX_REPLICAS);
    }

    /** Ascending by N; empty if the cluster has used a reserved id, and so has no transactions (rules.md U8). */
    public static List<Bucket> of(RingState ring) {
        int widest = takenIn(ring.buckets()).isEmpty() ? ring.table().width() : 0;
        return IntStream.rangeClosed(1, widest)
                .mapToObj(n -> bucket(n, firstVersion(ring.version().generation())))
                .toList();
    }

    /** Of all these buckets in that generation of the ring. */
    public static long firstVersion(long generation) {
        return Math.min(generation, Bucket.MAX_FIRST_VERSION >> GENERATION_SHIFT) << GENERATION_SHIFT;
    }

    /** Whether {@link #of} may give different buckets for two rings that have the same buckets. */
    public static boolean differ(RingState before, RingState now) {
        return before.table().width() != now.table().width()
                || before.version().generation() != now.version().generation();
    }

    /** Those whose records may decide the intents of a present bucket. A transaction takes the highest N of its buckets, which may since have been dropped. */
    public static List<Bucket> inUse(RingState ring) {
        SortedSet<Integer> replicas = linearizableReplicas(ring);
        boolean anyDropped = !ring.buckets().dropped().isEmpty();
        return of(ring).stream()
                .filter(bucket -> replicas.contains(bucket.n())
                        || (anyDropped && !replicas.headSet(bucket.n()).isEmpty()))
                .toList();
    }

    /** Those in use whose quorums no bucket of a user has. */
    public static List<Bucket> withOwnQuorums(RingState ring) {
        SortedSet<Integer> replicas = linearizableReplicas(ring);
        return inUse(ring).stream()
                .filter(bucket -> !replicas.contains(bucket.n()))
                .toList();
    }

    /** A reserved id that a bucket of the catalog has or had; empty if there is none. */
    public static OptionalInt takenIn(BucketCatalog catalog) {
        return IntStream.concat(
                        catalog.buckets().stream().mapToInt(Bucket::id),
                        catalog.dropped().stream().mapToInt(Integer::intValue))
                .filter(TransactionBuckets::isReserved)
                .findFirst();
    }

    private static SortedSet<Integer> linearizableReplicas(RingState ring) {
        return ring.buckets().buckets().stream()
                .filter(bucket -> bucket.type() == BucketType.LINEARIZABLE)
                .map(Bucket::n)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Bucket bucket(int n, long firstVersion) {
        int majority = n / 2 + 1;
        return new Bucket(
                        "transaction-records-" + n,
                        idFor(n),
                        n,
                        majority,
                        majority,
                        Bucket.BlindWrites.OVERWRITE_SEEN,
                        Mode.STRICT,
                        Mode.STRICT,
                        Bucket.Repair.ASYNC,
                        Bytes.EMPTY)
                .withType(BucketType.LINEARIZABLE, firstVersion)
                .withLocal(true);
    }
}
