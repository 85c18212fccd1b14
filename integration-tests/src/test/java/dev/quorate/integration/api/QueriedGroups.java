package dev.quorate.integration.api;

import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.load.Budget;
import dev.quorate.integration.load.Repetitions;
import dev.quorate.integration.load.Trial;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QueryOptions;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.ScanEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Clients that page through groups in both directions, while others add, overwrite and delete keys there. Each query is compared with what the writers
 * were told: a key that lived throughout comes exactly once and in order, and one that was deleted before does not come.
 */
final class QueriedGroups implements AutoCloseable {
    private static final int GROUPS_OF_A_BUCKET = 6;
    private static final int FIRST_KEYS = 60;
    private static final int KEY_NUMBERS = 2 * FIRST_KEYS;
    private static final int CLIENTS_OF_A_KIND = 3;
    private static final int DELETES_OF_A_PHASE = 80;
    private static final int QUERIES_OF_A_PHASE = 100;

    /** While the test waits for nodes, clients at full speed would take the processor from them. */
    private static final Duration SLOW_PAUSE = Duration.ofMillis(100);

    /** What the writers know about the keys of one group. Keys only enter these sets, in this order. */
    private record Group(
            String bucket,
            String prefix,
            Set<String> putBegun,
            Set<String> put,
            Set<String> deleteBegun,
            Set<String> deleted) {
        Group(String bucket, String prefix) {
            this(
                    bucket,
                    prefix,
                    ConcurrentHashMap.newKeySet(),
                    ConcurrentHashMap.newKeySet(),
                    ConcurrentHashMap.newKeySet(),
                    ConcurrentHashMap.newKeySet());
        }

        String key(int number) {
            return prefix + String.format("%03d", number);
        }
    }

    private final List<Group> groups = new ArrayList<>();
    // Keys that are written only at the start, so that no late put can bring them back.
    private final Queue<Map.Entry<Group, String>> doomed = new ConcurrentLinkedQueue<>();
    private final List<QuorateClient> clients = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> running = new ArrayList<>();
    private final Queue<String> problems = new ConcurrentLinkedQueue<>();
    private final AtomicInteger deletesAllowed = new AtomicInteger();
    private final AtomicInteger queries = new AtomicInteger();
    private final Budget budget = new Budget("QueryIT");
    private final AtomicInteger writes = new AtomicInteger();
    private volatile boolean awaited;
    private volatile boolean stopped;

    private QueriedGroups() {}

    /** The buckets need the separator "/" and strict writes. */
    static QueriedGroups start(Cluster cluster, List<String> buckets) {
        QueriedGroups load = new QueriedGroups();
        try {
            for (int number = 0; number < CLIENTS_OF_A_KIND; number++) {
                load.clients.add(cluster.client());
            }
            load.fill(buckets);
            for (QuorateClient client : load.clients) {
                load.repeat(client, load::write);
                load.repeat(client, load::query);
            }
            return load;
        } catch (RuntimeException failed) {
            load.close();
            throw failed;
        }
    }

    /** Of four numbers, the first lasts, the third is deleted at some time, and the others are added later. */
    private void fill(List<String> buckets) {
        List<Map.Entry<Group, String>> toDelete = new ArrayList<>();
        for (String bucket : buckets) {
            for (int number = 0; number < GROUPS_OF_A_BUCKET; number++) {
                Group group = new Group(bucket, "chat" + number + "/");
                for (int key = 0; key < KEY_NUMBERS; key += 2) {
                    group.putBegun.add(group.key(key));
                    if (key % 4 == 2) {
                        toDelete.add(Map.entry(group, group.key(key)));
                    }
                }
                writeAll(
                        List.copyOf(group.putBegun),
                        key -> bucketOf(clients.get(0), group).putAsync(key, key));
                group.put.addAll(group.putBegun);
                groups.add(group);
            }
        }
        Collections.shuffle(toDelete, new Random(Trial.SEED));
        doomed.addAll(toDelete);
    }

    /** Repeats the writes that a stalled node refuses. Each must have the same effect if it is applied twice. */
    static void writeAll(List<String> keys, Function<String, CompletableFuture<?>> write) {
        for (int first = 0; first < keys.size(); first += Trial.IN_FLIGHT) {
            Set<String> left = ConcurrentHashMap.newKeySet();
            left.addAll(keys.subList(first, Math.min(keys.size(), first + Trial.IN_FLIGHT)));
            Repetitions.despite(
                    "a batch of writes",
                    () -> CompletableFuture.allOf(List.copyOf(left).stream()
                                    .map(key -> write.apply(key).thenRun(() -> left.remove(key)))
                                    .toArray(CompletableFuture<?>[]::new))
                            .join(),
                    CompletionException.class::isInstance);
        }
    }

