package dev.quorate.integration.ring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.load.Starvation;
import dev.quorate.integration.load.SteadyRate;
import dev.quorate.integration.load.Trial;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.Outcome;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.ReadOptions;
import dev.quorate.sdk.Sibling;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.DoubleUnaryOperator;

/** Half reads and half writes at a rate that may change with time. */
final class PacedLoad implements AutoCloseable {
    private static final int MOST_IN_FLIGHT = 32;
    private static final int KEYS_PER_READ = 500;

    private final QuorateClient client;
    private final Bucket<String> bucket;
    private final SteadyRate operations;
    private final Queue<String> written = new ConcurrentLinkedQueue<>();

    /**
     * @param rate operations a second, by the seconds since the start
     * @param hasHotKey whether all reads are of one key
     */
    PacedLoad(String seeds, String bucketName, DoubleUnaryOperator rate, boolean hasHotKey) {
        client = QuorateClient.builder()
                .seeds(seeds)
                .requestTimeout(Trial.TIMEOUT)
                .build();
        bucket = client.bucket(bucketName, Codec.utf8());
        operations = new SteadyRate(
                rate,
                MOST_IN_FLIGHT,
                number -> number % 2 == 0
                        ? write("k" + number / 2)
                        : bucket.getAsync(hasHotKey ? "k0" : "k" + number / 4));
        operations.start();
    }

    private CompletableFuture<?> write(String key) {
        return bucket.putAsync(key, key).thenRun(() -> written.add(key));
    }

    /** Ends the load, and checks that hardly any operation has failed, and that every write is there. */
    void judge() {
        operations.stop();
        List<String> keys = List.copyOf(written);
        System.out.println(keys.size() + " writes, " + operations.failures().size() + " failed operations");
        for (int from = 0; from < keys.size(); from += KEYS_PER_READ) {
            List<String> some = keys.subList(from, Math.min(keys.size(), from + KEYS_PER_READ));
            var found = Starvation.outlast(() -> {
                var outcomes = bucket.multiGet(some, ReadOptions.DEFAULT);
                outcomes.values().forEach(Outcome::orElseThrow);
                return outcomes;
            });
            assertThat(found)
                    .hasSameSizeAs(some)
                    .allSatisfy(
                            (key, outcome) -> assertThat(outcome.orElseThrow().siblings())
                                    .extracting(Sibling::value)
                                    .containsExactly(key));
        }
        operations.judge("the paced load");
    }

    @Override
    public void close() {
        try (client) {
            operations.stop();
        }
    }
}
