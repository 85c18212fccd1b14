package dev.quorate.integration.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.peer.OwnerOrder;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.sdk.Bucket;
import dev.quorate.sdk.Codec;
import dev.quorate.sdk.QuorateClient;
import dev.quorate.sdk.QuorateException;
import dev.quorate.sdk.Sibling;
import dev.quorate.sdk.WriteOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A sequential client that goes round all bucket types and all nodes. Each step writes and reads a new key whose first owner is that node, so every round meets
 * a faulty one, and no later write can hide a lost one. A step that fails is repeated with another key of the same owner.
 *
 * <p>After {@link #alsoRevise}, a step in a bucket of latest values, counters or sets also changes a lasting key of that owner, see {@link Revisions}.
 *
 * <p>The client has the default timeout. All its {@link Repetitions} then end before the keepalive of gRPC closes the connection to a frozen node, which would
 * hide a missing failover.
 */
public final class TypedWrites implements AutoCloseable {
    private static final String NAME = "the client of all types";
    private static final String SIBLINGS = "default";

    /** Their buckets have the same names. */
    private static final List<String> OTHER_TYPES = List.of("linearizable", "latest", "counter", "set");

    private static final List<String> REVISED_TYPES = List.of("latest", "counter", "set");

    /** Between two steps while no round is demanded. It leaves the processor to the nodes that start. */
    private static final long PAUSE_MILLIS = 100;

    private static final int MOST_CANDIDATES = 1_000_000;

    /** Keeps the keys of clients apart that use one cluster in turn. */
    private static final AtomicInteger NUMBERS = new AtomicInteger();

    private record Step(String bucket, String owner) {}

    /**
     * The key and its value are the same number.
     *
     * @param mayBeTwice only for a write of siblings that began below level 12
     */
    private record Written(String bucket, String key, boolean mayBeTwice) {}

    private final Cluster cluster;
    private final Budget budget;
    private final BooleanSupplier storesOnce;
    private final Consumer<Load.Failed> failures;
    private final QuorateClient client;
    private final List<Step> round = new ArrayList<>();
    private final List<Written> written = new ArrayList<>();
    private final Map<Step, Revisions> revised = new HashMap<>();
    private final FutureTask<Void> writer = new FutureTask<>(this::writeUntilStopped);
    private volatile int steps;
    private volatile int demandedSteps;
    private volatile boolean revises;
    private volatile boolean stopped;

    private TypedWrites(Cluster cluster, Budget budget, BooleanSupplier storesOnce, Consumer<Load.Failed> failures) {
        this.cluster = cluster;
        this.budget = budget;
        this.storesOnce = storesOnce;
        this.failures = failures;
        client = cluster.clientWithDefaults();
    }

    /** Creates a bucket of each type but {@code siblings}, with the name of its type. */
    public static void createBuckets(Cluster cluster) {
        OTHER_TYPES.forEach(type -> cluster.createBucket(type, "--type", type));
    }

    /** Needs {@link #createBuckets}. All nodes must keep their slots while it runs. */
    public static TypedWrites start(
            Cluster cluster, Budget budget, BooleanSupplier storesOnce, Consumer<Load.Failed> failures) {
        TypedWrites writes = new TypedWrites(cluster, budget, storesOnce, failures);
        Stream.concat(OTHER_TYPES.stream(), Stream.of(SIBLINGS))
                .forEach(bucket -> cluster.nodes().forEach(node -> writes.round.add(new Step(bucket, node.id()))));
        new Thread(writes.writer, "typed-writes").start();
        return writes;
    }

    void alsoRevise() {
        revises = true;
    }

    /** Waits for a whole round that begins after this call. */
    public void awaitRound() {
        demandedSteps = steps + 1 + round.size();
        await("a round of " + NAME).until(() -> steps >= demandedSteps || writer.isDone() || budget.isExceeded());
        budget.check();
        if (writer.isDone()) {
            stop();
        }
    }

    /** The first linearizable write of a new process loads much code, so it gets a long timeout. */
    private void warmUp() {
        Starvation.outlast(() -> client.bucket(SIBLINGS).get("absent"));
        await("the client knows the ring")
                .until(() -> round.stream()
                        .noneMatch(
                                step -> client.bucket(step.bucket).owners("any").isEmpty()));
        Bucket<String> bucket = client.bucket("linearizable", Codec.utf8());
        WriteOptions patient = WriteOptions.DEFAULT.withTimeout(Trial.TIMEOUT);
        cluster.nodes()
                .forEach(node -> Starvation.outlast(() -> bucket.put(newKeyAt(node.id(), bucket), "warm", patient)));
    }

    private Void writeUntilStopped() throws InterruptedException {
        warmUp();
        for (int done = 0; !stopped; steps = ++done) {
            Step step = round.get(done % round.size());
            String what = "a call in the bucket " + step.bucket + " whose first owner is " + step.owner;
            Repetitions.despite(what, () -> attempt(step, what), QuorateException.class::isInstance);
            if (done >= demandedSteps) {
                Thread.sleep(PAUSE_MILLIS);
            }
        }
        return null;
    }

    private Written attempt(Step step, String what) {
        Bucket<String> bucket = client.bucket(step.bucket, Codec.utf8());
        String key = newKeyAt(step.owner, bucket);
        Written write = new Written(step.bucket, key, step.bucket.equals(SIBLINGS) && !storesOnce.getAsBoolean());
        long beganNanos = System.nanoTime();
        try {
            switch (step.bucket) {
                case "counter" -> bucket.increment(key, Long.parseLong(key));
                case "set" -> bucket.add(key, key);
                default -> bucket.put(key, key);
            }
            written.add(write);
            assertHolds(client, write);
            if (revises && REVISED_TYPES.contains(step.bucket)) {
                revise(step, bucket);
            }
            return write;
        } catch (QuorateException failure) {
            Load.Failed failed = new Load.Failed(beganNanos, System.nanoTime(), NAME, what, failure);
            failures.accept(failed);
            budget.charge(NAME, failed);
            throw failure;
        }
    }

    /** A key is put back only if its calls succeed, so a new one follows a failure. */
    private void revise(Step step, Bucket<String> bucket) {
        Revisions key = Objects.requireNonNullElseGet(
                revised.remove(step), () -> new Revisions(step.bucket, newKeyAt(step.owner, bucket)));
        key.revise(client);
        revised.put(step, key);
    }

    /** A key with the draw 0 stays with its first owner as long as that node has any share. */
    private static String newKeyAt(String owner, Bucket<String> bucket) {
        return Stream.generate(() -> Integer.toString(NUMBERS.incrementAndGet()))
                .limit(MOST_CANDIDATES)
                .filter(key -> OwnerOrder.draw(Bytes.utf8(key)) == 0)
                .filter(key -> bucket.owners(key).get(0).startsWith(owner + " "))
                .findFirst()
                .orElseThrow(() -> new AssertionError(owner + " is the first owner of no key"));
    }

    private static void assertHolds(QuorateClient reader, Written write) {
        Stream<String> values = reader.bucket(write.bucket, Codec.utf8()).get(write.key).siblings().stream()
                .map(Sibling::value);
        assertThat(write.mayBeTwice ? values.distinct() : values)
                .as("%s", write)
                .containsExactly(write.key);
    }

    /** Waits for the last step, and throws what has ended the client. */
    public void stop() {
        stopped = true;
        try {
            writer.get();
        } catch (ExecutionException ended) {
            throw ended.getCause() instanceof AssertionError failed ? failed : new AssertionError(ended.getCause());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }

    /** Stops writing, and reads every key. */
    public void judge() {
        stop();
        try (QuorateClient reader = cluster.client()) {
            written.forEach(write -> assertHolds(reader, write));
            revised.values().forEach(key -> key.assertHolds(reader));
        }
    }

    @Override
    public void close() {
        stopped = true;
        writer.cancel(true);
        client.close();
    }
}
