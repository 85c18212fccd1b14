package dev.quorate.integration.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.load.Starvation;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.Sibling;
import dev.quorate.sdk.WriteOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * Writes to a bucket of each type but {@code siblings} until it is judged. Every key is written once, so no later write can hide a lost one. Only a busy
 * machine may fail a write.
 */
final class TypedWrites implements AutoCloseable {

    /** Leaves the processor to the nodes that start. */
    private static final long PAUSE_MILLIS = 150;

    /** On a slow machine the pause grows to so many times the duration of the last writes. */
    private static final int PAUSE_IN_ROUNDS = 4;

    private static final long LONGEST_PAUSE_MILLIS = 1_000;

    private final Bucket<String> latest;
    private final Bucket<String> linearizable;
    private final Bucket<String> counters;
    private final Bucket<String> sets;
    private final FutureTask<List<Integer>> writer = new FutureTask<>(this::writeUntilStopped);
    private volatile boolean stopped;

    private TypedWrites(QuorateClient client) {
        latest = client.bucket("latest", Codec.utf8());
        linearizable = client.bucket("linearizable", Codec.utf8());
        counters = client.bucket("counter", Codec.utf8());
        sets = client.bucket("set", Codec.utf8());
    }

    /** Creates the buckets, which have the names of their types. */
    static TypedWrites start(Cluster cluster, QuorateClient client) {
        for (String type : List.of("latest", "linearizable", "counter", "set")) {
            cluster.createBucket(type, "--type", type);
        }
        TypedWrites writes = new TypedWrites(client);
        new Thread(writes.writer, "typed-writes").start();
        return writes;
    }

    /** Returns the numbers of the keys that all buckets have acknowledged. */
    private List<Integer> writeUntilStopped() throws InterruptedException {
        List<Integer> written = new ArrayList<>();
        for (int number = 0; !stopped; number++) {
            String key = "once" + number;
            long beganNanos = System.nanoTime();
            try {
                latest.put(key, key);
                linearizable.put(key, key);
                counters.increment(key, number + 1);
                sets.updateSet(key, List.of(key), List.of(), WriteOptions.DEFAULT);
                written.add(number);
            } catch (QuorateException failure) {
                if (!Starvation.explains(failure)) {
                    throw failure;
                }
            }
            long tookMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos);
            Thread.sleep(Math.min(LONGEST_PAUSE_MILLIS, Math.max(PAUSE_MILLIS, PAUSE_IN_ROUNDS * tookMillis)));
        }
        return written;
    }

    /** Stops writing, and reads every key. */
    void judge() throws InterruptedException, ExecutionException {
        stopped = true;
        List<Integer> written = writer.get();
        assertThat(written).isNotEmpty();
        for (int number : written) {
            String key = "once" + number;
            assertThat(latest.get(key).value()).isEqualTo(key);
            assertThat(linearizable.get(key).value()).isEqualTo(key);
            assertThat(counters.get(key).value()).as(key).isEqualTo(String.valueOf(number + 1));
            assertThat(sets.get(key).siblings()).extracting(Sibling::value).containsExactly(key);
        }
    }

    @Override
    public void close() {
        stopped = true;
    }
}
