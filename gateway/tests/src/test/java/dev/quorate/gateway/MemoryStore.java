package dev.quorate.gateway;

import static dev.quorate.sdk.QuorateException.Reason.OUTCOME_UNKNOWN;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.quorate.gateway.refusals.Limits;
import dev.quorate.gateway.refusals.Refusal;
import dev.quorate.gateway.store.Key;
import dev.quorate.gateway.store.Store;
import dev.quorate.gateway.store.Value;
import dev.quorate.sdk.Absence;
import dev.quorate.sdk.QuorateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Linearizable buckets in memory, each of which exists once it is used. Its {@link Network} decides when a call takes effect, and what its caller hears. */
public final class MemoryStore implements Store {
    /** Of the methods that take a key as text. */
    public static final String BUCKET = "web";

    public interface Network {
        Network DIRECT = new Network() {
            @Override
            public <T> CompletableFuture<T> carry(boolean isWrite, List<Key> keys, Supplier<T> effect) {
                return CompletableFuture.completedFuture(effect.get());
            }
        };

        <T> CompletableFuture<T> carry(boolean isWrite, List<Key> keys, Supplier<T> effect);
    }

    private record Stored(Value value, long version) {}

    public volatile Network network = Network.DIRECT;
    public volatile int recordLimitBytes = Limits.MAX_RECORD_BYTES;

    /** A cluster of level 11 takes 128. */
    public volatile int transactionKeys = Limits.MAX_TRANSACTION_KEYS;

    /** A cluster of level 11 does not. */
    public volatile boolean tellsAbsences = true;

    public volatile Supplier<CompletableFuture<Boolean>> probes = () -> CompletableFuture.completedFuture(true);

    /** Calls, with any number of keys. */
    public final AtomicInteger reads = new AtomicInteger();

    public final AtomicInteger writes = new AtomicInteger();

    private final Map<Key, Stored> values = new ConcurrentHashMap<>();

    /** The versions of the last deletes. */
    private final Map<Key, Long> tombstones = new HashMap<>();

    private final LongSupplier millis;
    private long lastVersion;

    public MemoryStore(LongSupplier millis) {
        this.millis = millis;
    }

    public static QuorateException unknownOutcome() {
        return QuorateException.of(OUTCOME_UNKNOWN, "the node cannot tell", true);
    }

    /** Texts have one character for each byte. */
    public static Key key(String name) {
        return new Key(BUCKET, name.getBytes(ISO_8859_1));
    }

    public void put(String key, String stored) {
        put(key(key), new Value(stored.getBytes(ISO_8859_1), Value.NEVER));
    }

    /** @param value null to delete the key */
    public synchronized void put(Key key, Value value) {
        if (value == null) {
            tombstones.put(key, ++lastVersion);
        }
        values.compute(key, (same, former) -> value == null ? null : new Stored(value, ++lastVersion));
    }

    /** Null if the key is absent. */
    public String get(String key) {
        Value value = get(key(key));
        return value == null ? null : new String(value.bytes(), ISO_8859_1);
    }

    public Value get(Key key) {
        Stored stored = present(key);
        return stored == null ? null : stored.value();
    }

    /** With those that have expired. */
    public Set<Key> keys() {
        return values.keySet();
    }

    public int size() {
        return values.size();
    }

    @Override
    public CompletableFuture<Read> read(Key key, Duration timeout) {
        reads.incrementAndGet();
        return network.carry(false, List.of(key), () -> readAll(List.of(key)).get(0));
    }

    @Override
    public CompletableFuture<List<Read>> readAtomically(List<Key> keys, Duration timeout) {
        reads.incrementAndGet();
        long bytes = keys.stream().map(this::get).mapToLong(Value::lengthOf).sum();
        Refusal excess = keys.size() > transactionKeys
                ? Limits.excess("keys", keys.size(), transactionKeys)
                : Limits.excess("bytes to read", bytes, Limits.MAX_TRANSACTION_BYTES);
        return excess == null
                ? network.carry(false, keys, () -> readAll(keys))
                : CompletableFuture.failedFuture(excess);
    }

    @Override
    public CompletableFuture<Written> commit(List<Action> actions, Duration timeout) {
        writes.incrementAndGet();
        Refusal excess = Limits.excess("keys", actions.size(), transactionKeys);
        return excess == null
                ? network.carry(true, actions.stream().map(Action::key).toList(), () -> write(actions))
                : CompletableFuture.failedFuture(excess);
    }

    @Override
    public CompletableFuture<Boolean> probe(Duration timeout) {
        return probes.get();
    }

    private Stored present(Key key) {
        Stored stored = values.get(key);
        return stored == null || stored.value().expiryMillis() <= millis.getAsLong() ? null : stored;
    }

    private long versionOf(Key key) {
        Stored stored = present(key);
        return stored == null ? 0 : stored.version();
    }

    /** Null if the key is present. No tombstone is ever collected. */
    private Absence absenceOf(Key key) {
        if (present(key) != null || !tellsAbsences) {
            return null;
        }
        Stored expired = values.get(key);
        long version = expired == null ? tombstones.getOrDefault(key, 0L) : expired.version();
        return version == 0 ? new Absence(Long.MAX_VALUE, 1) : new Absence(version, 0);
    }

    private boolean meetsCondition(Action action) {
        Read read = action.read();
        return read == null
                || (read.version() == versionOf(action.key())
                        && (read.absence() == null || absenceOf(action.key()).continues(read.absence())));
    }

    /** Each read of a real store takes memory of its own. */
    private synchronized List<Read> readAll(List<Key> keys) {
        List<Read> found = new ArrayList<>();
        for (Key key : keys) {
            Stored stored = present(key);
            Value copy = stored == null
                    ? null
                    : new Value(stored.value().bytes().clone(), stored.value().expiryMillis());
            found.add(new MemoryRead(
                    this, key, copy, stored == null ? 0 : stored.version(), absenceOf(key), millis.getAsLong()));
        }
        return found;
    }

    private synchronized Written write(List<Action> actions) {
        if (actions.stream()
                .anyMatch(action -> action.next() != null
                        && action.key().name().length + action.next().bytes().length > recordLimitBytes)) {
            return new TooLarge(recordLimitBytes);
        }
        if (!actions.stream().allMatch(this::meetsCondition)) {
            return Decided.CONFLICT;
        }
        actions.stream().filter(Action::changes).forEach(action -> put(action.key(), action.next()));
        return Decided.STORED;
    }

    private record MemoryRead(MemoryStore store, Key key, Value value, long version, Absence absence, long timeMillis)
            implements Read {
        @Override
        public CompletableFuture<Written> replace(Value next, Duration timeout) {
            return store.commit(List.of(new Action(key, this, true, next)), timeout);
        }
    }
}
