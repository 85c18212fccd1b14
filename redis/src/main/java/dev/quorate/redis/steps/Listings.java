package dev.quorate.redis.steps;

import dev.quorate.redis.protocol.Bytes;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What scans need of the cluster. Calls fail with the SDK's exceptions. */
public interface Listings {
    /**
     * @param hash the first 64 bits of the key's hash
     * @param stored null in a scan without values
     */
    record Listed(long hash, Bytes key, @Nullable Bytes stored) {}

    /**
     * One page of the nodes. They end it after a short time, so it may have no keys.
     *
     * @param nextHash the first 64 bits of the hash at which the next page begins; empty after the last page
     */
    record Listing(List<Listed> keys, OptionalLong nextHash) {}

    /** The keys with the prefix, in the unsigned order of their hashes. Each call of the supplier blocks while it reads the next page. */
    Supplier<Listing> scan(String bucket, long firstHash, Bytes prefix, int pageSize, boolean withValues);
}
