package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ErasureMistake;
import dev.quorate.core.Seeds;
import dev.quorate.core.mistakes.WithMistakes;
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
        Seeds.forEachSimulatedSeed(20, seed -> {
            RunReport report = Simulation.run(DamagePlans.plan(seed), new Subject());
            assertThat(report.violations()).isEmpty();
            erased.addAndGet(report.counters().getOrDefault("sim_records_erased_total", 0L));
        });
        if (Seeds.runsAllSeeds()) {
            assertThat(erased).hasValueGreaterThan(40);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"R7_OWNED_SLOTS_DO_NOT_RECOVER", "R7_LEAVES_STAY_VALID"})
    @WithMistakes
    void aMissingStepIsCaught(ErasureMistake mistake) {
        long seed = CatchingSeeds.of(DamageSimulationTest.class)
                .find(
                        mistake.name(),
                        each -> Mistaken.run(DamagePlans.plan(each), mistake).violations().stream()
                                .anyMatch(violation -> !violation.invariant().equals(Violation.DEFECT)));
        assertThat(Simulation.run(DamagePlans.plan(seed), new Subject()).violations())
                .isEmpty();
    }
}
