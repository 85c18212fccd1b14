package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.SimRandom;
import java.util.List;

/**
 * At each step, a few {@link RegisterClients} use a key of a linearizable bucket at nearly the same time. Linked clusters have the same bucket and the same
 * names for their keys, and each has a history of its own.
 */
public record RegisterWorkload(long firstVersion, List<Moment> steps) implements Workload<Moment> {
    @Override
    public RegisterWorkload withSteps(List<Moment> fewer) {
        return new RegisterWorkload(firstVersion, fewer);
    }

    @Override
    public List<Bucket> buckets(ClusterSpec cluster, int firstId) {
        return List.of(new MajorityBucket(RegisterClients.BUCKET, Bytes.utf8("mirror"), 0)
                .with(firstId, cluster.firstReplicas().ring(), Mode.STRICT)
                .withType(BucketType.LINEARIZABLE, firstVersion));
    }

    @Override
    public Clients start(Stage stage) {
        SimRandom random = stage.world().random("register clusters", 0);
        List<RegisterClients> all = stage.fleet().clusters().stream()
                .map(cluster -> new RegisterClients(stage, cluster))
                .toList();
        all.forEach(RegisterClients::scheduleDamage);
        stage.schedule(steps, () -> random.pick(all).step());
        return new Clients() {
            @Override
            public void probe() {
                all.forEach(RegisterClients::probe);
            }
        };
    }
}
