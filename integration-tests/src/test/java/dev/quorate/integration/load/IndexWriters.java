package dev.quorate.integration.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.Polls;
import dev.quorate.proto.admin.v1.BucketServiceGrpc;
import dev.quorate.proto.admin.v1.Index;
import dev.quorate.proto.admin.v1.ListBucketsRequest;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.IndexOptions;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.QuorateException.Reason;
import dev.quorate.sdk.ScanEntry;
import dev.quorate.sdk.ScanOptions;
import dev.quorate.testing.Patience;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Clients that move keys from city to city, or delete them. After each acknowledgement, the writer demands that the indexes list its key under the new city
 * with exactly that value, and no longer under the old one. Each key has one writer, so no other answer is right.
 */
public final class IndexWriters implements AutoCloseable {
    public static final String BUCKET = "users";
    public static final int WRITERS = 8;

    /** Lists all keys. */
    public static final CityIndex BY_CITY = new CityIndex("by-city", "city");

    /** Lists only the keys that the writers have written, so a large filling does not pay for it. */
    public static final CityIndex BY_TOWN = new CityIndex("by-town", "town");

    private static final int CITIES = 16;
    private static final int MAX_QUERY_TRIES = 5;
    private static final int DEFAULT_RATE = 600;
    private static final String DELETED = "";

    /** Beside those of a busy machine. */
    private static final Set<Reason> OF_FAULTS = EnumSet.of(
            Reason.NODE_DRAINING,
            Reason.NODE_STARTING,
            Reason.CONNECT_FAILED,
            Reason.CONNECTION_LOST,
            Reason.OUTCOME_UNKNOWN);

    /** Its partition is that field, which has a city, and its sort field is the number of the key. */
    public record CityIndex(String name, String field) {
        /** For {@code kvctl bucket create}. */
        public String option() {
            return "--index=" + name + " partition=" + field + " sort=rank:number";
        }

        public String[] createCommand() {
            return new String[] {
                "index", "create", name, "-b", BUCKET, "--partition", field, "--sort", "rank:number", "--no-wait"
            };
        }

        /** As the first node lists it. */
        public Index state(Cluster cluster) {
            return Starvation.outlast(() -> cluster.node(1)
                            .askAdmin(channel -> BucketServiceGrpc.newBlockingStub(channel)
                                    .withDeadlineAfter(Trial.TIMEOUT)
                                    .listBuckets(ListBucketsRequest.getDefaultInstance())))
                    .getBucketsList()
                    .stream()
                    .flatMap(bucket -> bucket.getIndexesList().stream())
                    .filter(index -> index.getName().equals(name))
                    .findAny()
                    .orElseThrow();
        }

        /** Until all nodes have the ring in which it is ready. */
        public void awaitReady(Cluster cluster, Duration patience) {
            Polls.sparingly(name + " is ready")
                    .atMost(patience)
                    .until(() -> state(cluster).getReady());
            long epoch = cluster.node(1).cluster().getEpoch();
            Polls.sparingly("all nodes know that " + name + " is ready")
                    .until(() -> cluster.nodes().stream()
                            .allMatch(node -> node.cluster().getEpoch() >= epoch));
        }
    }

    private record CheckedIndex(CityIndex index, boolean mayBeUnready) {}

    private final Bucket<String> users;
    private final int filledKeys;
    private final List<CheckedIndex> checked = new CopyOnWriteArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final Map<Integer, String> acknowledged = new ConcurrentHashMap<>();

    /** A failed write may still take effect at any time. */
    private final Set<Integer> uncertain = ConcurrentHashMap.newKeySet();

    /** Keys whose queries got no answer. They are not written again, so that {@link #assertComplete} judges that very write. */
    private final Set<Integer> unchecked = ConcurrentHashMap.newKeySet();

    private final ReadWriteLock rest = new ReentrantReadWriteLock(/* fair= */ true);
    private final AtomicLong answered = new AtomicLong();
    private final AtomicLong checks = new AtomicLong();
    private final AtomicLong writesDuringBuilds = new AtomicLong();
    private final AtomicReference<Throwable> violation = new AtomicReference<>();
    private volatile int rate = DEFAULT_RATE;
    private volatile boolean closed;

