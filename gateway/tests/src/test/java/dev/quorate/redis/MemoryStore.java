package dev.quorate.redis;

import static dev.quorate.sdk.QuorateException.Reason.OUTCOME_UNKNOWN;

import dev.quorate.redis.commands.KeyState;
import dev.quorate.redis.protocol.Bytes;
import dev.quorate.redis.steps.DatabaseKey;
import dev.quorate.redis.steps.Store;
import dev.quorate.sdk.QuorateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Two linearizable buckets in memory. Its {@link Network} decides when a call takes effect, and what its caller hears. */
public final class MemoryStore implements Store {
    public interface Network {
        Network DIRECT = new Network() {
            @Override
            public <T> CompletableFuture<T> carry(boolean isWrite, DatabaseKey key, Supplier<T> effect) {
                return CompletableFuture.completedFuture(effect.get());
            }
        };

        <T> CompletableFuture<T> carry(boolean isWrite, DatabaseKey key, Supplier<T> effect);
    }

    /** Its identity is its version. */
    private record Value(Bytes stored, long expiryMillis) {}

    public volatile Network network = Network.DIRECT;
    public volatile int recordLimitBytes = KeyState.LARGEST_RECORD_BYTES;
    public volatile Function<Bytes, Long> hash = key -> new SplittableRandom(key.hashCode()).nextLong();
    public volatile Supplier<CompletableFuture<Boolean>> probes = () -> CompletableFuture.completedFuture(true);
    public final AtomicInteger reads = new AtomicInteger();
    public final AtomicInteger writes = new AtomicInteger();

    /** The keys that scans had to settle, whether they were alive or not. */
    public final AtomicInteger scanned = new AtomicInteger();

    private final Map<DatabaseKey, Value> values = new ConcurrentHashMap<>();
    private final LongSupplier millis;

    public MemoryStore(LongSupplier millis) {
        this.millis = millis;
    }

    public static QuorateException unknownOutcome() {
        return QuorateException.of(OUTCOME_UNKNOWN, "the node cannot tell", true);
    }

    public void put(String key, String stored) {
        values.put(new DatabaseKey(0, Bytes.latin1(key)), new Value(Bytes.latin1(stored), KeyState.NEVER));
    }

    /** Null if the key of database 0 is absent. */
    public String get(String key) {
        Value value = present(new DatabaseKey(0, Bytes.latin1(key)));
        return value == null ? null : value.stored().toString();
    }

    public int size() {
        return values.size();
    }

    @Override
    public int databases() {
        return 2;
    }

    @Override
    public CompletableFuture<Snapshot> read(DatabaseKey key, Duration timeout) {
        reads.incrementAndGet();
        return network.carry(false, key, () -> new Read(key, present(key), millis.getAsLong()));
    }

    @Override
    public CompletableFuture<Boolean> probe(Duration timeout) {
        return probes.get();
    }

    /** Expired keys fill a page too, as they use up the time of a node's page. */
    @Override
    public Supplier<Listing> scan(int database, long firstHash, Bytes prefix, int pageSize, boolean withValues) {
        Iterator<Listed> stored = values.entrySet().stream()
                .filter(entry -> entry.getKey().database() == database
                        && entry.getKey().name().toString().startsWith(prefix.toString()))
                .map(entry -> new Listed(
                        hash.apply(entry.getKey().name()),
                        entry.getKey().name(),
                        withValues ? entry.getValue().stored() : null))
                .filter(listed -> Long.compareUnsigned(listed.hash(), firstHash) >= 0)
                .sorted((a, b) -> Long.compareUnsigned(a.hash(), b.hash()))
                .iterator();
        return () -> {
            List<Listed> page = new ArrayList<>();
            while (page.size() < pageSize && stored.hasNext()) {
                page.add(stored.next());
            }
            scanned.addAndGet(page.size());
            OptionalLong next =
                    stored.hasNext() ? OptionalLong.of(page.get(pageSize - 1).hash()) : OptionalLong.empty();
            page.removeIf(listed -> present(new DatabaseKey(database, listed.key())) == null);
            return new Listing(page, next);
        };
    }

    private Value present(DatabaseKey key) {
        Value value = values.get(key);
        return value == null || value.expiryMillis() < millis.getAsLong() ? null : value;
    }

    private synchronized Written write(DatabaseKey key, Value seen, Bytes stored, long expiryMillis) {
        if (stored != null && key.name().length() + stored.length() > recordLimitBytes) {
            return new TooLarge(recordLimitBytes);
        }
        if (present(key) != seen) {
            return Decided.CONFLICT;
        }
        values.compute(key, (same, former) -> stored == null ? null : new Value(stored, expiryMillis));
        return Decided.STORED;
    }

    private final class Read implements Snapshot {
        private final DatabaseKey key;
        private final Value seen;
        private final long timeMillis;

        /** Each read of a real store takes memory of its own. */
        private final Bytes copy;

        Read(DatabaseKey key, Value seen, long timeMillis) {
            this.key = key;
            this.seen = seen;
            this.timeMillis = timeMillis;
            this.copy = seen == null ? null : Bytes.wrap(seen.stored().array().clone());
        }

        @Override
        public int storedBytes() {
            return copy == null ? 0 : copy.length();
        }

        @Override
        public KeyState state(int limitBytes) {
            long expiryMillis = seen == null ? KeyState.NEVER : seen.expiryMillis();
            return new KeyState(key.name().length(), copy, expiryMillis, timeMillis, limitBytes);
        }

        @Override
        public CompletableFuture<Written> replace(Bytes stored, long expiryMillis, Duration timeout) {
            writes.incrementAndGet();
            return network.carry(true, key, () -> write(key, seen, stored, expiryMillis));
        }
    }
}
