package dev.quorate.redis.steps;

import dev.quorate.redis.commands.KeyState;
import dev.quorate.redis.protocol.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What steps and scans need of the cluster. Futures may complete on any thread. Calls fail with the SDK's exceptions. */
public interface Store {
    /** What a linearizable read has found. */
    interface Snapshot {
        int storedBytes();

        KeyState state(int recordLimitBytes);

        /**
         * Writes on the condition that the key is still as it was read.
         *
         * @param stored null to delete the key, which then was present
         * @param expiryMillis as {@link KeyState#expiryMillis}
         */
        CompletableFuture<Written> replace(@Nullable Bytes stored, long expiryMillis, Duration timeout);
    }

    /** The answers to a write that say for certain what became of it, and that a step can act on. */
    sealed interface Written {}

    enum Decided implements Written {
        STORED,
        /** Another write came first, and this one will never be applied. */
        CONFLICT
    }

    /** Nothing was written, because key and value together exceed this limit. */
    record TooLarge(int recordLimitBytes) implements Written {}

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

    int databases();

    CompletableFuture<Snapshot> read(DatabaseKey key, Duration timeout);

    /** Whether any node answers. A refusal counts too, unless that node is starting or stopping. */
    CompletableFuture<Boolean> probe(Duration timeout);

    /** The keys with the prefix, in the unsigned order of their hashes. Each call of the supplier blocks while it reads the next page. */
    Supplier<Listing> scan(int database, long firstHash, Bytes prefix, int pageSize, boolean withValues);
}
