package dev.quorate.redis;

import dev.quorate.gateway.MemoryStore;
import dev.quorate.gateway.store.Key;
import dev.quorate.gateway.store.Value;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.steps.Listings;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

/** Scans of a {@link MemoryStore}. */
public final class MemoryListings implements Listings {
    /** Databases 0 and 1. */
    public static final List<String> BUCKETS = List.of(MemoryStore.BUCKET, "cache");

    public volatile Function<Bytes, Long> hash = key -> new SplittableRandom(key.hashCode()).nextLong();

    /** The keys that scans had to settle, whether they were alive or not. */
    public final AtomicInteger scanned = new AtomicInteger();

    private final MemoryStore store;

    public MemoryListings(MemoryStore store) {
        this.store = store;
    }

    /** Expired keys fill a page too, as they use up the time of a node's page. */
    @Override
    public Supplier<Listing> scan(String bucket, long firstHash, Bytes prefix, int pageSize, boolean withValues) {
        Iterator<Listed> stored = store.keys().stream()
                .filter(key -> key.bucket().equals(bucket))
                .map(key -> Bytes.wrap(key.name()))
                .filter(name -> name.toString().startsWith(prefix.toString()))
                .map(name -> new Listed(hash.apply(name), name, null))
                .filter(listed -> Long.compareUnsigned(listed.hash(), firstHash) >= 0)
                .sorted((a, b) -> Long.compareUnsigned(a.hash(), b.hash()))
                .iterator();
        return () -> {
            List<Listed> page = new ArrayList<>();
            long lastHash = 0;
            for (int count = 0; count < pageSize && stored.hasNext(); count++) {
                Listed listed = stored.next();
                lastHash = listed.hash();
                scanned.incrementAndGet();
                Value value = store.get(new Key(bucket, listed.key().array()));
                if (value != null) {
                    page.add(new Listed(lastHash, listed.key(), withValues ? Bytes.wrap(value.bytes()) : null));
                }
            }
            return new Listing(page, stored.hasNext() ? OptionalLong.of(lastHash) : OptionalLong.empty());
        };
    }
}
