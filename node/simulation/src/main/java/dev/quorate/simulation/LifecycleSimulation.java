package dev.quorate.simulation;

import dev.quorate.core.link.LinkConfig;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotAllocator;
import dev.quorate.core.storage.Table;
import dev.quorate.core.topology.Topology;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.simulation.LinkSimulation.LinkReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Runs one cluster, or linked ones, with collection in seconds instead of minutes, under faults and clients that delete, let values expire, race, scan
 * and change buckets. {@link LifecycleWitness}, {@link LifecycleWorkload} and {@link ScanningClient} check I18 to I22.
 */
final class LifecycleSimulation {
    /** Is dropped and created again; then it is another bucket, whose keys have other hashes. */
    static final String TEMPORARY = "temporary";

    private static final long CHAOS_NANOS = 10_000_000_000L;
    private static final long STEP_NANOS = 250_000_000;
    private static final long REST_NANOS = 90_000_000_000L;
    private static final Duration PATIENCE = Duration.ofSeconds(1);
    private static final RecordCodec RECORDS = new RecordCodec();

    private final SimWorld world;
    private final SimRandom random;
    private final SimMetrics metrics = new SimMetrics();
    private final Findings findings;
    private final List<LinkedCluster> clusters = new ArrayList<>();
    private final ApiCalls calls;
    private final LinkFaults faults;
    private final LifecycleWorkload workload;
    private final ScanningClient scans;
    private boolean chain;

    LifecycleSimulation(long seed, Subject subject) {
        this.world = new SimWorld(seed);
        this.random = world.random("plan", 0);
        this.findings = new Findings(world);
        SimLines lines = new SimLines(world, clusters, findings);
        int size = random.pick(List.of(1, 1, 1, 1, 2, 2, 3));
        this.chain = size == 3 && random.chance(0.5);
        for (int number = 0; number < size; number++) {
            clusters.add(new LinkedCluster(world, settings(number, size == 1), subject, metrics, lines));
        }
        LifecycleWitness.observe(clusters, findings);
        this.calls = new ApiCalls(world, metrics);
        this.faults = new LinkFaults(world, clusters, lines, false);
        faults.keepLinks();
        this.workload = new LifecycleWorkload(calls, clusters, findings);
        this.scans = new ScanningClient(calls, clusters.get(0), findings);
    }

    private LinkedSettings settings(int number, boolean alone) {
        int nodes = random.pick(alone ? List.of(3, 4, 4, 5) : List.of(1, 2, 3, 4));
        int n = Math.min(nodes, 3);
        List<Member> members = IntStream.rangeClosed(1, nodes)
                .mapToObj(node -> new Member(new NodeId(node), 1, "dc", "rack", "host" + node))
                .toList();
        Mode writeMode = random.chance(0.5) ? Mode.STRICT : Mode.SLOPPY;
        return new LinkedSettings(
                number,
                RingState.of(SlotAllocator.initial(members, n, 1 + random.nextInt(3)), List.of(), Feature.LATEST_LEVEL),
                List.of(
                        LifecycleWorkload.bucket(LinkedSettings.SHARED, 1, n, writeMode),
                        LifecycleWorkload.bucket(LifecycleWorkload.SESSIONS, 2, n, writeMode),
                        LifecycleWorkload.bucket(LifecycleWorkload.ONCE, 3, n, writeMode)),
                new LinkConfig(1 << 20, 1000, Duration.ofMillis(200), LinkedSettings.COMPARE_INTERVAL),
                LifecycleWorkload.times(random, Duration.ofSeconds(3)));
    }

    LinkReport run() {
        try {
            clusters.forEach(LinkedCluster::heal);
            await(Violation.AVAILABILITY, this::unlinked);
            chaos();
            faults.heal();
            chain = false;
            // Late messages arrive, and values expire.
            world.runUntil(world.now() + CHAOS_NANOS);
            await("I19", () -> unlinked().or(workload::leftover).or(this::difference));
            workload.checkAll();
        } catch (RuntimeException defect) {
            findings.violated(Violation.DEFECT, "", defect + Simulation.stackOf(defect));
        }
        return new LinkReport(
                world.seed(),
                clusters.size(),
                workload.writes(),
                findings.violations(),
                metrics.totals(),
                world.trace());
    }

