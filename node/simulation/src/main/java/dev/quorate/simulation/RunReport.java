package dev.quorate.simulation;

import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.plan.Plan;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.Situations;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The results of one run.
 *
 * @param simulatedNanos virtual time that passed, for the whole cluster
 * @param operations reads and writes that clients requested
 * @param faults that occurred, by kind
 * @param trace equal exactly if two runs were the same
 */
public record RunReport(
        Plan plan,
        List<Violation> violations,
        long trace,
        long events,
        long messages,
        long simulatedNanos,
        long operations,
        Map<Fault.Kind, Integer> faults,
        int crashesThatLostData,
        Situations situations,
        Map<String, Long> counters) {
    public boolean failed() {
        return !violations.isEmpty();
    }

    /** The numbers of the invariants that failed. */
    public SortedSet<String> invariants() {
        SortedSet<String> invariants = new TreeSet<>();
        violations.forEach(violation -> invariants.add(violation.invariant()));
        return invariants;
    }
}
