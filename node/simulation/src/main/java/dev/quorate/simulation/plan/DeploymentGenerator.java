package dev.quorate.simulation.plan;

import dev.quorate.core.ring.Feature;
import dev.quorate.simulation.workload.ExpiryWorkload;
import dev.quorate.simulation.workload.Moment;
import dev.quorate.simulation.workload.RaceWorkload;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.RingChange;
import dev.quorate.simulation.world.SimRandom;
import java.util.ArrayList;
import java.util.List;

/** Adds datacenters, a rolling upgrade, collection and expiry to a plan. It has random numbers of its own, so the rest of the plan stays. */
public final class DeploymentGenerator {
    private static final long MILLI = 1_000_000;

    /** Among the plans in which no voter loses its disk; that makes a third of all. */
    private static final double UPGRADES = 0.43;

    /** Among the plans without an upgrade. */
    private static final double BOOTSTRAP_FILES = 0.15;

    private static final double SEVERAL_DATACENTERS = 0.35;
    /** Among the plans that allow it; that makes over a third of all. */
    private static final double COLLECTING = 0.6;
    /** Most of them fail, since some node is unreachable. */
    private static final int UPGRADE_ATTEMPTS = 5;

    private static final int RACES = 8;
    private static final int EXPIRING_CLIENTS = 40;

    private final Plan base;
    private final int machines;
    private final long chaosNanos;
    private final SimRandom random;
    private final List<Fault> faults;
    private final List<RingChange> changes;

    public DeploymentGenerator(Plan base) {
        this.base = base;
        this.machines = base.first().setup().nodes();
        this.chaosNanos = base.first().setup().chaosNanos();
        this.random = SimRandom.fork(base.seed(), "deployment", 0);
        this.faults = new ArrayList<>(base.first().faults());
        this.changes = new ArrayList<>(base.first().changes());
    }

    public Plan generate() {
        boolean ringMayChange = faults.stream().noneMatch(fault -> PlanGenerator.AMNESIA.contains(fault.kind()));
        boolean upgrades = ringMayChange && random.chance(UPGRADES);
        List<Integer> datacenters = random.chance(SEVERAL_DATACENTERS) ? addDatacenters() : List.of();
        int localPercent = datacenters.isEmpty() ? 0 : random.pick(List.of(30, 60, 95));
        Deployment deployment = new Deployment(
                datacenters,
                upgrades ? Feature.OLDEST_LEVEL : Feature.LATEST_LEVEL,
                upgrades ? addUpgrade() : 0,
                localPercent,
                ringMayChange ? addLifecycle() : Deployment.Lifecycle.NONE);
        if (!upgrades && random.chance(BOOTSTRAP_FILES)) {
            deployment = deployment.fromBootstrapFiles();
        }
        return withWorkloads(base.withCluster(
                base.first().withDeployment(deployment).withFaults(faults).withChanges(changes)));
    }

    /** The plan itself, or by that chance with a rolling upgrade. A voter that loses its disk may forget the level, so such plans get none. */
    static Plan sometimesUpgrading(Plan plan, double chance) {
        boolean mayUpgrade =
                plan.clusters().size() == 1 && PlanGenerator.AMNESIA.stream().noneMatch(plan.first()::has);
        return mayUpgrade && SimRandom.fork(plan.seed(), "upgrade", 0).chance(chance)
                ? new DeploymentGenerator(plan).upgrading()
                : plan;
    }

    /** Adds nothing but a rolling upgrade from the previous release. */
    Plan upgrading() {
        Deployment usual = base.first().deployment();
        Deployment upgrading = new Deployment(
                usual.datacenters(), Feature.OLDEST_LEVEL, addUpgrade(), usual.localPercent(), usual.lifecycle());
        return base.withCluster(
                base.first().withDeployment(upgrading).withFaults(faults).withChanges(changes));
    }

    private Plan withWorkloads(Plan plan) {
        Deployment deployment = plan.first().deployment();
        if (!deployment.collects()) {
            return plan;
        }
        SimRandom own = SimRandom.fork(plan.seed(), "lifecycle workload", 0);
        Plan racing = plan.plus(new RaceWorkload(Moment.scatter(own, RACES, chaosNanos)));
        return deployment.expires()
                ? racing.plus(new ExpiryWorkload(Moment.scatter(own, EXPIRING_CLIENTS, chaosNanos)))
                : racing;
    }

    private Deployment.Lifecycle addLifecycle() {
        // A node notices an old identity by its records, which collection takes away.
        if (faults.stream().anyMatch(fault -> fault.kind() == Fault.Kind.IDENTITY_ROLLED_BACK)
                || !random.chance(COLLECTING)) {
            return Deployment.Lifecycle.NONE;
        }
        boolean expires = random.chance(0.8);
        // A majority that jumps ahead lets values expire early, and one that is set back delays collection.
        faults.replaceAll(fault -> fault.kind() == Fault.Kind.CLOCK_JUMP && (expires || fault.pick() % 2 != 0)
                ? fault.as(Fault.Kind.WRONG_CLOCK)
                : fault);
        return expires ? Deployment.Lifecycle.EXPIRING : Deployment.Lifecycle.COLLECTING;
    }

    private List<Integer> addDatacenters() {
        int count = random.pick(List.of(2, 2, 3));
        List<Integer> datacenters = new ArrayList<>();
        for (int machine = 1; machine <= machines; machine++) {
            datacenters.add(random.nextInt(count));
        }
        PlanGenerator.add(base.first().setup(), faults, Fault.Kind.DATACENTER_LOST, 1 + random.nextInt(2), random);
        return datacenters;
    }

    /**
     * One machine tries the new release and goes back, then all get it. The operator asks for the next level once too early,
     * and then again and again. Returns the machines that begin with the former release, as bits.
     */
    private int addUpgrade() {
        int pioneer = 1 + random.nextInt(machines);
        int former = random.nextInt(1 << machines) | 1 << (pioneer - 1);
        long installed = random.between(chaosNanos / 5, chaosNanos * 2 / 3);
        long back = installed / 2;
        install(Fault.Kind.NEW_RELEASE, pioneer, random.between(0, back - 1));
        install(Fault.Kind.FORMER_RELEASE, pioneer, back);
        for (int machine = 1; machine <= machines; machine++) {
            if ((former >> (machine - 1) & 1) == 1) {
                install(Fault.Kind.NEW_RELEASE, machine, random.between(back + 1, installed));
            }
        }
        upgrade(random.between(back + 1, installed));
        for (int attempt = 0; attempt < UPGRADE_ATTEMPTS; attempt++) {
            upgrade(random.between(installed, chaosNanos));
        }
        return former;
    }

    private void install(Fault.Kind release, int machine, long atNanos) {
        faults.add(new Fault(
                faults.size(),
                release,
                atNanos,
                random.betweenByMagnitude(10, 300) * MILLI,
                machine,
                machine,
                0,
                1,
                1));
    }

    private void upgrade(long atNanos) {
        int asked = 1 + random.nextInt(machines);
        changes.add(new RingChange(changes.size(), RingChange.Command.UPGRADE, atNanos, asked, asked, asked, 0));
    }
}
