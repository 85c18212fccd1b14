package dev.quorate.gateway.store;

import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.refusals.Refusals;
import dev.quorate.sdk.Absence;
import dev.quorate.sdk.ActionOptions;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.Item;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.Transaction;
import dev.quorate.sdk.Versioned;
import dev.quorate.sdk.WriteOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The store as the Java SDK provides it, for any linearizable buckets. */
public final class SdkStore implements Store {
    private static final WriteOptions WRITING = WriteOptions.DEFAULT.withCarryContext(false);

    /** Without the copy of {@link Codec#bytes}, since nothing changes the arrays. */
    private static final Codec<byte[]> CODEC = Codec.of(bytes -> bytes, bytes -> bytes);

    /** The SDK sends a read to the owners of its key, which may be the only nodes that are silent. */
    private static final int PROBE_KEYS = 16;

    private final AtomicInteger probes = new AtomicInteger();
    private final QuorateClient client;
    private final String probeBucket;
    private final String probePrefix;

    /** Probes read keys of that bucket which begin with that prefix. Neither has to exist. */
    public SdkStore(QuorateClient client, String probeBucket, String probePrefix) {
        this.client = client;
        this.probeBucket = probeBucket;
        this.probePrefix = probePrefix;
    }

    /**
     * Waits for the answer to one read, whatever it is. A JVM that has just started needs long for its first connection, which would otherwise count against
     * the deadline of the first requests.
     */
    public void connect() {
        var unused = bucket(probeBucket)
                .getAsync(probePrefix)
                .handle((seen, failure) -> true)
                .join();
    }

    /** For scans and queries. Its calls fail unless it is linearizable: a bucket may be dropped, and created again with a type whose conditions are not atomic. */
    public Bucket<byte[]> bucket(String name) {
        return client.bucket(name, CODEC).requiringLinearizable();
    }

    @Override
    public CompletableFuture<Read> read(Key key, Duration timeout) {
        return started(() -> {
            Bucket<byte[]> bucket = bucket(key.bucket());
            return bucket.getAsync(key.name(), ReadOptions.DEFAULT.withTimeout(timeout))
                    .thenApply(seen -> readOf(bucket, key, seen));
        });
    }

    @Override
    public CompletableFuture<List<Read>> readAtomically(List<Key> keys, Duration timeout) {
        return started(() ->
                        client.transactGetAsync(keys.stream().map(this::item).toList(), timeout))
                .handle((values, failure) -> {
                    if (failure != null) {
                        throw Refusals.ofTransaction(failure);
                    }
                    return keys.stream()
                            .map(key -> readOf(bucket(key.bucket()), key, values.get(item(key))))
                            .toList();
                });
    }

    @Override
    public CompletableFuture<Written> commit(List<Action> actions, Duration timeout) {
        return written(
                () -> {
                    Transaction transaction = client.transaction().timeout(timeout);
                    actions.forEach(action -> add(action, transaction));
                    return transaction.commitAsync();
                },
                actions.stream().map(Action::read).anyMatch(read -> read != null && read.absence() != null),
                Refusals::ofTransaction);
    }

    @Override
    public CompletableFuture<Boolean> probe(Duration timeout) {
        String key = probePrefix + " " + Math.floorMod(probes.getAndIncrement(), PROBE_KEYS);
        return read(Key.of(probeBucket, key), timeout)
                .handle((seen, failure) -> failure == null || Refusals.isFromRunningNode(failure));
    }

    private Item<byte[]> item(Key key) {
        return bucket(key.bucket()).item(key.name());
    }

    private void add(Action action, Transaction transaction) {
        Item<byte[]> item = item(action.key());
        Value next = action.next();
        ActionOptions condition = conditionOf(action);
        if (!action.changes()) {
            transaction.check(item, condition);
        } else if (next == null) {
            transaction.delete(item, condition);
        } else {
            transaction.put(item, next.bytes(), condition.withExpireTime(expiryOf(next)));
        }
    }