    private static Bucket<String> bucketOf(QuorateClient client, Group group) {
        return client.bucket(group.bucket, Codec.utf8());
    }

    private void repeat(QuorateClient client, BiConsumer<QuorateClient, Random> operation) {
        Random random = new Random(Trial.SEED + running.size());
        running.add(threads.submit(() -> {
            while (!stopped) {
                operation.accept(client, random);
                if (!awaited) {
                    LockSupport.parkNanos(SLOW_PAUSE.toNanos());
                }
            }
        }));
    }

    private void write(QuorateClient client, Random random) {
        try {
            if (random.nextInt(4) == 0 && deletesAllowed.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
                Map.Entry<Group, String> next = doomed.remove();
                Group group = next.getKey();
                group.deleteBegun.add(next.getValue());
                bucketOf(client, group).delete(next.getValue());
                group.deleted.add(next.getValue());
            } else {
                Group group = groups.get(random.nextInt(groups.size()));
                int number = random.nextInt(KEY_NUMBERS);
                String key = group.key(number % 4 == 2 ? number + 1 : number);
                group.putBegun.add(key);
                bucketOf(client, group).put(key, key);
                group.put.add(key);
            }
            writes.incrementAndGet();
        } catch (QuorateException unknownOutcome) {
            // The key has only entered the set of those that were begun, so queries may show it or not.
            budget.chargeAndBackOff(Thread.currentThread().getName(), unknownOutcome);
        }
    }

    private void query(QuorateClient client, Random random) {
        Group group = groups.get(random.nextInt(groups.size()));
        boolean reverse = random.nextBoolean();
        List<String> putBefore = List.copyOf(group.put);
        List<String> deletedBefore = List.copyOf(group.deleted);
        List<String> got = new ArrayList<>();
        QueryOptions options = QueryOptions.DEFAULT.withReverse(reverse).withPageSize(5 + random.nextInt(30));
        while (!readsToTheEnd(bucketOf(client, group), group, options, got)) {
            if (stopped) {
                return;
            }
        }
        String what = (reverse ? "a reverse query of " : "a query of ") + group.bucket + " " + group.prefix;
        Comparator<String> order = reverse ? Comparator.reverseOrder() : Comparator.naturalOrder();
        if (!got.equals(got.stream().distinct().sorted(order).toList())) {
            problems.add(what + " gave keys out of order or twice: " + got);
        }
        report(
                what + " missed ",
                putBefore.stream()
                        .filter(key -> !group.deleteBegun.contains(key) && !got.contains(key))
                        .toList());
        report(
                what + " showed the deleted keys ",
                got.stream().filter(deletedBefore::contains).toList());
        report(
                what + " showed the unwritten keys ",
                got.stream().filter(key -> !group.putBegun.contains(key)).toList());
        queries.incrementAndGet();
    }

    /** Continues behind the keys that it has, as an application does after an error. Returns false after an error. */
    private boolean readsToTheEnd(Bucket<String> bucket, Group group, QueryOptions options, List<String> got) {
        try {
            for (ScanEntry<String> entry :
                    bucket.query(group.prefix, got.isEmpty() ? options : options.withAfter(got.get(got.size() - 1)))) {
                got.add(entry.key());
                if (!entry.key().equals(entry.versioned().value())) {
                    problems.add(
                            entry.key() + " has the value " + entry.versioned().value());
                }
            }
            return true;
        } catch (QuorateException failed) {
            budget.chargeAndBackOff(Thread.currentThread().getName(), failed);
            return false;
        }
    }

    private void report(String problem, List<String> keys) {
        if (!keys.isEmpty()) {
            problems.add(problem + keys);
        }
    }

    /** Each phase gets a share of the deletes, so that they do not run out early. It may be called four times, also by {@link #goOn}. */
    void allowDeletes() {
        deletesAllowed.addAndGet(DELETES_OF_A_PHASE);
    }

    /** Waits until the writers have made the deletes of a phase, and the readers their queries. */
    void goOn(String phase) {
        allowDeletes();
        int enough = queries.get() + QUERIES_OF_A_PHASE;
        awaited = true;
        await(phase)
                .until(() -> queries.get() >= enough && deletesAllowed.get() == 0
                        || budget.isExceeded()
                        || running.stream().anyMatch(Future::isDone));
        awaited = false;
        System.out.printf("QueryIT: %s; %d queries and %d writes so far%n", phase, queries.get(), writes.get());
        budget.phase("after " + phase);
    }

    Budget budget() {
        return budget;
    }

    /** Ends the clients, and returns what was wrong with their queries. */
    List<String> finish() throws InterruptedException, ExecutionException {
        stopped = true;
        for (Future<?> client : running) {
            client.get();
        }
        return List.copyOf(problems);
    }

    @Override
    public void close() {
        stopped = true;
        threads.shutdownNow();
        clients.forEach(QuorateClient::close);
    }
}
