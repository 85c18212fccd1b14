package dev.quorate.core.replica;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.GroupedKey;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.SipHash;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketCatalog;
import dev.quorate.core.ring.BucketIndexes;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.ChangeFeed;
import dev.quorate.core.ring.CurrentRing;
import dev.quorate.core.ring.Growth;
import dev.quorate.core.ring.KeyHasher;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.TransactionBuckets;
import dev.quorate.core.storage.OrderTable;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The buckets of the present ring with the dictionaries of the configuration, and the hash that places their keys. Confined to the event loop. */
public final class Keyspace {
    private final SortedMap<Integer, Bucket> byId = new TreeMap<>();
    private final SortedMap<String, Bucket> byName = new TreeMap<>();
    // Of every bucket that a ring has named, empty for none. Operations under way still need it if a recovered ring
    // lacks their bucket.
    private final SortedMap<Integer, Bytes> separators = new TreeMap<>();
    // By the id of an index, the bucket that has it.
    private final SortedMap<Integer, Bucket> indexed = new TreeMap<>();
    private final List<Bucket> configured;
    private final Bytes hashSeed;
    private final KeyHasher hasher;
    private BucketCatalog catalog = BucketCatalog.NONE;
    private OptionalInt idTakenFromTransactions = OptionalInt.empty();
    // An operation asks several times, and the next one is mostly for the same bucket.
    private @Nullable Bucket lastFound;
    private SortedMap<Integer, Long> digests = Collections.emptySortedMap();
    private Set<Integer> groupedIds = Collections.emptySet();

    /** Create it before other listeners of the ring that look at buckets. */
    public Keyspace(List<Bucket> configured, Bytes hashSeed, CurrentRing ring) {
        this.configured = configured;
        this.hashSeed = hashSeed;
        this.hasher = new KeyHasher(hashSeed);
        follow(ring.state());
        ring.onChange((before, now) -> {
            if (!before.buckets().equals(now.buckets()) || TransactionBuckets.differ(before, now)) {
                follow(now);
            }
        });
    }

    private void follow(RingState ring) {
        catalog = ring.buckets().or(configured);
        lastFound = null;
        byId.clear();
        byName.clear();
        indexed.clear();
        List<Bucket> entryBuckets = catalog.entryBuckets();
        List<Bucket> all =
                Stream.concat(catalog.buckets().stream(), entryBuckets.stream()).toList();
        all.forEach(bucket -> separators.put(bucket.id(), bucket.separator()));
        separators.putAll(catalog.droppedSeparators());
        groupedIds = Collections.unmodifiableSet(new TreeSet<>(
                all.stream().filter(Bucket::isGrouped).map(Bucket::id).toList()));
        catalog.buckets().forEach(bucket -> byId.put(bucket.id(), bucket));
        configured.forEach(own -> byId.computeIfPresent(
                own.id(), (id, bucket) -> bucket.compresses() ? bucket : bucket.withDictionary(own.dictionary())));
        SortedMap<Integer, Long> digestById = new TreeMap<>();
        for (Bucket bucket : byId.values()) {
            byName.put(bucket.name(), bucket);
            bucket.indexes().all().forEach(index -> indexed.put(index.id(), bucket));
            if (!bucket.local()) {
                digestById.put(bucket.id(), digestOf(bucket));
            }
        }
        digests = Collections.unmodifiableSortedMap(digestById);
        // These have no name by which a client could reach them, and nor have the records of transactions.
        entryBuckets.forEach(bucket -> byId.put(bucket.id(), bucket));
        idTakenFromTransactions = TransactionBuckets.takenIn(catalog);
        if (idTakenFromTransactions.isEmpty()) {
            for (Bucket bucket : TransactionBuckets.of(ring)) {
                byId.put(bucket.id(), bucket);
                separators.put(bucket.id(), Bytes.EMPTY);
            }
        }
    }

    /** An id that transactions need, but that a bucket of the cluster has or had. Such a cluster has no transactions. */
    public OptionalInt idTakenFromTransactions() {
        return idTakenFromTransactions;
    }

    /** A digest of all that gives the stored bytes of a bucket their meaning. Its id, N, R and W are not part of it. */
    public long digestOf(Bucket bucket) {
        String life = bucket.longestLifeSeconds() == 0 ? "" : " " + bucket.longestLifeSeconds();
        String type =
                bucket.type() == BucketType.SIBLINGS ? "" : " " + bucket.type().text();
        String separator =
                bucket.isGrouped() ? " separator " + bucket.separator().hex() : "";
        Bytes meaning =
                Bytes.utf8(bucket.name() + life + type + separator + "/").concat(bucket.dictionary());
        return new SipHash(hashSeed).hash(meaning.unsafeArray()).high();
    }

    /** Null if it was dropped, or is not known yet. */
    public @Nullable Bucket bucketOf(Key key) {
        if (lastFound == null || lastFound.id() != key.bucketId()) {
            lastFound = byId.get(key.bucketId());
        }
        return lastFound;
    }

