package dev.quorate.simulation.workload;

import dev.quorate.core.model.Mode;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.sdk.attempts.CallKind;
import dev.quorate.sdk.attempts.SendLimit;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.world.ClusterSpec;
import dev.quorate.simulation.world.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A {@link RoutedClient} behind a slow line makes bursts of calls with small, medium and large values. Each burst fits into half of the timeout, and begins
 * at a step when the last one has ended. The cluster needs the latest level, equal clocks and a ring that does not change.
 */
public record SlowLineWorkload(Scene scene, ClientLine.Speed speed, List<Moment> steps) implements Workload<Moment> {
    private static final String PREFIX = "far-";
    private static final List<BucketType> TYPES =
            List.of(BucketType.LATEST, BucketType.SIBLINGS, BucketType.SET, BucketType.LINEARIZABLE);

    /** Above the numbers of the other workloads' clients. */
    private static final int CLIENT = 73;

    // The defaults of most SDKs.
    private static final int RETRY_RESERVE = 100;
    private static final long TIMEOUT_NANOS = Duration.ofSeconds(5).toNanos();

    /** Until no share is 0 any more, which would be a reason for hedges. */
    private static final Duration SETTLING = Duration.ofSeconds(5);

    /** The limit of a new stream needs so many round trips to grow from its least size to a large burst. */
    private static final int ROUND_TRIPS_TO_GROW = 12;

    private static final double MAX_OVERHEAD = 1.2;

    /** The budget pays for the calls that meet a hanging loop, so there must be few. */
    private static final int FEW_CALLS = 8;

    /** What a plan does to the cluster, and so what is checked besides the safety of each bucket type. */
    public enum Scene {
        /** Nothing. Every call is served, and the line carries little more than their values. */
        HEALTHY,
        /** One node refuses all calls. It never gets more of them at a time than the least limit allows. */
        REFUSING_NODE,
        /** One event loop of one node hangs. Every call that may be repeated is served. */
        HANGING_LOOP,
        /** Any machines have any faults. */
        ROUGH
    }

    @Override
    public SlowLineWorkload withSteps(List<Moment> fewer) {
        return new SlowLineWorkload(scene, speed, fewer);
    }

    @Override
    public List<Bucket> buckets(ClusterSpec cluster, int firstId) {
        List<Bucket> buckets = new ArrayList<>();
        for (BucketType type : TYPES) {
            buckets.add(new MajorityBucket(PREFIX + type.text())
                    .with(firstId + buckets.size(), cluster.setup().n(), Mode.STRICT)
                    .withType(type, 0)
                    .withNewShareGroup(bound -> cluster.number()));
        }
        return buckets;
    }

    @Override
    public Clients start(Stage stage) {
        stage.world().pass(SETTLING.toNanos());
        return new Bursts(this, stage);
    }

    /** The keys of one run. */
    private static final class Bursts implements Clients {
        private static final int REFUSING_NODE = 1;

        private final Scene scene;
        private final Stage stage;
        private final RoutedClient client;
        private final SimRandom random;
        private final List<Bucket> buckets;
        private final List<MergingSession> all = new ArrayList<>();
        private final List<List<MergingSession>> pools = new ArrayList<>();
        private final List<RegisterSession> registers = new ArrayList<>();
        private final long burstBytes;
        private boolean busy;

        Bursts(SlowLineWorkload workload, Stage stage) {
            this.scene = workload.scene;
            this.stage = stage;
            this.client = new RoutedClient(stage, CLIENT, RETRY_RESERVE, false, workload.speed, TIMEOUT_NANOS);
            this.random = stage.world().random("far calls", 0);
            this.buckets = client.cluster.settings().buckets().stream()
                    .filter(bucket -> bucket.name().startsWith(PREFIX))
                    .toList();
            long usableNanos = TIMEOUT_NANOS / 2 - ROUND_TRIPS_TO_GROW * workload.speed.roundTripNanos();
            this.burstBytes = workload.speed.bytesPerSecond() * (usableNanos / 1_000) / 1_000_000;
            addPool(260, 50, 300);
            addPool(80, 2_000, 60_000);
            addPool(6, 100_000, 1 << 20);
            pools.add(all);
            for (int number = 0; number < 4; number++) {
                registers.add(new RegisterSession(client, buckets.get(TYPES.size() - 1), stage.key("far" + number)));
            }
            if (scene == Scene.REFUSING_NODE) {
                client.overload(REFUSING_NODE);
            }
            client.whenIdle(() -> busy = false);
            stage.schedule(workload.steps, this::burst);
        }

