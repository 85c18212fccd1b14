package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.replica.Keyspace;
import dev.quorate.core.ring.Bucket;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.SimCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Each step writes a new key and deletes it. All of them must be collected before the faults end (I19), so the steps have to be early. */
public record CollectedKeysWorkload(List<Moment> steps) implements Workload<Moment> {
    private static final String BUCKET = "collected";

    @Override
    public CollectedKeysWorkload withSteps(List<Moment> fewer) {
        return new CollectedKeysWorkload(fewer);
    }

    @Override
    public List<Bucket> buckets(ClusterSpec cluster, int firstId) {
        return List.of(new MajorityBucket(BUCKET).in(cluster, firstId));
    }

    @Override
    public Clients start(Stage stage) {
        SimCluster cluster = stage.fleet().first();
        ApiCalls calls = stage.calls();
        List<String> deleted = new ArrayList<>();
        for (Moment step : steps) {
            String key = stage.key("c" + step.atNanos());
            calls.later(
                    step.atNanos(),
                    () -> calls.write(
                            cluster,
                            ApiCalls.request(BUCKET, key, key, Bytes.EMPTY, false, null),
                            written -> calls.write(
                                    cluster,
                                    ApiCalls.request(BUCKET, key, null, written.contextToken(), false, null),
                                    answer -> deleted.add(key))));
        }
        return new Clients() {
            @Override
            public void beforeHealing() {
                deleted.forEach(key -> checkIsGone(stage, key));
            }
        };
    }

    private static void checkIsGone(Stage stage, String key) {
        SimCluster cluster = stage.fleet().first();
        Keyspace keyspace = cluster.serving().get(0).core().shard().replica().keyspace();
        int bucketId = Objects.requireNonNull(keyspace.bucket(BUCKET)).id();
        Bytes hash = keyspace.hash(new Key(bucketId, Bytes.utf8(key))).toBytes();
        for (int machine = 1; machine <= cluster.machineCount(); machine++) {
            if (cluster.record(machine, hash) != null) {
                stage.findings().violated("I19", key, "n" + machine + " still has its record when the faults end");
                return;
            }
        }
        stage.calls().met("keys_collected_under_faults");
    }
}
