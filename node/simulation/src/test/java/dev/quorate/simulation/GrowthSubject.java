package dev.quorate.simulation;

import dev.quorate.core.node.GrowthRules;
import dev.quorate.core.replica.SafetyRules;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.topology.RegisterRules;
import dev.quorate.simulation.world.Subject;

/** Production's nodes with other rules for raising the replicas. */
public final class GrowthSubject extends Subject {
    private final GrowthRules planted;

    public GrowthSubject(GrowthRules planted) {
        this.planted = planted;
    }

    @Override
    public SafetyRules rules(Metrics metrics) {
        return new SafetyRules(super.rules(metrics).versions()) {
            @Override
            public GrowthRules growth() {
                return planted;
            }
        };
    }

    @Override
    public RegisterRules registerRules() {
        return new RegisterRules() {
            @Override
            public GrowthRules growth() {
                return planted;
            }
        };
    }
}
