package dev.quorate.simulation.workload;

import dev.quorate.core.ring.Bucket;
import dev.quorate.simulation.world.ClusterSpec;
import java.util.List;

/** At each step, a {@link ScanningClient} asks the first cluster for its next page. */
public record ScanWorkload(List<Moment> steps) implements Workload<Moment> {

    @Override
    public ScanWorkload withSteps(List<Moment> fewer) {
        return new ScanWorkload(fewer);
    }

    @Override
    public List<Bucket> buckets(ClusterSpec cluster, int firstId) {
        return List.of(new MajorityBucket(ScanningClient.SCANNED).in(cluster, firstId));
    }

    @Override
    public Clients start(Stage stage) {
        ScanningClient client =
                new ScanningClient(stage.calls(), stage.fleet().first(), stage.grouping(), stage.findings());
        client.fill();
        stage.schedule(steps, client::step);
        return client;
    }
}
