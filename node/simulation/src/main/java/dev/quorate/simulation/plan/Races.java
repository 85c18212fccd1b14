package dev.quorate.simulation.plan;

import dev.quorate.simulation.workload.ClientOp;
import dev.quorate.simulation.workload.KeyValueWorkload;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.Setup;
import dev.quorate.simulation.world.SimRandom;
import java.util.ArrayList;
import java.util.List;

/**
 * Adds the races of plain writes, which chance alone seldom brings about: a worker reads a job while its put is under way and writes behind it, a
 * coordinator dies before its answer, and clients delete during a partition. It has its own random numbers, so the rest of each plan stays the same.
 */
final class Races {
    private static final double SHARE_OF_PLANS = 0.5;
    private static final int JOBS = 20;
    private static final int MAX_CRASHES = 4;
    private static final int DELETES_IN_A_PARTITION = 4;
    private static final int ATTEMPTS = 3;
    private static final long TIMEOUT_NANOS = 500_000_000;

    private final Setup setup;
    private final SimRandom random;
    private final List<ClientOp> steps;

    private Races(Setup setup, SimRandom random, List<ClientOp> steps) {
        this.setup = setup;
        this.random = random;
        this.steps = new ArrayList<>(steps);
    }

    /** @param plan of one cluster, whose first workload is that of the default bucket */
    static Plan addTo(Plan plan) {
        SimRandom random = SimRandom.fork(plan.seed(), "races", 0);
        if (!random.chance(SHARE_OF_PLANS)) {
            return plan;
        }
        Setup setup = plan.first().setup();
        List<Fault> faults = new ArrayList<>(plan.first().faults());
        PlanGenerator.add(setup, faults, Fault.Kind.COORDINATOR_CRASH, random.nextInt(MAX_CRASHES + 1), random);
        PlanGenerator.add(setup, faults, Fault.Kind.PARTITION, setup.nodes() > setup.n() ? 1 : 0, random);
        Races races =
                new Races(setup, random, ((KeyValueWorkload) plan.workloads().get(0)).steps());
        for (int job = 0; job < JOBS; job++) {
            races.addJob(random.between(0, setup.chaosNanos()), races.anyNode());
        }
        // A delete could explain away a lost value.
        boolean deletes = random.chance(0.5);
        for (Fault fault : faults) {
            if (fault.kind() == Fault.Kind.COORDINATOR_CRASH) {
                races.addJob(fault.atNanos(), fault.machine());
            } else if (fault.kind() == Fault.Kind.PARTITION && deletes) {
                races.addDeletes(fault);
            }
        }
        return plan.withCluster(plan.first().withFaults(faults)).withWorkload(0, new KeyValueWorkload(races.steps));
    }

    private void addJob(long atNanos, int node) {
        int client = random.nextInt(setup.clients());
        int key = random.nextInt(setup.keys());
        long lagNanos = random.between(0, 4 * setup.latencyNanos() + setup.syncNanos());
        add(ClientOp.Action.BLIND_PUT, atNanos, client, key, node);
        add(ClientOp.Action.READ_MODIFY_WRITE, atNanos + lagNanos, (client + 1) % setup.clients(), key, anyNode());
    }

    private void addDeletes(Fault partition) {
        for (int i = 0; i < DELETES_IN_A_PARTITION; i++) {
            add(
                    ClientOp.Action.BLIND_DELETE,
                    partition.atNanos() + random.between(0, partition.durationNanos()),
                    random.nextInt(setup.clients()),
                    random.nextInt(setup.keys()),
                    anyNode());
        }
    }

    private void add(ClientOp.Action action, long atNanos, int client, int key, int node) {
        int majority = setup.n() / 2 + 1;
        steps.add(new ClientOp(
                steps.size(),
                Math.min(atNanos, setup.chaosNanos()),
                client,
                key,
                action,
                node,
                anyNode(),
                majority,
                majority,
                ATTEMPTS,
                ClientOp.Retry.ANYWHERE,
                false,
                TIMEOUT_NANOS,
                random.nextInt(1 << 30),
                1,
                1));
    }

    private int anyNode() {
        return 1 + random.nextInt(setup.nodes());
    }
}
