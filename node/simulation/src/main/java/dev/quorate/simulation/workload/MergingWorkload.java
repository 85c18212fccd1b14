package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimRandom;
import java.util.ArrayList;
import java.util.List;

/**
 * At each step, the {@link MergingClients} of one key act. The clusters need the latest level and anti-entropy.
 *
 * @param types any of latest, counter and set
 */
public record MergingWorkload(List<BucketType> types, List<Moment> steps) implements Workload<Moment> {
    private static final String PREFIX = "merging-";
    private static final int KEYS = 3;

    /** Above the numbers of the default bucket's clients. */
    private static final int CLIENT = 20;

    @Override
    public MergingWorkload withSteps(List<Moment> fewer) {
        return new MergingWorkload(types, fewer);
    }

    /** Where values expire, each type has a second bucket with a longest life. */
    @Override
    public List<Bucket> buckets(ClusterSpec cluster, int firstId) {
        List<Bucket> buckets = new ArrayList<>();
        for (BucketType type : types) {
            for (int life :
                    cluster.deployment().expires() ? List.of(0, ExpiringClients.LONGEST_LIFE_SECONDS) : List.of(0)) {
                buckets.add(new MajorityBucket(PREFIX + type.text() + life, Bytes.EMPTY, life)
                        .in(cluster, firstId + buckets.size())
                        .withType(type, 0)
                        .withNewShareGroup(bound -> cluster.number()));
            }
        }
        return buckets;
    }

    @Override
    public Clients start(Stage stage) {
        SimRandom random = stage.world().random("merging clients", 0);
        ClientChannel channel = new ClientChannel(stage.fleet(), CLIENT);
        List<SimCluster> clusters = stage.fleet().clusters();
        List<MergingClients> keys = new ArrayList<>();
        for (Bucket bucket : stage.fleet().first().settings().buckets()) {
            int count = !bucket.name().startsWith(PREFIX) ? 0 : bucket.longestLifeSeconds() == 0 ? KEYS : 1;
            for (int number = 0; number < count; number++) {
                keys.add(new MergingClients(stage, random, channel, bucket, stage.key("m" + number)));
            }
        }
        stage.schedule(steps, () -> random.pick(keys).act(random.pick(clusters)));
        return new Clients() {
            @Override
            public void readAtRest() {
                keys.forEach(key -> clusters.forEach(key::readAtRest));
            }
        };
    }
}
