package dev.quorate.integration.datacenters;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.load.Trial;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.testing.Patience;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Writes to one cluster at a fixed rate, as long as fewer than a given number of writes await their answers. Keys repeat, and one in a hundred is written in the other clusters too. */
final class SteadyWrites implements AutoCloseable {
    private static final int SHARED_ONE_IN = 100;

    private final String site;
    private final int keys;
    private final QuorateClient client;
    private final Bucket<String> bucket;
    private final Random random = new Random(Trial.SEED);
    private final int mostInFlight;
    private final Semaphore room;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ScheduledFuture<?> writing;
    private final Set<String> written = ConcurrentHashMap.newKeySet();
    private volatile Period period = new Period();

    /** The answers in some time. */
    record Period(Queue<Long> nanos, Set<String> keys, Queue<Throwable> failures) {
        Period() {
            this(new ConcurrentLinkedQueue<>(), ConcurrentHashMap.newKeySet(), new ConcurrentLinkedQueue<>());
        }
    }

    SteadyWrites(Site site, int perSecond, int mostInFlight, int keys) {
        this.site = site.name();
        this.keys = keys;
        this.mostInFlight = mostInFlight;
        room = new Semaphore(mostInFlight);
        client = QuorateClient.builder()
                .seeds(site.cluster().seeds())
                .requestTimeout(Trial.TIMEOUT)
                .build();
        bucket = client.bucket("default", Codec.utf8());
        writing = timer.scheduleAtFixedRate(this::write, 0, 1_000_000 / perSecond, TimeUnit.MICROSECONDS);
    }

    private void write() {
        int number = random.nextInt(keys);
        String key = (number % SHARED_ONE_IN == 0 ? "shared" : site) + number;
        long beganNanos = System.nanoTime();
        room.acquireUninterruptibly();
        var unused = bucket.putAsync(key, "%-100s".formatted(site + beganNanos)).whenComplete((answer, failure) -> {
            Period now = period;
            if (failure == null) {
                now.nanos().add(System.nanoTime() - beganNanos);
                now.keys().add(key);
                written.add(key);
            } else {
                now.failures().add(failure instanceof CompletionException ? failure.getCause() : failure);
            }
            room.release();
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
        return ended;
    }

    /** Waits for the last answers; returns all keys that were written. */
    List<String> stop() throws InterruptedException {
        assertThat(writing.cancel(false)).as("%s was written to the end", site).isTrue();
        timer.shutdown();
        assertThat(timer.awaitTermination(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS)
                        && room.tryAcquire(mostInFlight, Patience.LIMIT.toSeconds(), TimeUnit.SECONDS))
                .as("all writes are answered")
                .isTrue();
        return List.copyOf(written);
    }

    @Override
    public void close() {
        timer.shutdownNow();
        client.close();
    }
}