    private static ActionOptions conditionOf(Action action) {
        Read read = action.read();
        if (read == null) {
            return ActionOptions.DEFAULT;
        }
        Absence absence = read.absence();
        return absence == null ? ActionOptions.ifVersion(read.version()) : ActionOptions.ifAbsentSince(absence);
    }

    /** Even "never" is stated, because the bucket's default TTL would silently become the window of a rate limiter. */
    private static Instant expiryOf(Value value) {
        return value.expiryMillis() == Value.NEVER ? Instant.MAX : Instant.ofEpochMilli(value.expiryMillis());
    }

    private static Read readOf(Bucket<byte[]> bucket, Key key, Versioned<byte[]> seen) {
        Instant time = seen.readTime()
                .orElseThrow(() -> new Refusal(
                        Refusal.Kind.FAILED,
                        "a read without a time",
                        "the node gave no time for the read; nothing was written. Try again"));
        byte[] bytes = seen.valueOrNull();
        Value value = bytes == null
                ? null
                : new Value(bytes, seen.expiresAt().map(Instant::toEpochMilli).orElse(Value.NEVER));
        return new SdkRead(bucket, key, seen, value, time.toEpochMilli());
    }

    /** The SDK throws for arguments that it cannot send. */
    private static <T> CompletableFuture<T> started(Supplier<CompletableFuture<T>> call) {
        try {
            return call.get();
        } catch (RuntimeException unsent) {
            return CompletableFuture.failedFuture(unsent);
        }
    }

    static <T> CompletableFuture<Written> written(
            Supplier<CompletableFuture<T>> write, boolean namesAbsence, Function<Throwable, Refusal> refusals) {
        return started(write).handle((answer, failure) -> {
            if (failure == null) {
                return Decided.STORED;
            }
            if (Refusals.unwrapped(failure) instanceof QuorateException refused && !refused.outcomeUnknown()) {
                if (refused.reason() == QuorateException.Reason.PRECONDITION_FAILED
                        || (namesAbsence && lagsBehindLevel(refused))) {
                    return Decided.CONFLICT;
                }
                String limit = refused.details().get("limit");
                if (refused.reason() == QuorateException.Reason.VALUE_TOO_LARGE && limit != null) {
                    return new TooLarge(Integer.parseInt(limit));
                }
            }
            throw refusals.apply(failure);
        });
    }

    /** The node of the read has told an absence, so this one is about to hear of level 12. Only a cluster without transactions names a bucket id. */
    private static boolean lagsBehindLevel(QuorateException refused) {
        return refused.reason() == QuorateException.Reason.NOT_BUILT
                && !refused.details().containsKey("bucket_id");
    }

    private record SdkRead(
            Bucket<byte[]> bucket,
            Key key,
            Versioned<byte[]> seen,
            @Nullable Value value,
            long timeMillis) implements Read {
        @Override
        public long version() {
            return seen.version();
        }

        @Override
        public @Nullable Absence absence() {
            return seen.absence().orElse(null);
        }

        @Override
        public CompletableFuture<Written> replace(@Nullable Value next, Duration timeout) {
            return written(() -> send(next, WRITING.withTimeout(timeout)), absence() != null, Refusals::of);
        }

        private CompletableFuture<Versioned<byte[]>> send(@Nullable Value next, WriteOptions options) {
            if (next == null) {
                return bucket.deleteAsync(key.name(), seen, options.withIfCurrent(true));
            }
            WriteOptions expiring = options.withExpireTime(expiryOf(next));
            Absence absence = absence();
            if (absence != null) {
                return bucket.putIfAbsentSinceAsync(key.name(), next.bytes(), absence, expiring);
            }
            return seen.isPresent()
                    ? bucket.putIfCurrentAsync(key.name(), seen.with(next.bytes()), expiring)
                    : bucket.putAsync(key.name(), next.bytes(), expiring.withIfAbsent(true));
        }
    }
}
