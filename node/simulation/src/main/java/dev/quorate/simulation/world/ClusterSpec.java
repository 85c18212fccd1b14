package dev.quorate.simulation.world;

import java.util.List;
import java.util.OptionalInt;

/**
 * One cluster of a run as data: how it is built, and what happens to it. Times count from the start of the workloads.
 *
 * @param number from 1; it is the cluster's number in dots and links
 * @param mostLoops each process has from one to this many event loops
 */
public record ClusterSpec(
        int number,
        Setup setup,
        Deployment deployment,
        Tuning tuning,
        int mostLoops,
        List<Fault> faults,
        List<RingChange> changes,
        FirstReplicas firstReplicas) {
    /** A cluster that has all its replicas from the beginning. */
    public ClusterSpec(
            int number,
            Setup setup,
            Deployment deployment,
            Tuning tuning,
            int mostLoops,
            List<Fault> faults,
            List<RingChange> changes) {
        this(number, setup, deployment, tuning, mostLoops, faults, changes, new FirstReplicas(setup.n(), setup.n()));
    }

    public ClusterSpec {
        faults = List.copyOf(faults);
        changes = List.copyOf(changes);
    }

    /** The only cluster of a run, in one datacenter, at the latest level and without faults. */
    public static ClusterSpec of(Setup setup) {
        return new ClusterSpec(1, setup, Deployment.PLAIN, Tuning.DEFAULTS, 1, List.of(), List.of());
    }

    public ClusterSpec withDeployment(Deployment other) {
        return new ClusterSpec(number, setup, other, tuning, mostLoops, faults, changes, firstReplicas);
    }

    public ClusterSpec withTuning(Tuning other) {
        return new ClusterSpec(number, setup, deployment, other, mostLoops, faults, changes, firstReplicas);
    }

    public ClusterSpec withLoops(int most) {
        return new ClusterSpec(number, setup, deployment, tuning, most, faults, changes, firstReplicas);
    }

    public ClusterSpec withFaults(List<Fault> others) {
        return new ClusterSpec(number, setup, deployment, tuning, mostLoops, others, changes, firstReplicas);
    }

    public ClusterSpec withChanges(List<RingChange> others) {
        return new ClusterSpec(number, setup, deployment, tuning, mostLoops, faults, others, firstReplicas);
    }

    public ClusterSpec growingFrom(FirstReplicas first) {
        return new ClusterSpec(number, setup, deployment, tuning, mostLoops, faults, changes, first);
    }

    public boolean has(Fault.Kind kind) {
        return faults.stream().anyMatch(fault -> fault.kind() == kind);
    }

    /** The machine for whose {@link Fault.Kind#RETURN return} that one stands; empty for an ordinary one. */
    public OptionalInt formerOf(int machine) {
        return faults.stream()
                .filter(fault -> fault.kind() == Fault.Kind.RETURN && fault.other() == machine)
                .mapToInt(Fault::machine)
                .findFirst();
    }

    public boolean grows() {
        return firstReplicas.defaultBucket() < setup.n();
    }
}
