package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Seeds;
import dev.quorate.core.replica.SafetyRules;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.plan.OldCopyPlans;
import dev.quorate.simulation.world.Subject;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** A node that is started from an older copy as recovering breaks no guarantee. */
class OldCopySimulationTest {
    @Test
    void noSeedBreaksAnInvariant() {
        AtomicLong recovered = new AtomicLong();
        Seeds.forEachSeed(60, seed -> {
            RunReport report = Simulation.run(OldCopyPlans.plan(seed), new Subject());
            assertThat(report.violations()).isEmpty();
            recovered.addAndGet(report.counters().getOrDefault("sim_old_copies_recovered_total", 0L));
        });
        if (Seeds.runsAllSeeds()) {
            assertThat(recovered).hasValueGreaterThan(20);
        }
    }

    @Test
    @PlantedMistake
    void aCopyThatAnswersReadsAtOnceIsCaught() {
        Subject subject = new Subject() {
            @Override
            public SafetyRules rules(Metrics metrics) {
                return new SafetyRules(super.rules(metrics).versions()) {
                    @Override
                    public boolean oldCopiesRecover() {
                        return false;
                    }
                };
            }
        };
        long seed = CatchingSeeds.of(OldCopySimulationTest.class)
                .find(
                        "A21 a copy answers reads at once",
                        each -> Simulation.run(OldCopyPlans.plan(each), subject).violations().stream()
                                .anyMatch(violation -> !violation.invariant().equals(Violation.DEFECT)));
        assertThat(Simulation.run(OldCopyPlans.plan(seed), new Subject()).violations())
                .isEmpty();
    }
}
