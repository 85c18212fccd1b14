package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimRandom;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Takes leases in two linearizable buckets, and drops and creates those. In a restored cluster, each version must exceed all that the original gave out. */
final class FencingClient {
    /** Exists from the beginning. */
    static final String FOUNDED = "leases";

    private static final String CREATED = "later-leases";
    private static final List<String> BUCKETS = List.of(FOUNDED, CREATED);
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private final Stage stage;
    private final SimCluster cluster;
    private final SimRandom random;
    private final long highestOfOriginal;
    private long highest;

    /** @param highestOfOriginal 0 if the cluster is not restored */
    FencingClient(Stage stage, long highestOfOriginal) {
        this.stage = stage;
        this.cluster = stage.fleet().first();
        this.random = stage.world().random("fencing", 0);
        this.highestOfOriginal = highestOfOriginal;
    }

    long highestVersion() {
        return highest;
    }

    /** With its first change of a bucket, the ring also takes over the configured ones, as the ring of a server does when it is founded. */
    void createBuckets() {
        BUCKETS.forEach(this::awaitBucket);
    }

    void step() {
        String name = random.pick(BUCKETS);
        Bucket present = bucket(name);
        if (present == null) {
            create(name);
        } else if (random.chance(0.1)) {
            drop(present);
        } else {
            lease(name, () -> {});
        }
    }

    /** The healed cluster must give out leases, drop one bucket, and give out leases in its successor. */
    void renewABucket() {
        BUCKETS.forEach(this::awaitLease);
        String name = random.pick(BUCKETS);
        Bucket former = bucket(name);
        if (former != null) {
            stage.await(
                    "the drop of " + name,
                    () -> cluster.ring().latest().buckets().isDropped(former.id()),
                    () -> drop(former));
        }
        awaitLease(name);
    }

    private void awaitBucket(String name) {
        stage.await("the creation of " + name, () -> bucket(name) != null, () -> create(name));
    }

    private void awaitLease(String name) {
        awaitBucket(name);
        boolean[] given = {false};
        stage.await("a lease in " + name, () -> given[0], () -> lease(name, () -> given[0] = true));
    }

    private @Nullable Bucket bucket(String name) {
        return cluster.ring()
                .latest()
                .buckets()
                .or(cluster.settings().buckets())
                .named(name);
    }

    private void create(String name) {
        Bucket bucket = stage.grouping()
                .applyTo(new MajorityBucket(name).with(1, 3, Mode.STRICT).withType(BucketType.LINEARIZABLE, 0));
        cluster.onAny(
                process -> process.core().whole().topology().createBucket(bucket, false, PATIENCE, outcome -> {}));
    }

    private void drop(Bucket bucket) {
        cluster.onAny(process ->
                process.core().whole().topology().dropBucket(bucket.name(), bucket.id(), PATIENCE, outcome -> {}));
    }

    private void lease(String name, Runnable given) {
        String key = stage.key("lease" + random.nextInt(2));
        stage.calls()
                .write(
                        cluster,
                        ApiCalls.request(name, key, "holder", Bytes.EMPTY, false, Duration.ofSeconds(1)),
                        answer -> {
                            highest = Math.max(highest, answer.version());
                            if (answer.version() <= highestOfOriginal) {
                                stage.findings()
                                        .violated(
                                                Violation.FENCING,
                                                name,
                                                "a lease has the version " + answer.version()
                                                        + ", and the original gave out " + highestOfOriginal);
                            }
                            given.run();
                        });
    }
}
