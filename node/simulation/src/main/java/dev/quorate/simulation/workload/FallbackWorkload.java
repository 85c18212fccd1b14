package dev.quorate.simulation.workload;

import dev.quorate.core.operation.Consistency;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.simulation.world.ClusterSpec;
import java.util.ArrayList;
import java.util.List;

/**
 * At each step, one of the {@link FallbackClients} writes. It must be the last workload of its plan, since it applies the rescued writes in the end.
 *
 * @param favourite the machine of the first cluster that gets half of the requests
 * @param levels from which each request draws its own
 * @param calmNanos for so long, all requests use the default quorums instead
 */
public record FallbackWorkload(List<Moment> steps, int favourite, List<Consistency> levels, long calmNanos)
        implements Workload<Moment> {
    private static final String PREFIX = "fallback-";

    @Override
    public FallbackWorkload withSteps(List<Moment> fewer) {
        return new FallbackWorkload(fewer, favourite, levels, calmNanos);
    }

    @Override
    public List<Bucket> buckets(ClusterSpec cluster, int firstId) {
        List<Bucket> buckets = new ArrayList<>();
        for (BucketType type : List.of(BucketType.SIBLINGS, BucketType.LATEST, BucketType.SET, BucketType.COUNTER)) {
            buckets.add(new MajorityBucket(PREFIX + type.text())
                    .in(cluster, firstId + buckets.size())
                    .withType(type, 0)
                    .withNewShareGroup(bound -> cluster.number()));
        }
        return buckets;
    }

    @Override
    public Clients start(Stage stage) {
        List<Bucket> buckets = stage.fleet().first().settings().buckets().stream()
                .filter(bucket -> bucket.name().startsWith(PREFIX))
                .toList();
        FallbackClients clients = new FallbackClients(stage, this, buckets);
        stage.schedule(steps, clients::act);
        return new Clients() {
            @Override
            public void probe() {
                new RescueCheck(stage, clients).run();
            }
        };
    }
}
