package dev.quorate.integration.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.core.ring.Feature;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.Report;
import dev.quorate.sdk.Resolver;
import dev.quorate.sdk.Sibling;
import dev.quorate.sdk.Versioned;
import dev.quorate.sdk.WriteOptions;
import dev.quorate.simulation.check.History;
import dev.quorate.simulation.check.History.Evidence;
import dev.quorate.simulation.check.History.Intent;
import dev.quorate.simulation.check.History.Seen;
import dev.quorate.simulation.check.History.Write;
import dev.quorate.testing.Patience;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.UnaryOperator;

/**
 * Concurrent clients, each with its own SDK client and thread. Each makes one operation after the other and records requests and answers. There are
 * three kinds of keys:
 *
 * <ul>
 *   <li>careful ones, always written with the context of a read: every acknowledged write must be found, or a write that superseded it;
 *   <li>careless ones, sometimes written without a context: such a write may replace all that began before it ended or a read showed it. It must replace
 *       all that was acknowledged before it began if it is a delete, or reports {@code overwrote};
 *   <li>sets, to which {@code update} adds elements: no acknowledged element may be missing.
 * </ul>
 *
 * After a number of writes, a new key replaces each key, since the time to check a key grows with the cube of its history.
 */
public final class Load implements AutoCloseable {
    public static final int REPLICAS = 3;
    public static final int QUORUM = 2;

    private static final int CAREFUL_KEYS = 20;
    private static final int CARELESS_KEYS = 10;
    private static final int SETS = 6;
    private static final int WRITES_PER_KEY = 100;

    private static final int WRITES_TO_BE_SERVED = 8;

    /** Gives each load its own keys, so that several can use one cluster in turn. */
    private static final AtomicInteger LOADS = new AtomicInteger();

    /** A request that had no answer. */
    public record Failed(long beganNanos, long endedNanos, String client, String request, QuorateException failure) {}

    /** A key under load, with the number of writes it has had. */
    private record Live(String name, AtomicInteger writes) {}

    private final History history = new History(Evidence.BLACK_BOX, REPLICAS);
    private final List<QuorateClient> clients = new CopyOnWriteArrayList<>();
    private final String prefix = "load" + LOADS.incrementAndGet() + "-";
    private final List<Client> working = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicBoolean over = new AtomicBoolean();
    private final Queue<Throwable> defects = new ConcurrentLinkedQueue<>();
    private final Queue<Failed> failures = new ConcurrentLinkedQueue<>();
    private final LongAdder operations = new LongAdder();
    private final AtomicReferenceArray<Live> keys = new AtomicReferenceArray<>(CAREFUL_KEYS + CARELESS_KEYS + SETS);
    private final Set<String> historyKeys = ConcurrentHashMap.newKeySet();
    private final Set<String> setKeys = ConcurrentHashMap.newKeySet();
    private final Set<String> added = ConcurrentHashMap.newKeySet();
    private final Set<String> refused = ConcurrentHashMap.newKeySet();
    private final Set<String> attempted = ConcurrentHashMap.newKeySet();
    private final AtomicInteger mostSiblings = new AtomicInteger();

    private final Budget budget;
    private final Pace pace;
    private final AtomicInteger reconnected = new AtomicInteger();
    private final ReadOptions reads;
    private final WriteOptions writes;
    private final WriteOptions blindWrites;
    private volatile UnaryOperator<QuorateClient.Builder> credentials;
    private volatile boolean connected;
    private volatile int level;

    private Load(
            Budget budget,
            UnaryOperator<QuorateClient.Builder> credentials,
            int clients,
            ReadOptions reads,
            WriteOptions writes) {
        this.budget = budget;
        this.pace = new Pace(clients);
        this.reads = reads;
        this.writes = writes;
        this.blindWrites = writes.withCarryContext(false);
        this.credentials = credentials;
    }

    /**
     * Writes the first values and starts the clients. Returns when all are served.
     *
     * @param seeds the first nodes of the clients, used in turn
     */
    static Load start(Cluster cluster, List<String> seeds, int clients, Budget budget) {
        return start(
                new Load(
                        budget,
                        cluster::authorize,
                        clients,
                        ReadOptions.DEFAULT.withR(QUORUM),
                        WriteOptions.DEFAULT.withW(QUORUM)),
                cluster,
                seeds,
                clients);
    }

    /** The same with the bucket's R and W, for a cluster whose replicas grow. Every strict read must meet every strict write. */
    public static Load startWithDefaults(Cluster cluster, int clients, Budget budget) {
        return start(
                new Load(budget, cluster::authorize, clients, ReadOptions.DEFAULT, WriteOptions.DEFAULT),
                cluster,
                List.of(cluster.seeds()),
                clients);
    }

