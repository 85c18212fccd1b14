package dev.quorate.simulation.workload;

import dev.quorate.core.ring.Bucket;
import dev.quorate.simulation.world.ClusterSpec;
import java.util.List;

/** At each step, several {@link RacingClients} make conditional writes of one key in the first cluster. */
public record RaceWorkload(List<Moment> steps) implements Workload<Moment> {

    @Override
    public RaceWorkload withSteps(List<Moment> fewer) {
        return new RaceWorkload(fewer);
    }

    @Override
    public List<Bucket> buckets(ClusterSpec cluster, int firstId) {
        return List.of(new MajorityBucket(RacingClients.ONCE).in(cluster, firstId));
    }

    @Override
    public Clients start(Stage stage) {
        RacingClients clients = new RacingClients(stage.calls(), stage.grouping(), stage.findings());
        stage.schedule(steps, () -> clients.race(stage.fleet().first()));
        return clients;
    }
}
