package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimRandom;
import java.util.ArrayList;
import java.util.List;

/**
 * Each step creates, changes or deletes one of many keys in a bucket of one of these types. It judges no answers: it gives moves, repairs, links and
 * collection groups with several records, whose hashes and entries the witnesses check.
 */
public record GroupWorkload(List<BucketType> types, List<Moment> steps) implements Workload<Moment> {
    private static final String PREFIX = "filled-";
    private static final int KEYS = 12;

    @Override
    public GroupWorkload withSteps(List<Moment> fewer) {
        return new GroupWorkload(types, fewer);
    }

    @Override
    public List<Bucket> buckets(ClusterSpec cluster, int firstId) {
        List<Bucket> buckets = new ArrayList<>();
        for (BucketType type : types) {
            buckets.add(new MajorityBucket(PREFIX + type.text())
                    .with(
                            firstId + buckets.size(),
                            cluster.firstReplicas().ring(),
                            type == BucketType.LINEARIZABLE
                                    ? Mode.STRICT
                                    : cluster.setup().writeMode())
                    .withType(type, 0)
                    .withNewShareGroup(bound -> cluster.number()));
        }
        return buckets;
    }

    @Override
    public Clients start(Stage stage) {
        SimRandom random = stage.world().random("grouped keys", 0);
        stage.schedule(steps, () -> write(stage, random));
        return new Clients() {};
    }

    private void write(Stage stage, SimRandom random) {
        SimCluster cluster = random.pick(stage.fleet().clusters());
        BucketType type = random.pick(types);
        // Such a run demands that all tombstones go, and has clocks whose tombstones must stay for hours (rules.md T4).
        boolean neverDeletes = type == BucketType.LATEST
                && cluster.deployment().collects()
                && !cluster.deployment().expires();
        boolean deletes = !neverDeletes && random.chance(0.3);
        String key = stage.key("f" + random.nextInt(KEYS));
        ClientWrite plain = ApiCalls.request(PREFIX + type.text(), key, deletes ? null : "1", Bytes.EMPTY, false, null);
        ClientWrite write = switch (type) {
            case SIBLINGS, LATEST, LINEARIZABLE -> plain;
            case COUNTER -> deletes ? plain : plain.with(new Mutation.Increment(1));
            case SET -> deletes ? plain : plain.with(new Mutation.SetUpdate(List.of(Bytes.utf8("item")), List.of()));
        };
        stage.calls().write(cluster, write, answer -> stage.calls().met("grouped_" + type.text() + "_writes"));
    }
}