    private static Load start(Load load, Cluster cluster, List<String> seeds, int clients) {
        try {
            load.followTheLevelOf(cluster);
            for (int i = 0; i < clients; i++) {
                Client one = load.new Client("c" + i, seeds.get(i % seeds.size()), new Random(Trial.SEED * 1_000 + i));
                load.working.add(one);
                load.threads.add(new Thread(one, "client-" + i));
            }
            Client first = load.new Client("seeder", seeds.get(0), new Random(Trial.SEED));
            for (int slot = 0; slot < load.keys.length(); slot++) {
                int empty = slot;
                await("a first key " + slot).until(() -> {
                    first.replaceKey(empty, 0);
                    return load.keys.get(empty) != null;
                });
            }
            first.client.close();
            load.threads.forEach(Thread::start);
            load.serveAll("the clients connect");
            // The nodes have just started, and hundreds of TLS handshakes may keep them busy for seconds. The history
            // keeps these requests.
            load.failures.clear();
            load.connected = true;
            return load;
        } catch (RuntimeException | Error failed) {
            load.close();
            throw failed;
        }
    }

    /** The writes that begin from now on are held to the promises of the level that all living nodes have. Call it after an upgrade. */
    public void followTheLevelOf(Cluster cluster) {
        int lowest = cluster.nodes().stream()
                .filter(ClusterNode::alive)
                .mapToInt(node -> node.cluster().getLevel())
                .min()
                .orElseThrow();
        history.levelIs(lowest);
        level = lowest;
    }

    boolean isPromised(Feature feature) {
        return level >= feature.level();
    }

    /**
     * Waits until every client has begun a number of writes and got their acknowledgements. A failure makes its client begin again, unless {@link Starvation}
     * explains it. Fails as soon as a client has exceeded its budget.
     */
    public void serveAll(String when) {
        serveAll(when, () -> {});
    }

    /** @param meanwhile waits for other clients */
    void serveAll(String when, Runnable meanwhile) {
        working.forEach(Client::demandService);
        pace.wake();
        meanwhile.run();
        for (Client client : working) {
            await(client.name + " is served: " + when)
                    .untilAsserted(() -> assertThat(client.isServed() || hasFailed())
                            .as("served; the last failure was %s", client.lastFailure)
                            .isTrue());
        }
        assertNoDefect();
        pace.burst();
    }

    /** Waits until the clients have completed so many more operations. */
    void goOnFor(int more) {
        long enough = operations() + more;
        atFullSpeed(() -> await(more + " more operations").until(() -> operations() >= enough || hasFailed()));
        assertNoDefect();
    }

    private boolean hasFailed() {
        return !defects.isEmpty() || budget.isExceeded();
    }

    /** The clients make only short pauses while this runs. */
    public void atFullSpeed(Runnable waiting) {
        pace.quicken();
        try {
            waiting.run();
        } finally {
            pace.relax();
        }
    }

    /** Each client closes its connections between two operations, and goes on with these credentials. */
    void reconnect(UnaryOperator<QuorateClient.Builder> with) {
        reconnected.set(0);
        credentials = with::apply;
        await("all clients have reconnected").until(() -> reconnected.get() == threads.size() || !defects.isEmpty());
    }

    public long operations() {
        return operations.sum();
    }

    public List<Failed> failures() {
        return List.copyOf(failures);
    }

    /** All keys that were ever written. */
    public List<String> keys() {
        Set<String> all = new TreeSet<>(historyKeys);
        all.addAll(setKeys);
        return List.copyOf(all);
    }

    public History history() {
        return history;
    }

    int mostSiblings() {
        return mostSiblings.get();
    }

    /** Waits until every client has finished its operation. */
    public void stop() throws InterruptedException {
        over.set(true);
        pace.quicken();
        for (Thread thread : threads) {
            thread.join(Patience.LIMIT.toMillis());
            if (thread.isAlive()) {
                throw new AssertionError(thread.getName() + " hangs: " + List.of(thread.getStackTrace()));
            }
        }
        assertNoDefect();
    }

    private void assertNoDefect() {
        budget.check();
        for (Throwable defect : defects) {
            throw new AssertionError("a client ended with " + defect, defect);
        }
    }

