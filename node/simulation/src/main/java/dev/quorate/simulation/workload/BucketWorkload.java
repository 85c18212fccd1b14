package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.operation.ClientWrite;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.topology.Topology;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.SimRandom;
import java.time.Duration;
import java.util.List;

/** Each step creates or drops a bucket in the first cluster, and writes to it. I19 demands that dropped records go. */
public record BucketWorkload(List<Moment> steps) implements Workload<Moment> {
    /** Each time that it is created, it is another bucket, whose keys have other hashes. */
    static final String TEMPORARY = "temporary";

    private static final int KEYS = 4;
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    @Override
    public BucketWorkload withSteps(List<Moment> fewer) {
        return new BucketWorkload(fewer);
    }

    @Override
    public Clients start(Stage stage) {
        SimRandom random = stage.world().random("buckets", 0);
        stage.schedule(steps, () -> stage.fleet().first().onAny(process -> createOrDrop(stage, process, random)));
        return new Clients() {};
    }

    private static void createOrDrop(Stage stage, SimProcess process, SimRandom random) {
        Topology topology = process.core().whole().topology();
        Bucket known = process.ring().buckets().named(TEMPORARY);
        if (known == null) {
            int n = 1 + random.nextInt(process.ring().table().width());
            topology.createBucket(
                    stage.grouping().applyTo(new MajorityBucket(TEMPORARY).with(1, n, Mode.SLOPPY)),
                    false,
                    PATIENCE,
                    outcome -> fill(stage));
        } else {
            fill(stage);
            topology.dropBucket(
                    TEMPORARY, known.id(), PATIENCE, outcome -> stage.calls().met("buckets_dropped"));
        }
    }

    private static void fill(Stage stage) {
        for (int key = 0; key < KEYS; key++) {
            ClientWrite write = ApiCalls.request(TEMPORARY, stage.key("t" + key), "t", Bytes.EMPTY, false, null);
            stage.calls().later(0, () -> stage.calls().write(stage.fleet().first(), write, answer -> {}));
        }
    }
}
