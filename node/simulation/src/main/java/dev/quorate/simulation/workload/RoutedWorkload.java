package dev.quorate.simulation.workload;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * At each step, a {@link RoutedClient} uses a key of any bucket type, while it also holds a few leases. A {@link BurstClient} works beside it.
 * The cluster needs the latest level, equal clocks and a ring that does not change.
 *
 * @param settling passes before the steps and the faults begin. It decides how far the shares have grown
 */
public record RoutedWorkload(Scene scene, Duration settling, List<Moment> steps) implements Workload<Moment> {
    private static final String PREFIX = "routed-";
    private static final int LEASES = 6;

    /** Above the numbers of the other workloads' clients. */
    private static final int CLIENT = 70;

    /** The default of the SDKs. */
    private static final int RETRY_RESERVE = 100;

    /** The faults of a plan, and so what is checked besides the safety of each bucket type. */
    public enum Scene {
        /** A minority of the machines is half alive. Calls are served, leases survive, and only those machines limp. */
        SICK_MINORITY,
        /** All machines have the same fault. Calls are served, and no machine limps. */
        ALL_ALIKE,
        /** Any machines have any faults, and calls for a linearizable key overlap. */
        ROUGH
    }

    @Override
    public RoutedWorkload withSteps(List<Moment> fewer) {
        return new RoutedWorkload(scene, settling, fewer);
    }

    @Override
    public List<Bucket> buckets(ClusterSpec cluster, int firstId) {
        List<Bucket> buckets = new ArrayList<>();
        for (BucketType type : BucketType.values()) {
            buckets.add(new MajorityBucket(PREFIX + type.text())
                    .with(firstId + buckets.size(), cluster.setup().n(), Mode.STRICT)
                    .withType(type, 0)
                    .withNewShareGroup(bound -> cluster.number()));
        }
        return buckets;
    }

    @Override
    public Clients start(Stage stage) {
        stage.world().pass(settling.toNanos());
        return new Sessions(this, stage);
    }

    /** The keys of one run. */
    private static final class Sessions implements Clients {
        private final Scene scene;
        private final Stage stage;
        private final RoutedClient client;
        private final BurstClient bursts;
        private final SimRandom random;
        private final List<Fault> faults;
        private final long originNanos;
        private final List<MergingSession> merging = new ArrayList<>();
        private final List<RegisterSession> registers = new ArrayList<>();
        private final List<RegisterSession> leased = new ArrayList<>();
        private final List<LeaseHolder> holders = new ArrayList<>();

        Sessions(RoutedWorkload workload, Stage stage) {
            this.scene = workload.scene;
            this.stage = stage;
            this.client = new RoutedClient(stage, CLIENT, RETRY_RESERVE, scene == Scene.ROUGH);
            this.random = stage.world().random("routed calls", 0);
            this.faults = client.cluster.settings().spec().faults();
            this.originNanos = stage.world().now();
            List<Bucket> buckets = client.cluster.settings().buckets().stream()
                    .filter(bucket -> bucket.name().startsWith(PREFIX))
                    .toList();
            buckets.forEach(this::addKeys);
            this.bursts = new BurstClient(stage, buckets);
            bursts.burstAfterSilence();
            stage.schedule(workload.steps, this::step);
            if (scene != Scene.ROUGH) {
                new LimpCheck(stage, scene == Scene.SICK_MINORITY ? faults : List.of()).watch();
            }
        }

        private void addKeys(Bucket bucket) {
            int keys = client.cluster.setup().keys();
            String name = bucket.type().text();
            if (bucket.type() == BucketType.LATEST && scene == Scene.SICK_MINORITY) {
                new CutOffProbe(stage, bucket).schedule(faults);
            }
            if (bucket.type() != BucketType.LINEARIZABLE) {
                for (int number = 0; number < keys; number++) {
                    merging.add(new MergingSession(
                            client, stage.findings(), bucket, stage.key(name + number), scene == Scene.ROUGH));
                }
                return;
            }
            for (int number = 0; number < 2 * keys; number++) {
                registers.add(new RegisterSession(client, bucket, stage.key(name + number)));
            }
            for (int number = 0; number < LEASES; number++) {
                addLease(bucket, stage.key("lease" + number));
            }
        }

        private void addLease(Bucket bucket, String name) {
            RegisterSession session = new RegisterSession(client, bucket, name);
            LeaseHolder holder = new LeaseHolder(
                    client, session, originNanos + client.cluster.setup().chaosNanos());
            leased.add(session);
            List<Integer> owners = client.cluster.owners(new Key(bucket.id(), Bytes.utf8(name))).stream()
                    .map(NodeId::number)
                    .toList();
            if (scene == Scene.SICK_MINORITY && ProgressCheck.hasFitMajority(faults, owners)) {
                holders.add(holder);
            }
            // Before the first fault, since only renewals can be hedged.
            stage.calls().later(random.between(0, Duration.ofMillis(300).toNanos()), holder::acquire);
        }

        private void step() {
            if (random.chance(0.6)) {
                random.pick(merging).act(random);
                return;
            }
            RegisterSession register = random.pick(registers);
            if (scene == Scene.ROUGH || !register.isBusy()) {
                register.act(random);
            }
        }

        /** The last calls end before the faults are healed. */
        @Override
        public void beforeHealing() {
            if (scene == Scene.ROUGH) {
                return;
            }
            ProgressCheck progress = new ProgressCheck(faults, originNanos, client.awaitAll());
            ProgressCheck ofBursts = new ProgressCheck(faults, originNanos, bursts.awaitAll());
            if (scene == Scene.ALL_ALIKE) {
                progress.requireAllServed(stage.findings());
                ofBursts.requireAllServed(stage.findings());
            } else {
                progress.requireProgress(stage.findings(), stage.calls());
                ofBursts.requireBurstsServed(stage.findings(), stage.calls());
            }
            holders.forEach(holder -> holder.check(stage.findings()));
        }

        @Override
        public void probe() {
            registers.addAll(leased);
            client.readAndCheck(merging, registers, stage.findings());
            bursts.check();
        }
    }
}
