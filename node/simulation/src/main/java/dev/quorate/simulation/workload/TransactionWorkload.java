package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.simulation.world.ClusterSpec;
import java.util.List;

/** At each step, a few {@link TransactionClients} use four keys in two linearizable buckets at nearly the same time. */
public record TransactionWorkload(List<Moment> steps) implements Workload<Moment> {
    @Override
    public TransactionWorkload withSteps(List<Moment> fewer) {
        return new TransactionWorkload(fewer);
    }

    @Override
    public List<Bucket> buckets(ClusterSpec cluster, int firstId) {
        int n = cluster.firstReplicas().ring();
        return List.of(
                new MajorityBucket(TransactionClients.BUCKETS.get(0), Bytes.utf8("mirror"), 0)
                        .with(firstId, n, Mode.STRICT)
                        .withType(BucketType.LINEARIZABLE, 0),
                new MajorityBucket(TransactionClients.BUCKETS.get(1))
                        .with(firstId + 1, n, Mode.STRICT)
                        .withType(BucketType.LINEARIZABLE, 1L << 50));
    }

    @Override
    public Clients start(Stage stage) {
        TransactionClients clients = new TransactionClients(stage);
        stage.schedule(steps, clients::step);
        return clients;
    }
}
