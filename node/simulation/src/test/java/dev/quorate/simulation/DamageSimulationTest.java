package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Seeds;
import dev.quorate.core.replica.ErasureStep;
import dev.quorate.core.replica.SafetyRules;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.plan.DamagePlans;
import dev.quorate.simulation.world.Subject;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Damaged blocks on one disk break no guarantee of any bucket type. {@code DamagedBlocksTest} has the mistakes that are too rare for chance. */
class DamageSimulationTest {
    @Test
    void noSeedBreaksAnInvariant() {
        AtomicLong erased = new AtomicLong();
        Seeds.forEachSeed(20, seed -> {
            RunReport report = Simulation.run(DamagePlans.plan(seed), new Subject());
            assertThat(report.violations()).isEmpty();
            erased.addAndGet(report.counters().getOrDefault("sim_records_erased_total", 0L));
        });
        if (Seeds.runsAllSeeds()) {
            assertThat(erased).hasValueGreaterThan(40);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"RECOVER_SLOTS", "INVALIDATE_LEAVES"})
    @PlantedMistake
    void aMissingStepIsCaught(ErasureStep missing) {
        Subject subject = new Subject() {
            @Override
            public SafetyRules rules(Metrics metrics) {
                return new SafetyRules(super.rules(metrics).versions()) {
                    @Override
                    public boolean takes(ErasureStep step) {
                        return step != missing;
                    }
                };
            }
        };
        long seed = CatchingSeeds.of(DamageSimulationTest.class)
                .find(
                        "R7 without " + missing,
                        each -> Simulation.run(DamagePlans.plan(each), subject).violations().stream()
                                .anyMatch(violation -> !violation.invariant().equals(Violation.DEFECT)));
        assertThat(Simulation.run(DamagePlans.plan(seed), new Subject()).violations())
                .isEmpty();
    }
}