    /** @param filledKeys as given to {@link #fill}. The writers change these, and add others */
    public IndexWriters(QuorateClient client, int filledKeys) {
        this.users = client.bucket(BUCKET, Codec.utf8());
        this.filledKeys = filledKeys;
        for (int number = 0; number < WRITERS; number++) {
            Thread thread = new Thread(new CityWriter(number), "index-writer-" + number);
            threads.add(thread);
            thread.start();
        }
    }

    public static void fill(QuorateClient client, int keys) {
        Bucket<String> users = client.bucket(BUCKET, Codec.utf8());
        Starvation.outlastEach(
                keys, key -> users.putAsync(key.toString().getBytes(StandardCharsets.UTF_8), filledValue(key)));
    }

    private static String filledValue(int key) {
        return "{\"city\":\"" + city(key) + "\",\"rank\":" + key + "}";
    }

    private static String city(int number) {
        return "c" + number % CITIES;
    }

    private static String cityOf(String value) {
        return value.split("\"", -1)[3];
    }

    /** From now on, the writers query this index too. */
    public void check(CityIndex index, boolean mayBeUnready) {
        checked.add(new CheckedIndex(index, mayBeUnready));
    }

    /** Calls a second, of all writers. */
    public void pace(int calls) {
        rate = calls;
    }

    /** Writes and queries. It throws the first violation. */
    public long answered() {
        if (violation.get() != null) {
            throw new AssertionError("a writer has failed with the seed " + Trial.SEED, violation.get());
        }
        return answered.get();
    }

    public void goOnFor(int calls) {
        long goal = answered() + calls;
        await("answers to the writers").atMost(Patience.LIMIT).until(() -> answered() >= goal);
    }

    public int failedWrites() {
        return uncertain.size();
    }

    public long writesDuringBuilds() {
        return writesDuringBuilds.get();
    }

    /** The writers rest meanwhile. The bucket must have each acknowledged write, and the index must list exactly what the bucket has. */
    public void assertComplete(QuorateClient patient, CityIndex index) {
        rest.writeLock().lock();
        try {
            answered();
            Map<Integer, String> stored = contents(patient);
            for (int key = 0; key < keyRange(); key++) {
                if (!uncertain.contains(key)) {
                    assertThat(stored.getOrDefault(key, DELETED))
                            .as("key %d", key)
                            .isEqualTo(valueOf(key));
                }
            }
            assertLists(patient, index, stored, uncertain);
        } finally {
            rest.writeLock().unlock();
        }
    }

    /** For a bucket that nobody writes. Returns the number of the listed keys. */
    public static int assertListsTheBucket(QuorateClient patient, CityIndex index) {
        return assertLists(patient, index, contents(patient), Set.of());
    }

    private static Map<Integer, String> contents(QuorateClient patient) {
        Map<Integer, String> stored = new HashMap<>();
        patient.bucket(BUCKET, Codec.utf8())
                .scan(ScanOptions.DEFAULT)
                .forEach(entry -> stored.put(Integer.valueOf(entry.key()), entry.value()));
        return stored;
    }

    private static int assertLists(
            QuorateClient patient, CityIndex index, Map<Integer, String> stored, Set<Integer> ignored) {
        stored.entrySet()
                .removeIf(
                        key -> ignored.contains(key.getKey()) || !key.getValue().contains(index.field));
        int keys = stored.size();
        for (int city = 0; city < CITIES; city++) {
            int previous = -1;
            for (ScanEntry<String> entry :
                    patient.bucket(BUCKET, Codec.utf8()).index(index.name).query(city(city))) {
                int key = Integer.parseInt(entry.key());
                assertThat(key).as("the next key of %s", index.name).isGreaterThan(previous);
                assertThat(cityOf(entry.value())).as("the city of key %d", key).isEqualTo(city(city));
                if (!ignored.contains(key)) {
                    assertThat(entry.value())
                            .as("key %d in %s", key, index.name)
                            .isEqualTo(stored.remove(key));
                }
                previous = key;
            }
        }
        assertThat(stored).as("keys that %s misses", index.name).isEmpty();
        return keys;
    }

