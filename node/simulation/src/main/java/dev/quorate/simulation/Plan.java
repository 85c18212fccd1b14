package dev.quorate.simulation;

import java.util.List;

/** Everything that happens in a run, as data, so that a failing run can be reduced by removing parts. Each process has 1 to {@code mostLoops} event loops. */
public record Plan(
        Setup setup,
        List<ClientOp> operations,
        List<Fault> faults,
        List<RingChange> changes,
        int mostLoops,
        Deployment deployment) {
    /** For a ring that does not change. */
    public Plan(Setup setup, List<ClientOp> operations, List<Fault> faults) {
        this(setup, operations, faults, List.of(), 1, Deployment.PLAIN);
    }

    public Plan {
        changes = List.copyOf(changes);
        operations = List.copyOf(operations);
        faults = List.copyOf(faults);
    }

    Plan withOperations(List<ClientOp> fewer) {
        return new Plan(setup, fewer, faults, changes, mostLoops, deployment);
    }

    Plan withFaults(List<Fault> fewer) {
        return new Plan(setup, operations, fewer, changes, mostLoops, deployment);
    }

    Plan withChanges(List<RingChange> fewer) {
        return new Plan(setup, operations, faults, fewer, mostLoops, deployment);
    }

    /** The number of parts that can be removed. */
    int size() {
        return operations.size() + faults.size() + changes.size();
    }

    /** One line per part, in the order of time. */
    public String describe() {
        StringBuilder text = new StringBuilder();
        text.append(setup).append('\n').append(deployment).append('\n');
        faults.stream()
                .sorted((a, b) -> Long.compare(a.atNanos(), b.atNanos()))
                .forEach(fault -> text.append("  ").append(fault).append('\n'));
        changes.stream()
                .sorted((a, b) -> Long.compare(a.atNanos(), b.atNanos()))
                .forEach(change -> text.append("  ").append(change).append('\n'));
        operations.stream()
                .sorted((a, b) -> Long.compare(a.atNanos(), b.atNanos()))
                .forEach(operation -> text.append("  ").append(operation).append('\n'));
        return text.toString();
    }
}
