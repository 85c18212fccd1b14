package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * At each step, a client uses a key of any bucket type, or a lease. An operator takes snapshots meanwhile. When the original has ended, one of them is
 * restored. So this must be the last workload that probes.
 *
 * @param shortLived the type of a further bucket, which has a longest life
 * @param firstVersion of one linearizable bucket. Those that are created later begin above it
 */
public record SnapshotWorkload(
        BucketType shortLived,
        long firstVersion,
        List<PlannedSnapshot> snapshots,
        RestoredRun restored,
        List<Moment> steps)
        implements Workload<Moment> {
    private static final double LEASES = 0.1;

    /** @param spreadNanos the time between the first and the last part of the first attempt */
    public record PlannedSnapshot(long atNanos, long spreadNanos) {}

    @Override
    public SnapshotWorkload withSteps(List<Moment> fewer) {
        return new SnapshotWorkload(shortLived, firstVersion, snapshots, restored, fewer);
    }

    @Override
    public List<Bucket> buckets(ClusterSpec cluster, int firstId) {
        List<Bucket> buckets = new ArrayList<>();
        BiConsumer<MajorityBucket, BucketType> add = (bucket, type) -> {
            boolean linearizable = type == BucketType.LINEARIZABLE;
            buckets.add(bucket.with(
                            firstId + buckets.size(),
                            cluster.firstReplicas().ring(),
                            linearizable ? Mode.STRICT : cluster.setup().writeMode())
                    .withType(type, linearizable && !bucket.name().equals(FencingClient.FOUNDED) ? firstVersion : 0)
                    .withNewShareGroup(bound -> cluster.number()));
        };
        for (BucketType type : BucketType.values()) {
            add.accept(new MajorityBucket(RestorableGroups.PREFIX + type.text()), type);
        }
        add.accept(
                new MajorityBucket(
                        RestorableGroups.PREFIX + "briefly", Bytes.EMPTY, ExpiringClients.LONGEST_LIFE_SECONDS),
                shortLived);
        add.accept(new MajorityBucket(FencingClient.FOUNDED), BucketType.LINEARIZABLE);
        return buckets;
    }

    static void schedule(Stage stage, List<Moment> moments, RestorableGroups groups, FencingClient fencing) {
        SimRandom random = stage.world().random("snapshot steps", 0);
        stage.schedule(moments, () -> {
            if (random.chance(LEASES)) {
                fencing.step();
            } else {
                groups.step();
            }
        });
    }

    @Override
    public Clients start(Stage stage) {
        RestorableGroups groups = RestorableGroups.empty(stage);
        FencingClient fencing = new FencingClient(stage, 0);
        SnapshotOperator operator = new SnapshotOperator(stage);
        fencing.createBuckets();
        schedule(stage, steps, groups, fencing);
        snapshots.forEach(operator::schedule);
        return new Clients() {
            private List<SnapshotOperator.SoundSnapshot> sound = List.of();

            @Override
            public void afterHealing() {
                sound = operator.awaitAll();
                fencing.renewABucket();
            }

            @Override
            public void readAtRest() {
                groups.forEachKey(key -> key.readAtRest(stage.fleet().first()));
            }

            @Override
            public void probe() {
                groups.forEachKey(RestorableKey::finish);
                if (!sound.isEmpty()) {
                    SimRandom random = stage.world().random("restore", 0);
                    restored.play(stage, random.pick(sound), random, groups, fencing.highestVersion());
                }
            }
        };
    }
}