    private int keyRange() {
        // Leaves enough keys to each writer, however many writes fail.
        return filledKeys + Math.max(filledKeys / 4, 2000 * WRITERS);
    }

    private String valueOf(int key) {
        return acknowledged.getOrDefault(key, key < filledKeys ? filledValue(key) : DELETED);
    }

    @Override
    public void close() throws InterruptedException {
        closed = true;
        for (Thread thread : threads) {
            thread.join();
        }
        System.out.printf(
                "IndexWriters: %d answers, %d checks, %d writes during builds, %d failed writes, %d writes checked later%n",
                answered(), checks.get(), writesDuringBuilds.get(), uncertain.size(), unchecked.size());
    }

    private final class CityWriter implements Runnable {
        private final int number;
        private final Random random;
        private int key;
        private int calls;

        CityWriter(int number) {
            this.number = number;
            this.random = new Random(Trial.SEED + number);
            this.key = number;
        }

        @Override
        public void run() {
            try {
                for (int round = 0; !closed; round++) {
                    calls = 0;
                    rest.readLock().lock();
                    try {
                        step(round);
                    } finally {
                        rest.readLock().unlock();
                    }
                    LockSupport.parkNanos(1_000_000_000L * WRITERS * calls / rate);
                }
            } catch (RuntimeException | AssertionError wrong) {
                violation.compareAndSet(null, wrong);
            }
        }

        /** It mostly stays with its key, so that a write meets the deletes of the entries before it. */
        private void step(int round) {
            while (random.nextInt(4) == 0 || uncertain.contains(key) || unchecked.contains(key)) {
                int range = random.nextBoolean() ? filledKeys : keyRange();
                key = random.nextInt(range / WRITERS) * WRITERS + number;
            }
            String before = valueOf(key);
            String value = random.nextInt(8) == 0
                    ? DELETED
                    : "{\"city\":\"%1$s\",\"town\":\"%1$s\",\"rank\":%2$d,\"round\":%3$d}"
                            .formatted(city(random.nextInt(CITIES)), key, round);
            if (!write(value)) {
                uncertain.add(key);
                return;
            }
            acknowledged.put(key, value);
            for (CheckedIndex index : checked) {
                if (!value.equals(DELETED)) {
                    expect(index, cityOf(value), List.of(value));
                }
                if (!before.equals(DELETED)
                        && (value.equals(DELETED) || !cityOf(before).equals(cityOf(value)))) {
                    expect(index, cityOf(before), List.of());
                }
            }
        }

        private boolean write(String value) {
            calls++;
            try {
                if (value.equals(DELETED)) {
                    users.delete(Integer.toString(key));
                } else {
                    users.put(Integer.toString(key), value);
                }
                answered.incrementAndGet();
                return true;
            } catch (QuorateException failure) {
                tolerate(failure);
                return false;
            }
        }

        private void expect(CheckedIndex checked, String city, List<String> values) {
            IndexOptions onlyTheKey = IndexOptions.DEFAULT.withStart(key).withEnd(key + 1L);
            for (int tries = 0; tries < MAX_QUERY_TRIES; tries++) {
                calls++;
                try {
                    assertThat(users.index(checked.index.name).query(city, onlyTheKey).stream()
                                    .map(ScanEntry::value)
                                    .toList())
                            .as("key %d under %s in %s", key, city, checked.index.name)
                            .isEqualTo(values);
                    answered.incrementAndGet();
                    checks.incrementAndGet();
                    return;
                } catch (QuorateException failure) {
                    if (checked.mayBeUnready && failure.reason() == Reason.INDEX_NOT_READY) {
                        writesDuringBuilds.addAndGet(values.size());
                        return;
                    }
                    tolerate(failure);
                }
            }
            unchecked.add(key);
        }

        private void tolerate(QuorateException failure) {
            if (!Starvation.explains(failure) && !OF_FAULTS.contains(failure.reason())) {
                throw failure;
            }
        }
    }
}
