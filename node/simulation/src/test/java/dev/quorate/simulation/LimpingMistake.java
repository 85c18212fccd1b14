package dev.quorate.simulation;

import dev.quorate.core.replica.ConsensusRules;
import dev.quorate.core.replica.LimpingRules;
import dev.quorate.core.replica.SafetyRules;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.simulation.check.RegisterHistory;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.plan.LimpingPlans;
import dev.quorate.simulation.workload.CallKind;
import dev.quorate.simulation.workload.ClientRules;
import dev.quorate.simulation.world.Subject;
import java.util.List;

/** Plausible mistakes in the rules of limping.md, in nodes and in clients, each with the check that must fail. */
enum LimpingMistake {
    K1_THE_LIMIT_IS_ABSOLUTE(Violation.MISJUDGED, new LimpingRules() {
        @Override
        public boolean isMuchFaster(long peerDelayNanos, long ownDelayNanos) {
            return true;
        }
    }),
    K5_A_LIMPING_COORDINATOR_DOES_NOT_STAND_BACK(Violation.PROGRESS, new LimpingRules() {
        @Override
        public boolean standsBack() {
            return false;
        }
    }),
    K5_A_COORDINATOR_DOES_NOT_WAIT_FOR_QUIET_OWNERS(Violation.PROGRESS, new LimpingRules() {
        @Override
        public boolean waitsForQuietOwners() {
            return false;
        }
    }),
    K5_AN_ANSWER_NEEDS_NO_LINEAGE(RegisterHistory.LINEARIZABLE, new ConsensusRules() {
        @Override
        public boolean provesChosen(List<Long> lineage, long ballot) {
            return true;
        }
    }),
    K6_A_REFUSAL_IS_BELIEVED_WHILE_AN_ATTEMPT_IS_OPEN(RegisterHistory.LINEARIZABLE, new ClientRules() {
        @Override
        public boolean believesRefusal(int openAttempts) {
            return true;
        }
    }),
    K6_ALL_WRITES_ARE_HEDGED("I30", new ClientRules() {
        @Override
        public boolean hedges(CallKind kind) {
            return true;
        }
    }),
    K6_A_RETRY_LOOKS_LIKE_A_FIRST_ATTEMPT(RegisterHistory.LINEARIZABLE, new ClientRules() {
        @Override
        public int attemptNumber(int attemptsInDoubt) {
            return 1;
        }
    });

    private final String invariant;
    private final LimpingRules limping;
    private final ConsensusRules consensus;
    private final ClientRules client;

    LimpingMistake(String invariant, LimpingRules wrong) {
        this(invariant, wrong, new ConsensusRules(), new ClientRules());
    }

    LimpingMistake(String invariant, ConsensusRules wrong) {
        this(invariant, new LimpingRules(), wrong, new ClientRules());
    }

    LimpingMistake(String invariant, ClientRules wrong) {
        this(invariant, new LimpingRules(), new ConsensusRules(), wrong);
    }

    LimpingMistake(String invariant, LimpingRules limping, ConsensusRules consensus, ClientRules client) {
        this.invariant = invariant;
        this.limping = limping;
        this.consensus = consensus;
        this.client = client;
    }

    boolean isCaughtBy(long seed) {
        return Simulation.run(LimpingPlans.plan(seed, client), subject())
                .invariants()
                .contains(invariant);
    }

    private Subject subject() {
        return new Subject() {
            @Override
            public SafetyRules rules(Metrics metrics) {
                return new SafetyRules(super.rules(metrics).versions()) {
                    @Override
                    public LimpingRules limping() {
                        return limping;
                    }

                    @Override
                    public ConsensusRules consensus() {
                        return consensus;
                    }
                };
            }
        };
    }
}
