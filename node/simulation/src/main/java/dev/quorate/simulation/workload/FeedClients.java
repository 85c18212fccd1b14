package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.ChangeFeed;
import dev.quorate.core.storage.Table;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.workload.FeedWorkload.FeedSchedule;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The writers and the operator of a {@link FeedWorkload}. I40: after the faults, each copy equals a scan. I43: a feed that is off leaves nothing behind. */
final class FeedClients implements Workload.Clients {
    private static final long SECOND = 1_000_000_000L;
    private static final int KEYS = 10;

    private final Stage stage;
    private final FeedWorkload workload;
    private final SimCluster cluster;
    private final SimRandom random;
    private final List<FeedConsumer> consumers = new ArrayList<>();
    private int writes;

    FeedClients(Stage stage, FeedWorkload workload) {
        this.stage = stage;
        this.workload = workload;
        this.cluster = stage.fleet().first();
        this.random = stage.world().random("feed clients", 0);
        for (Bucket bucket : cluster.settings().buckets()) {
            if (bucket.name().startsWith(FeedWorkload.PREFIX)) {
                consumers.add(new FeedConsumer(stage, bucket, workload.retentionSeconds()));
            }
        }
    }

    void start() {
        consumers.forEach(FeedConsumer::start);
        if (workload.schedule() == FeedSchedule.LATE_FEED) {
            stage.schedule(
                    Moment.scatter(random, 4, cluster.setup().chaosNanos()),
                    () -> askForRetention(workload.retentionSeconds()));
        } else {
            awaitConsumers();
            consumers.forEach(consumer -> consumer.sleep(workload.schedule() == FeedSchedule.ASLEEP));
        }
        stage.schedule(workload.steps(), () -> write(random.pick(consumers)));
    }

    private void awaitConsumers() {
        await(Violation.AVAILABILITY, () -> askForRetention(workload.retentionSeconds()));
        await(
                Violation.AVAILABILITY,
                () -> consumers.stream()
                        .filter(consumer -> !consumer.follows())
                        .findFirst()
                        .map(consumer -> consumer + " cannot begin"));
    }

    /** Returns a problem unless all buckets have this retention already. */
    private Optional<String> askForRetention(int seconds) {
        Optional<String> problem = Optional.empty();
        for (FeedConsumer consumer : consumers) {
            String name = consumer.bucket().name();
            Bucket agreed = cluster.ring().latest().buckets().named(name);
            if (agreed == null || agreed.feed().retentionSeconds() != seconds) {
                cluster.onAny(process -> process.core()
                        .whole()
                        .topology()
                        .updateBucket(
                                name,
                                bucket -> bucket.withFeed(ChangeFeed.of(seconds)),
                                Duration.ofSeconds(1),
                                outcome -> {}));
                problem = Optional.of(name + " does not get a retention of " + seconds + " s");
            }
        }
        return problem;
    }

    private void write(FeedConsumer consumer) {
        Bucket bucket = consumer.bucket();
        String value = String.valueOf(++writes);
        if (bucket.longestLifeSeconds() == 0 && workload.schedule() != FeedSchedule.LATE_FEED && random.chance(0.3)) {
            consumer.writeLasting(value);
            return;
        }
        SimCluster where = random.pick(stage.fleet().clusters());
        String key = stage.key("k" + random.nextInt(KEYS));
        Duration life =
                random.chance(0.3) ? Duration.ofSeconds(random.between(1, FeedWorkload.LONGEST_LIFE_SECONDS)) : null;
        if (life != null && bucket.type() != BucketType.COUNTER && random.chance(0.2)) {
            stage.calls().get(where, bucket.name(), key, life, answer -> {});
            return;
        }
        ClientWrite put = ApiCalls.request(bucket.name(), key, value, Bytes.EMPTY, false, life);
        ClientWrite change = switch (bucket.type()) {
            case SIBLINGS, LATEST, LINEARIZABLE -> put;
            case COUNTER -> put.with(new Mutation.Increment(writes));
            case SET -> put.with(new Mutation.SetUpdate(List.of(anyItem()), List.of(anyItem())));
        };
        stage.calls()
                .write(
                        where,
                        random.chance(0.2)
                                ? ApiCalls.request(bucket.name(), key, null, Bytes.EMPTY, false, null)
                                : change,
                        answer -> {});
    }

    private Bytes anyItem() {
        return Bytes.utf8("i" + random.nextInt(3));
    }

    @Override
    public void afterHealing() {
        if (IntStream.rangeClosed(1, cluster.setup().founders()).noneMatch(cluster::hasMember)) {
            stage.calls().met("feeds_after_all_nodes_left");
        }
        consumers.forEach(consumer -> consumer.sleep(false));
        awaitConsumers();
        // By then, the last values have expired.
        stage.world().pass(SECOND);
        consumers.forEach(FeedConsumer::compareUntilEqual);
        await(
                "I40",
                () -> consumers.stream()
                        .flatMap(consumer -> consumer.difference().stream())
                        .findFirst());
        consumers.forEach(FeedConsumer::stop);
    }

    @Override
    public void probe() {
        await(Violation.AVAILABILITY, () -> askForRetention(0));
        await(
                "I43",
                () -> cluster.serving().stream()
                        .filter(process -> process.storage().content(Table.CHANGES).keySet().stream()
                                        .anyMatch(this::mustGo)
                                || process.anyShard(shard ->
                                        shard.replica().changes().table().bytes() != 0))
                        .findFirst()
                        .map(process -> process.name() + " still has a change log"));
    }

    /** The reminders of expiries, under the bucket id 0, stay until they are due. That is far off for values that were written by a wrong time. */
    private boolean mustGo(Bytes entry) {
        return cluster.keepsTime() || entry.asReadOnlyBuffer().getInt() != 0;
    }

    private void await(String invariant, Supplier<Optional<String>> problem) {
        stage.world()
                .passWhile(problem, SECOND / 2, 30 * SECOND)
                .ifPresent(text -> stage.findings().violated(invariant, "", text));
    }
}
