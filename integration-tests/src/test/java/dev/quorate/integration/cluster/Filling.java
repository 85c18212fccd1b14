package dev.quorate.integration.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.load.Budget;
import dev.quorate.integration.load.Starvation;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.WriteOptions;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;

/** Writes additional data, which the load does not use. */
public final class Filling {
    private static final int MOST_IN_FLIGHT = 128;

    /** A fresh node on a busy machine refuses what has waited for half of its timeout. */
    private static final WriteOptions PATIENT = WriteOptions.DEFAULT.withTimeout(Duration.ofSeconds(20));

    private Filling() {}

    public static List<String> write(String test, Cluster cluster, int keys, String value) {
        List<String> names =
                IntStream.range(0, keys).mapToObj(key -> "filled-" + key).toList();
        write(test, cluster, names, value);
        return names;
    }

    public static void write(String test, Cluster cluster, List<String> keys, String value) {
        long began = System.nanoTime();
        Semaphore room = new Semaphore(MOST_IN_FLIGHT);
        Map<String, Throwable> failures = new ConcurrentHashMap<>();
        try (QuorateClient client = cluster.client()) {
            Bucket<String> bucket = client.bucket("default", Codec.utf8());
            for (String key : keys) {
                room.acquireUninterruptibly();
                CompletableFuture<Void> written = bucket.putAsync(key.getBytes(StandardCharsets.UTF_8), value, PATIENT)
                        .handle((done, failure) -> {
                            if (failure != null) {
                                failures.put(
                                        key, failure instanceof CompletionException ? failure.getCause() : failure);
                            }
                            room.release();
                            return null;
                        });
                assertThat(written).isNotCompletedExceptionally();
            }
            room.acquireUninterruptibly(MOST_IN_FLIGHT);
            assertThat(failures.values()).as("failures of writes").allMatch(Starvation::explains);
            // One stall fails all writes in flight together.
            Budget.judgeCount(
                    test + ", failed writes of the filling",
                    failures.size(),
                    Math.max(MOST_IN_FLIGHT, keys.size() / 100));
            failures.keySet().forEach(key -> Starvation.outlast(() -> bucket.put(key, value, PATIENT)));
        }
        System.out.printf(
                "%s: %d keys of %d bytes written in %.1f s%n",
                test, keys.size(), value.length(), (System.nanoTime() - began) / 1e9);
    }
}
