package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.ring.Bucket;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.SimCluster;
import dev.quorate.simulation.world.SimRandom;
import java.util.ArrayList;
import java.util.List;

/** For plans without faults: each step writes a key and reads it, through any nodes, and neither request may fail. */
public record SteadyWorkload(List<Moment> steps) implements Workload<Moment> {
    /** Steps count from here. By then the nodes of a new cluster have found each other. */
    public static final long SETTLED_NANOS = 3_000_000_000L;

    private static final String STEADY = "steady";
    private static final int KEYS = 8;

    @Override
    public SteadyWorkload withSteps(List<Moment> fewer) {
        return new SteadyWorkload(fewer);
    }

    @Override
    public List<Bucket> buckets(ClusterSpec cluster, int firstId) {
        return List.of(new MajorityBucket(STEADY).in(cluster, firstId));
    }

    @Override
    public Clients start(Stage stage) {
        SimRandom random = stage.world().random("steady keys", 0);
        SimCluster cluster = stage.fleet().first();
        ApiCalls calls = stage.calls();
        List<Long> unanswered = new ArrayList<>();
        stage.schedule(
                steps,
                () -> calls.later(SETTLED_NANOS, () -> {
                    String key = stage.key("s" + random.nextInt(KEYS));
                    Long micros = stage.world().now() / 1_000;
                    unanswered.add(micros);
                    calls.write(
                            cluster,
                            ApiCalls.request(STEADY, key, key, Bytes.EMPTY, false, null),
                            written -> calls.get(cluster, STEADY, key, null, read -> {
                                unanswered.remove(micros);
                                calls.met("steady_steps");
                            }));
                }));
        return new Clients() {
            @Override
            public void afterHealing() {
                if (!unanswered.isEmpty()) {
                    stage.findings()
                            .violated(
                                    Violation.AVAILABILITY,
                                    STEADY,
                                    "without faults, the steps at " + unanswered + " us failed");
                }
            }
        };
    }
}
