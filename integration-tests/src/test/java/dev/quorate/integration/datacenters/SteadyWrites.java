package dev.quorate.integration.datacenters;

import dev.quorate.integration.load.SteadyRate;
import dev.quorate.integration.load.Trial;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Writes to one cluster at a fixed rate, as long as fewer than a given number of writes await their answers. Keys repeat, and one in a hundred is written in the other clusters too. */
final class SteadyWrites implements AutoCloseable {
    private static final int SHARED_ONE_IN = 100;

    private final String site;
    private final int keys;
    private final QuorateClient client;
    private final Bucket<String> bucket;
    private final Random random = new Random(Trial.SEED);
    private final SteadyRate operations;
    private final Set<String> written = ConcurrentHashMap.newKeySet();
    private volatile Period period = new Period();
    private int failuresTaken;

    /** The answers in some time. */
    record Period(Queue<Long> nanos, Set<String> keys, List<Throwable> failures) {
        Period() {
            this(new ConcurrentLinkedQueue<>(), ConcurrentHashMap.newKeySet(), new ArrayList<>());
        }
    }

    SteadyWrites(Site site, int perSecond, int mostInFlight, int keys) {
        this.site = site.name();
        this.keys = keys;
        client = QuorateClient.builder()
                .seeds(site.cluster().seeds())
                .requestTimeout(Trial.TIMEOUT)
                .build();
        bucket = client.bucket("default", Codec.utf8());
        operations = new SteadyRate(mostInFlight);
        operations.start(second -> perSecond, Duration.ZERO, number -> write());
    }

    private CompletableFuture<?> write() {
        int number = random.nextInt(keys);
        String key = (number % SHARED_ONE_IN == 0 ? "shared" : site) + number;
        long beganNanos = System.nanoTime();
        return bucket.putAsync(key, "%-100s".formatted(site + beganNanos)).thenRun(() -> {
            Period now = period;
            now.nanos().add(System.nanoTime() - beganNanos);
            now.keys().add(key);
            written.add(key);
        });
    }

    Bucket<String> bucket() {
        return bucket;
    }

    /** The number of acknowledged writes since the last {@link #take}. */
    int acknowledged() {
        return period.nanos().size();
    }

    /** The answers since the last call. */
    Period take() {
        Period ended = period;
        period = new Period();
        operations.failures().stream().skip(failuresTaken).forEach(ended.failures()::add);
        failuresTaken += ended.failures().size();
        return ended;
    }

    /** Waits for the last answers; returns all keys that were written. */
    List<String> stop() {
        operations.stop();
        return List.copyOf(written);
    }

    @Override
    public void close() {
        try (client) {
            operations.stop();
        }
    }
}