    /** Reads every key that was ever written, for the history; returns the errors found in sets. */
    public List<String> readEverything(String seeds, int r, boolean last) {
        List<String> wrong = new ArrayList<>();
        ReadOptions options = ReadOptions.DEFAULT.withR(r);
        try (QuorateClient client = credentials
                .apply(QuorateClient.builder().seeds(seeds).requestTimeout(Trial.TIMEOUT))
                .build()) {
            Bucket<String> values = client.bucket("default", Codec.utf8());
            for (String key : new TreeSet<>(historyKeys)) {
                long invoked = System.nanoTime();
                Versioned<String> found = Starvation.outlast(() -> values.get(key, options));
                history.read(key, "reader", r, invoked, System.nanoTime(), last, valuesOf(found));
            }
            Bucket<Set<String>> sets = sets(client);
            Set<String> found = new TreeSet<>();
            for (String key : new TreeSet<>(setKeys)) {
                found.addAll(Starvation.outlast(() -> sets.get(key, options)).orElse(Set.of()));
            }
            for (String element : new TreeSet<>(added)) {
                if (!found.contains(element)) {
                    wrong.add("lost: " + element + " was added and acknowledged");
                }
            }
            for (String element : found) {
                if (!attempted.contains(element)) {
                    wrong.add("invented: " + element);
                }
                if (refused.contains(element)) {
                    wrong.add("refused with nothing written, and there: " + element);
                }
            }
        }
        return wrong;
    }

    @Override
    public void close() {
        over.set(true);
        threads.forEach(Thread::interrupt);
        clients.forEach(QuorateClient::close);
    }

    private static Bucket<Set<String>> sets(QuorateClient client) {
        Codec<String> text = Codec.utf8();
        Codec<Set<String>> codec = Codec.of(
                set -> text.encode(String.join(" ", set)),
                bytes -> bytes.length == 0
                        ? new TreeSet<>()
                        : new TreeSet<>(List.of(text.decode(bytes).split(" "))));
        return client.bucket("default", codec, Resolver.merging((left, right) -> {
            Set<String> union = new TreeSet<>(left);
            union.addAll(right);
            return union;
        }));
    }

    private static void acknowledged(Write write, Report report) {
        // First, because other clients look at the write as soon as it counts as acknowledged.
        write.acknowledgedByOwners(owners(report));
        // Below level 12, an answer without this flag may be that of a retry, whose first attempt has written twice.
        if (report.overwrote()) {
            write.reported(true, report.rewritten());
        }
        write.acknowledged(System.nanoTime(), report.nodes());
    }

    private static int owners(Report report) {
        return report.strict() ? QUORUM : report.primaries();
    }

    private static List<String> valuesOf(Versioned<String> answer) {
        return answer.siblings().stream().map(Sibling::value).toList();
    }

    /** One of the concurrent clients. */
    private final class Client implements Runnable {
        private final String name;
        private final String seeds;
        private final Random random;
        private UnaryOperator<QuorateClient.Builder> inUse;
        private QuorateClient client;
        private Bucket<String> values;
        private Bucket<Set<String>> sets;
        private int additions;
        private volatile Failed lastFailure;

        /** Changed under the lock of this client, like {@link #stepCounts}. */
        private volatile int writesOwed;

        /** Whether the present step began after the last demand for service. */
        private boolean stepCounts;

        Client(String name, String seeds, Random random) {
            this.name = name;
            this.seeds = seeds;
            this.random = random;
            connect();
        }

        private void connect() {
            inUse = credentials;
            client = inUse.apply(QuorateClient.builder().seeds(seeds).requestTimeout(Trial.TIMEOUT))
                    .build();
            clients.add(client);
            values = client.bucket("default", Codec.utf8());
            sets = sets(client);
        }

        synchronized void demandService() {
            writesOwed = WRITES_TO_BE_SERVED;
            stepCounts = false;
        }

        boolean isServed() {
            return writesOwed == 0;
        }

        private synchronized void beginStep() {
            stepCounts = true;
        }

        private synchronized void wrote() {
            if (stepCounts && !isServed()) {
                writesOwed--;
            }
        }

        private synchronized void failed(Failed failure) {
            failures.add(failure);
            lastFailure = failure;
            if (!isServed() && !Starvation.explains(failure.failure())) {
                demandService();
            }
        }

        @Override
        public void run() {
            try {
                while (!over.get()) {
                    if (inUse != credentials) {
                        client.close();
                        connect();
                        reconnected.incrementAndGet();
                    }
                    long beganNanos = System.nanoTime();
                    beginStep();
                    step();
                    pace.pause(random, Duration.ofNanos(System.nanoTime() - beganNanos), this::isServed);
                }
            } catch (InterruptedException closed) {
                Thread.currentThread().interrupt();
            } catch (RuntimeException | Error defect) {
                defects.add(defect);
            }
        }

