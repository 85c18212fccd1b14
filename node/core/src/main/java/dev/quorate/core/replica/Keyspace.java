package dev.quorate.core.replica;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.SipHash;
import dev.quorate.core.ring.KeyHasher;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The buckets of a cluster, and the hash that places their keys on the ring. */
public final class Keyspace {
    private final SortedMap<Integer, Bucket> byId = new TreeMap<>();
    private final SortedMap<String, Bucket> byName = new TreeMap<>();
    private final SortedMap<Integer, Long> digests;
    private final Bytes hashSeed;
    private final KeyHasher hasher;

    public Keyspace(List<Bucket> buckets, Bytes hashSeed) {
        SortedMap<Integer, Long> digestById = new TreeMap<>();
        for (Bucket bucket : buckets) {
            byId.put(bucket.id(), bucket);
            byName.put(bucket.name(), bucket);
            Bytes meaning = Bytes.utf8(bucket.name() + "/").concat(bucket.dictionary());
            digestById.put(
                    bucket.id(),
                    new SipHash(hashSeed).hash(meaning.unsafeArray()).high());
        }
        this.digests = Collections.unmodifiableSortedMap(digestById);
        this.hashSeed = hashSeed;
        this.hasher = new KeyHasher(hashSeed);
    }

    public @Nullable Bucket bucketOf(Key key) {
        return byId.get(key.bucketId());
    }

    /** @param name empty for the default bucket */
    public @Nullable Bucket bucket(String name) {
        return byName.get(name.isEmpty() ? Bucket.DEFAULT_NAME : name);
    }

    public List<String> names() {
        return List.copyOf(byName.keySet());
    }

    public KeyHash hash(Key key) {
        return hasher.hash(key);
    }

    public Collection<Bucket> buckets() {
        return Collections.unmodifiableCollection(byId.values());
    }

    /** By id, a digest of all that gives the stored bytes of a bucket their meaning. N, R and W are not part of it. */
    public SortedMap<Integer, Long> digests() {
        return digests;
    }

    Bytes hashSeed() {
        return hashSeed;
    }

    /** The smallest R or W of all buckets. */
    int smallestQuorum() {
        int smallest = Integer.MAX_VALUE;
        for (Bucket bucket : byId.values()) {
            smallest = Math.min(smallest, Math.min(bucket.r(), bucket.w()));
        }
        return smallest;
    }
}
