package dev.quorate.simulation;

import dev.quorate.simulation.check.RegisterHistory;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.plan.LimpingPlans;

/** Plausible mistakes in the rules of limping.md, in nodes and in clients, each with the check that must fail. */
enum LimpingMistake {
    K1_THE_LIMIT_IS_ABSOLUTE(Violation.MISJUDGED),
    K5_A_LIMPING_COORDINATOR_DOES_NOT_STAND_BACK(Violation.PROGRESS),
    K5_A_COORDINATOR_DOES_NOT_WAIT_FOR_QUIET_OWNERS(Violation.PROGRESS),
    K5_AN_ANSWER_NEEDS_NO_LINEAGE(RegisterHistory.LINEARIZABLE),
    K6_A_REFUSAL_IS_BELIEVED_WHILE_AN_ATTEMPT_IS_OPEN(RegisterHistory.LINEARIZABLE),
    K6_ALL_WRITES_ARE_HEDGED("I5"),
    K6_A_RETRY_LOOKS_LIKE_A_FIRST_ATTEMPT(RegisterHistory.LINEARIZABLE),
    K6_LEAVING_A_SILENT_NODE_COSTS_A_TOKEN(Violation.PROGRESS),
    K11_A_WRITE_GOES_TO_A_QUIET_NODE(Violation.PROGRESS);

    private final String invariant;

    LimpingMistake(String invariant) {
        this.invariant = invariant;
    }

    boolean isCaughtBy(long seed) {
        return Mistaken.run(LimpingPlans.plan(seed), this).invariants().contains(invariant);
    }
}