        private void step() {
            int slot = random.nextInt(keys.length());
            Live key = keys.get(slot);
            int dice = random.nextInt(100);
            if (slot >= CAREFUL_KEYS + CARELESS_KEYS) {
                attempt("add to " + key.name(), () -> add(key.name()));
                key.writes().incrementAndGet();
            } else if (dice < 25) {
                attempt("get " + key.name(), () -> read(key.name()));
            } else if (slot >= CAREFUL_KEYS && dice < 60) {
                write(key, null, dice < 30);
            } else {
                attempt("get " + key.name(), () -> write(key, read(key.name()), dice < 40));
            }
            if (key.writes().get() >= WRITES_PER_KEY) {
                replaceKey(
                        slot, Integer.parseInt(key.name().substring(key.name().indexOf('.') + 1)) + 1);
            }
        }

        /** The result of a read, and the writes that its context covers. */
        private record Known(Versioned<String> answer, Seen seen) {}

        private Known read(String key) {
            long invoked = System.nanoTime();
            Versioned<String> answer = values.get(key, reads);
            List<String> found = valuesOf(answer);
            mostSiblings.accumulateAndGet(found.size(), Math::max);
            // A fallback need not have the writes that owners acknowledged.
            int owners = owners(answer.report());
            return new Known(
                    answer,
                    history.read(key, name, owners, invoked, System.nanoTime(), false, found)
                            .seen());
        }

        /** @param known null to write without a context */
        private void write(Live key, Known known, boolean delete) {
            boolean blind = known == null || known.answer().context().isEmpty();
            Write write = history.invoke(
                    new Intent(key.name(), name, delete, blind ? null : known.seen(), QUORUM, true), System.nanoTime());
            key.writes().incrementAndGet();
            boolean mustRemoveAll = delete && known == null && isPromised(Feature.MAJORITY_REMOVALS);
            attempt((delete ? "delete " : "put ") + key.name(), () -> {
                try {
                    Versioned<String> answer = send(key.name(), write.value(), known, delete);
                    if (mustRemoveAll) {
                        write.reported(true, answer.report().rewritten());
                    }
                    acknowledged(write, answer.report());
                    wrote();
                } catch (QuorateException failure) {
                    if (!failure.outcomeUnknown()) {
                        write.refused(System.nanoTime());
                    }
                    throw failure;
                }
            });
        }

        private Versioned<String> send(String key, String value, Known known, boolean delete) {
            byte[] bytes = Codec.utf8().encode(key);
            if (delete) {
                return known == null ? values.delete(bytes, blindWrites) : values.delete(bytes, known.answer(), writes);
            }
            return known == null
                    ? values.put(bytes, value, blindWrites)
                    : values.put(bytes, known.answer().with(value), writes);
        }

        private void add(String key) {
            String element = key + "/" + name + "/" + additions++;
            attempted.add(element);
            try {
                sets.update(
                        Codec.utf8().encode(key),
                        old -> {
                            Set<String> more = old == null ? new TreeSet<>() : new TreeSet<>(old);
                            more.add(element);
                            return more;
                        },
                        reads,
                        writes);
                added.add(element);
                wrote();
            } catch (QuorateException failure) {
                if (!failure.outcomeUnknown()) {
                    refused.add(element);
                }
                throw failure;
            }
        }

        private void attempt(String request, Runnable operation) {
            long began = System.nanoTime();
            try {
                operation.run();
                operations.increment();

            } catch (QuorateException failure) {
                if (!over.get() || failure.reason() != QuorateException.Reason.CLIENT_CLOSED) {
                    Failed failed = new Failed(began, System.nanoTime(), name, request, failure);
                    failed(failed);
                    if (connected) {
                        budget.chargeAndBackOff(name, failed);
                    }
                }
            }
        }

        /**
         * Replaces a used key with a new one. It is written once before other clients use it, so that their reads return a context. Otherwise, its
         * first writers could replace each other's values, and the check would have to allow that.
         */
        private void replaceKey(int slot, int generation) {
            Live used = keys.get(slot);
            boolean set = slot >= CAREFUL_KEYS + CARELESS_KEYS;
            String kind = set ? "set" : slot < CAREFUL_KEYS ? "careful" : "careless";
            Live fresh = new Live(prefix + kind + slot + "." + generation, new AtomicInteger());
            if (set) {
                setKeys.add(fresh.name());
                keys.compareAndSet(slot, used, fresh);
                return;
            }
            Write first = history.invoke(new Intent(fresh.name(), name, false, null, QUORUM, true), System.nanoTime());
            attempt("put " + fresh.name(), () -> {
                Versioned<String> answer = values.put(Codec.utf8().encode(fresh.name()), first.value(), blindWrites);
                acknowledged(first, answer.report());
                historyKeys.add(fresh.name());
                keys.compareAndSet(slot, used, fresh);
            });
        }
    }
}