    private void chaos() {
        scans.fill();
        double late = random.pick(List.of(0.0, 0.02, 0.1));
        clusters.forEach(cluster -> cluster.delayMessages(late));
        workload.scatterExpiries(random.between(30, 100), CHAOS_NANOS);
        workload.scatterRaces(random.between(4, 16), CHAOS_NANOS);
        scatter(30, scans::step);
        scatter(6, this::useTemporaryBucket);
        scatter(random.between(1, 6), faults::strike);
        scatter(random.between(0, 2), this::suspend);
        if (random.chance(0.3)) {
            LinkedCluster cluster = random.pick(clusters);
            calls.later(
                    random.between(0, CHAOS_NANOS / 4),
                    () -> cluster.copyDisk(1 + random.nextInt(cluster.settings().nodes())));
            calls.later(CHAOS_NANOS - STEP_NANOS, cluster::restoreDisk);
        }
        world.runUntil(world.now() + CHAOS_NANOS);
    }

    private void suspend() {
        random.pick(clusters)
                .onAny(process -> calls.later(
                        0,
                        () -> faults.forAWhile(
                                () -> process.loop().siblings().forEach(SimEventLoop::pause),
                                () -> process.loop().siblings().forEach(SimEventLoop::resume))));
    }

    /** Creates it, writes to it, or drops it. It exists in the first cluster only. */
    private void useTemporaryBucket() {
        LinkedCluster cluster = clusters.get(0);
        cluster.onAny(process -> {
            Topology topology = process.core().whole().topology();
            Bucket known = process.ring().buckets().named(TEMPORARY);
            if (known == null) {
                int n = 1 + random.nextInt(process.ring().table().width());
                topology.createBucket(
                        LifecycleWorkload.bucket(TEMPORARY, 1, n, Mode.SLOPPY),
                        false,
                        PATIENCE,
                        outcome -> calls.later(0, this::fillTemporaryBucket));
            } else {
                calls.later(0, this::fillTemporaryBucket);
                topology.dropBucket(TEMPORARY, known.id(), PATIENCE, outcome -> calls.met("buckets_dropped"));
            }
        });
    }

    private void fillTemporaryBucket() {
        for (int key = 0; key < 4; key++) {
            calls.write(
                    clusters.get(0),
                    ApiCalls.request(TEMPORARY, "t" + key, "t", Bytes.EMPTY, false, null),
                    answer -> {});
        }
    }

    private void scatter(long times, Runnable event) {
        for (int i = 0; i < times; i++) {
            world.after(random.between(0, CHAOS_NANOS), SimWorld.WORLD_LANE, SimWorld.EventKind.FAULT, event);
        }
    }

    private void await(String invariant, Supplier<Optional<String>> problem) {
        long giveUpNanos = world.now() + REST_NANOS;
        Optional<String> found = problem.get();
        while (found.isPresent() && world.now() < giveUpNanos) {
            world.runUntil(world.now() + STEP_NANOS);
            found = problem.get();
        }
        found.ifPresent(text -> findings.violated(invariant, "", text));
    }

    /** Adds the links that are missing, and names one of them. */
    private Optional<String> unlinked() {
        Optional<String> missing = Optional.empty();
        for (int here = 0; here < clusters.size(); here++) {
            List<LinkedProcess> serving = clusters.get(here).serving();
            if (serving.isEmpty() || serving.stream().anyMatch(LifecycleSimulation::recovers)) {
                missing = Optional.of(clusters.get(here) + " does not serve");
            }
            for (int there = 0; there < clusters.size(); there++) {
                int number = there;
                if (here != there
                        && (!chain || Math.abs(here - there) == 1)
                        && serving.stream().anyMatch(process -> process.ring().link(number) == null)) {
                    faults.link(here, there);
                    missing = Optional.of(clusters.get(here) + " has no link to " + clusters.get(there));
                }
            }
        }
        return missing;
    }

    private static boolean recovers(LinkedProcess process) {
        return process.core().shards().stream()
                .anyMatch(shard -> shard.replica().recovering().count() > 0);
    }

    /** Among all owners of the shared keys. */
    private Optional<String> difference() {
        return clusters.stream()
                .flatMap(cluster -> cluster.serving().stream())
                .flatMap(process -> process.storage().content(Table.DATA).values().stream())
                .map(stored -> RECORDS.decode(stored).key())
                .filter(key -> key.bucketId() == 1)
                .distinct()
                .filter(key -> clusters.stream()
                                .flatMap(cluster -> cluster.replicas(LinkedSettings.HASHER.hash(key)))
                                .distinct()
                                .count()
                        != 1)
                .findFirst()
                .map(key -> "the owners of " + key + " differ");
    }
}
