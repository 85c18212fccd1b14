package dev.quorate.integration.datacenters;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.benchmarks.report.Latencies;
import dev.quorate.integration.load.Budget;
import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.SteadyRate;
import dev.quorate.integration.load.Trial;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.HdrHistogram.Histogram;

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
    private final AtomicInteger acknowledged = new AtomicInteger();
    private volatile Set<String> keysOfPeriod = ConcurrentHashMap.newKeySet();
    private int failuresTaken;

    /** The answers in some time. */
    record Period(long writes, Latencies latencies, Set<String> keys, List<Throwable> failures) {
        void judge(String what) {
            assertThat(failures).as(what).allMatch(Starvation::explains);
            Budget.judgeShare(what, failures.size(), writes);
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
        operations = new SteadyRate(second -> perSecond, mostInFlight, number -> write());
        operations.start();
    }

    private CompletableFuture<?> write() {
        int number = random.nextInt(keys);
        String key = (number % SHARED_ONE_IN == 0 ? "shared" : site) + number;
        return bucket.putAsync(key, "%-100s".formatted(site + System.nanoTime()))
                .thenRun(() -> {
                    keysOfPeriod.add(key);
                    acknowledged.incrementAndGet();
                    written.add(key);
                });
    }

    Bucket<String> bucket() {
        return bucket;
    }

    int acknowledged() {
        return acknowledged.get();
    }

    /** The answers since the last call. */
    Period take() {
        Set<String> changed = keysOfPeriod;
        keysOfPeriod = ConcurrentHashMap.newKeySet();
        Histogram nanos = operations.take().service();
        List<Throwable> failures =
                operations.failures().stream().skip(failuresTaken).toList();
        failuresTaken += failures.size();
        return new Period(nanos.getTotalCount(), Latencies.of(nanos), changed, failures);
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