        /** Most keys have latest values, whose writes have windows and may be repeated anywhere. */
        private void addPool(int keys, int leastBytes, int mostBytes) {
            List<MergingSession> pool = new ArrayList<>();
            for (int number = 0; number < keys; number++) {
                Bucket bucket = buckets.get(random.chance(0.7) ? 0 : 1 + random.nextInt(2));
                MergingSession session =
                        new MergingSession(client, stage.findings(), bucket, stage.key("far" + all.size()), true);
                session.weigh((int) random.between(leastBytes, mostBytes));
                pool.add(session);
                all.add(session);
            }
            pools.add(pool);
        }

        private void burst() {
            if (busy) {
                return;
            }
            busy = true;
            stage.calls().met("routed_bursts");
            List<MergingSession> left = new ArrayList<>(random.pick(pools));
            int calls = scene == Scene.HANGING_LOOP ? FEW_CALLS : left.size();
            long bytes = 0;
            for (int call = 0; call < calls && !left.isEmpty(); call++) {
                MergingSession next = left.remove(random.nextInt(left.size()));
                bytes += next.valueBytes();
                if (call > 0 && bytes > burstBytes) {
                    break;
                }
                next.act(random);
            }
            random.pick(registers).act(random);
        }

        @Override
        public void beforeHealing() {
            List<RoutedCall> calls = client.awaitAll();
            switch (scene) {
                case HEALTHY -> requireServedOnce(calls);
                case REFUSING_NODE -> requireLeastLimit();
                case HANGING_LOOP ->
                    calls.stream()
                            .filter(call -> call.kind() == CallKind.READ || call.kind() == CallKind.WINDOWED)
                            .filter(call -> !call.isLinearizable())
                            .forEach(this::requireServed);
                case ROUGH -> {}
            }
            client.overload(0);
        }

        private void requireServedOnce(List<RoutedCall> calls) {
            calls.forEach(this::requireServed);
            long neededBytes = 0;
            long carriedBytes = 0;
            for (RoutedCall call : calls) {
                neededBytes += client.valueBytes(call.key);
                carriedBytes += (long) call.sent.size() * client.valueBytes(call.key);
            }
            if (carriedBytes > MAX_OVERHEAD * neededBytes) {
                List<RoutedCall> repeated = calls.stream()
                        .filter(call -> call.sent.size() > 1)
                        .sorted(Comparator.comparingInt(call -> -client.valueBytes(call.key)))
                        .toList();
                stage.findings()
                        .violated(
                                Violation.EXTRA_WORK,
                                "",
                                "calls of " + neededBytes + " bytes took " + carriedBytes + " on a line of "
                                        + client.line.speed + ". Of the " + repeated.size()
                                        + " that were repeated, the largest: " + repeated.get(0));
            }
        }

        private void requireServed(RoutedCall call) {
            if (!call.isServed()) {
                stage.findings()
                        .violated(Violation.PROGRESS, call.key.bytes().utf8(), "a call was not served: " + call);
            }
        }

        private void requireLeastLimit() {
            int most = client.watchOf(REFUSING_NODE).stream.mostUnanswered();
            if (most > SendLimit.MIN_CALLS) {
                stage.findings()
                        .violated(Violation.EXTRA_WORK, "", "a node that served no call had " + most + " at a time");
            }
        }

        /** The last reads only judge the histories, and so must not fill the line. */
        @Override
        public void probe() {
            all.forEach(session -> session.weigh(RoutedClient.SMALL_BYTES));
            client.readAndCheck(all, registers, stage.findings());
        }
    }
}
