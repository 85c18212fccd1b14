package dev.quorate.redis.steps;

import dev.quorate.redis.commands.KeyState;
import dev.quorate.redis.commands.Refusal;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.Scan;
import dev.quorate.sdk.ScanEntry;
import dev.quorate.sdk.ScanOptions;
import dev.quorate.sdk.Versioned;
import dev.quorate.sdk.WriteOptions;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The store as the Java SDK provides it, with a linearizable bucket for each database. */
public final class SdkStore implements Store {
    private static final WriteOptions WRITING = WriteOptions.DEFAULT.withCarryContext(false);

    /** Without the copy of {@link Codec#bytes}, since nothing changes the arrays. */
    private static final Codec<Bytes> CODEC = Codec.of(Bytes::array, Bytes::wrap);

    private static final int HASH_BYTES = 16;

    private static final String PROBE_KEY = "kvctl redis";

    /** The SDK sends a read to the owners of its key, which may be the only nodes that are silent. */
    private static final int PROBE_KEYS = 16;

    private final AtomicInteger probes = new AtomicInteger();
    private final List<Bucket<Bytes>> buckets;
    private final Duration pageTimeout;

    public SdkStore(QuorateClient client, List<String> bucketNames, Duration pageTimeout) {
        // The check at the start is not enough: a bucket may be dropped, and created again with a type whose conditions
        // are not atomic.
        this.buckets = bucketNames.stream()
                .map(name -> client.bucket(name, CODEC).requiringLinearizable())
                .toList();
        this.pageTimeout = pageTimeout;
    }

    /**
     * Waits for the answer to one read, whatever it is. A JVM that has just started needs long for its first connection, which would otherwise count against
     * the deadline of the first commands.
     */
    public void connect() {
        var unused = buckets.get(0)
                .getAsync(PROBE_KEY)
                .handle((seen, failure) -> true)
                .join();
    }

    @Override
    public int databases() {
        return buckets.size();
    }

    @Override
    public CompletableFuture<Snapshot> read(DatabaseKey key, Duration timeout) {
        Bucket<Bytes> bucket = buckets.get(key.database());
        return bucket.getAsync(key.name().array(), ReadOptions.DEFAULT.withTimeout(timeout))
                .thenApply(seen -> new Read(bucket, key.name(), seen, timeOf(seen)));
    }

    @Override
    public CompletableFuture<Boolean> probe(Duration timeout) {
        String key = PROBE_KEY + " " + Math.floorMod(probes.getAndIncrement(), PROBE_KEYS);
        return buckets.get(0)
                .getAsync(Bytes.utf8(key).array(), ReadOptions.DEFAULT.withTimeout(timeout))
                .handle((seen, failure) -> failure == null || Refusals.isFromRunningNode(failure));
    }

    @Override
    public Supplier<Listing> scan(int database, long firstHash, Bytes prefix, int pageSize, boolean withValues) {
        Scan<Bytes> scan = buckets.get(database)
                .scan(ScanOptions.DEFAULT
                        .withHashRange(hash(firstHash, 0), hash(-1, -1))
                        .withPrefix(prefix.array())
                        .withPageSize(pageSize)
                        .withKeysOnly(!withValues)
                        .withTimeout(pageTimeout));
        return () -> nextPage(scan, withValues);
    }

    private static Listing nextPage(Scan<Bytes> scan, boolean withValues) {
        List<Listed> keys = new ArrayList<>();
        Iterator<ScanEntry<Bytes>> entries = scan.iterator();
        for (int left = scan.readPage(); left > 0; left--) {
            ScanEntry<Bytes> entry = entries.next();
            keys.add(new Listed(
                    firstBits(scan.lastHash()),
                    Bytes.wrap(entry.keyBytes()),
                    withValues ? entry.versioned().valueOrNull() : null));
        }
        return new Listing(
                keys, scan.nextHash().stream().mapToLong(SdkStore::firstBits).findFirst());
    }

    private static long firstBits(byte[] hash) {
        return ByteBuffer.wrap(hash).getLong();
    }

    private static byte[] hash(long high, long low) {
        return ByteBuffer.allocate(HASH_BYTES).putLong(high).putLong(low).array();
    }

    private static long timeOf(Versioned<Bytes> seen) {
        return seen.readTime()
                .orElseThrow(() -> new Refusal(
                        Refusal.Kind.FAILED,
                        "a read without a time",
                        "the node gave no time for the read; nothing was written. Try again"))
                .toEpochMilli();
    }

    /** Redis names the last millisecond in which a key exists, and Quorate the first in which it does not. */
    private record Read(Bucket<Bytes> bucket, Bytes key, Versioned<Bytes> seen, long timeMillis) implements Snapshot {
        @Override
        public int storedBytes() {
            return seen.orElse(Bytes.EMPTY).length();
        }

        @Override
        public KeyState state(int recordLimitBytes) {
            long expiryMillis =
                    seen.expiresAt().map(end -> end.toEpochMilli() - 1).orElse(KeyState.NEVER);
            return new KeyState(key.length(), seen.valueOrNull(), expiryMillis, timeMillis, recordLimitBytes);
        }

        @Override
        public CompletableFuture<Written> replace(@Nullable Bytes stored, long expiryMillis, Duration timeout) {
            // Even "never" is stated, because the bucket's default TTL would silently become the window of a rate
            // limiter.
            WriteOptions options = WRITING.withTimeout(timeout)
                    .withExpireTime(
                            expiryMillis == KeyState.NEVER ? Instant.MAX : Instant.ofEpochMilli(expiryMillis + 1));
            return send(stored, options)
                    .handle((written, failure) -> failure == null ? Decided.STORED : certain(failure));
        }

        private CompletableFuture<Versioned<Bytes>> send(@Nullable Bytes stored, WriteOptions options) {
            if (stored == null) {
                return bucket.deleteAsync(key.array(), seen, options.withIfCurrent(true));
            }
            return seen.isPresent()
                    ? bucket.putIfCurrentAsync(key.array(), seen.with(stored), options)
                    : bucket.putAsync(key.array(), stored, options.withIfAbsent(true));
        }

        private static Written certain(Throwable failure) {
            if (Refusals.unwrapped(failure) instanceof QuorateException refused && !refused.outcomeUnknown()) {
                if (refused.reason() == QuorateException.Reason.PRECONDITION_FAILED) {
                    return Decided.CONFLICT;
                }
                String limit = refused.details().get("limit");
                if (refused.reason() == QuorateException.Reason.VALUE_TOO_LARGE && limit != null) {
                    return new TooLarge(Integer.parseInt(limit));
                }
            }
            throw Refusals.of(failure);
        }
    }
}