    /** The group of the shares that this cluster, which has that number, adds to the key. */
    public int shareGroupOf(Key key, int cluster) {
        Bucket bucket = bucketOf(key);
        return bucket == null ? cluster : bucket.shareGroupIn(cluster);
    }

    /** An unknown or dropped bucket has no feed. */
    public ChangeFeed feedOf(int bucketId) {
        Bucket bucket = lastFound != null && lastFound.id() == bucketId ? lastFound : byId.get(bucketId);
        return bucket == null ? ChangeFeed.OFF : bucket.feed();
    }

    public boolean isTransactionRecord(Key key) {
        return idTakenFromTransactions.isEmpty() && TransactionBuckets.isReserved(key.bucketId());
    }

    /** The bucket that has the index with this id; null if there is no such index. */
    public @Nullable Bucket indexedBy(int indexId) {
        return indexed.isEmpty() ? null : indexed.get(indexId);
    }

    public boolean isIndexEntry(Key key) {
        return indexedBy(key.bucketId()) != null;
    }

    /** An unknown or dropped bucket has none. */
    public BucketIndexes indexesOf(int bucketId) {
        Bucket bucket = lastFound != null && lastFound.id() == bucketId ? lastFound : byId.get(bucketId);
        return bucket == null ? BucketIndexes.NONE : bucket.indexes();
    }

    /** The internal buckets of all indexes. */
    public List<Bucket> entryBuckets() {
        return catalog.entryBuckets();
    }

    public boolean isDropped(Key key) {
        return catalog.isDropped(key.bucketId());
    }

    /** @param name empty for the default bucket */
    public @Nullable Bucket bucket(String name) {
        return byName.get(name.isEmpty() ? Bucket.DEFAULT_NAME : name);
    }

    public List<String> names() {
        return List.copyOf(byName.keySet());
    }

    /** The ids of the buckets that have a separator. The set does not change, so another thread may read it. */
    public Set<Integer> groupedIds() {
        return groupedIds;
    }

    /**
     * Whether the ring has the key's bucket, or has dropped it. Otherwise the bucket may have a separator that this node does not know yet, so its keys
     * have no hash here (groups.md Q9). Ask before hashing a key that a peer has sent.
     */
    public boolean knowsBucketOf(Key key) {
        return bucketOf(key) != null || isDropped(key);
    }

    /** A hash of all bytes of the key, whatever its bucket is. It says nothing about the place of a record. */
    public KeyHash plainHash(Key key) {
        return hasher.hash(key);
    }

    /** The place of the key's record. See {@link #knowsBucketOf}. */
    public KeyHash hash(Key key) {
        Bytes separator = separatorOf(key);
        if (separator == null) {
            throw new IllegalStateException("a key of the unknown bucket " + key.bucketId() + " has no hash");
        }
        return hasher.hash(key, separator);
    }

    /** The same for a key whose group is known, which saves hashing that again for each key of a query. */
    public KeyHash hashIn(KeyHash group, Key key) {
        return hasher.hash(key).inGroup(group);
    }

    /** The hash under which the table {@code order} lists a group. The hashes of the group's keys begin with its first four bytes. */
    public KeyHash groupHash(GroupedKey key) {
        return hasher.hash(key.group());
    }

    /** Null if the key's bucket has no separator, or the key is not one that such a bucket takes. */
    public OrderTable.@Nullable OrderKey orderKeyOf(Key key) {
        Bytes separator = separatorOf(key);
        GroupedKey grouped = separator == null ? null : GroupedKey.split(key, separator);
        return grouped == null ? null : new OrderTable.OrderKey(groupHash(grouped), grouped.sortKey());
    }

    /** Empty if the key's bucket has none, and null if no ring has named that bucket. */
    private @Nullable Bytes separatorOf(Key key) {
        Bucket bucket = bucketOf(key);
        return bucket != null
                ? bucket.separator()
                : separators.getOrDefault(key.bucketId(), isDropped(key) ? Bytes.EMPTY : null);
    }

    /** Those of the users, ascending by name. */
    public List<Bucket> buckets() {
        return List.copyOf(byName.values());
    }

    /** By id, the digests of the buckets that are not local. A link carries only buckets that both clusters list here. */
    public SortedMap<Integer, Long> digests() {
        return digests;
    }

    Bytes hashSeed() {
        return hashSeed;
    }

    /** The smallest R or W of all buckets, before and after the growth. */
    int smallestQuorum(Growth growth) {
        int smallest = Integer.MAX_VALUE;
        for (Bucket bucket : growth.isUnderWay() ? growth.withBothQuorums(buckets()) : byName.values()) {
            smallest = Math.min(smallest, Math.min(bucket.r(), bucket.w()));
        }
        return smallest;
    }

    /** The keys of an unknown or dropped bucket count as ordinary ones. */
    public BucketType typeOf(Key key) {
        Bucket bucket = bucketOf(key);
        return bucket == null ? BucketType.SIBLINGS : bucket.type();
    }

    public boolean isSet(Key key) {
        return typeOf(key) == BucketType.SET;
    }
}
