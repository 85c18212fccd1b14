package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.Bucket;
import dev.quorate.simulation.world.ClusterSpec;
import java.util.List;

/** At each step, one of the {@link ExpiringClients} acts. The clusters need {@code Deployment.Lifecycle.EXPIRING}. */
public record ExpiryWorkload(List<Moment> steps) implements Workload<Moment> {

    @Override
    public ExpiryWorkload withSteps(List<Moment> fewer) {
        return new ExpiryWorkload(fewer);
    }

    @Override
    public List<Bucket> buckets(ClusterSpec cluster, int firstId) {
        return List.of(
                new MajorityBucket(ExpiringClients.SESSIONS, Bytes.EMPTY, ExpiringClients.LONGEST_LIFE_SECONDS)
                        .in(cluster, firstId),
                new MajorityBucket(ExpiringClients.SHARED).in(cluster, firstId + 1));
    }

    @Override
    public Clients start(Stage stage) {
        ExpiringClients clients =
                new ExpiringClients(stage.calls(), stage.fleet().clusters(), stage.grouping(), stage.findings());
        stage.schedule(steps, clients::act);
        return clients;
    }
}
