package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Seeds;
import dev.quorate.core.mistakes.WithMistakes;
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
        Seeds.forEachSimulatedSeed(60, seed -> {
            RunReport report = Simulation.run(OldCopyPlans.plan(seed), new Subject());
            assertThat(report.violations()).isEmpty();
            recovered.addAndGet(report.counters().getOrDefault("sim_old_copies_recovered_total", 0L));
        });
        if (Seeds.runsAllSeeds()) {
            assertThat(recovered).hasValueGreaterThan(20);
        }
    }

    @Test
    @WithMistakes
    void aCopyThatAnswersReadsAtOnceIsCaught() {
        String mistake = "A21_A_COPY_ANSWERS_READS_AT_ONCE";
        long seed = CatchingSeeds.of(OldCopySimulationTest.class)
                .find(
                        mistake,
                        each -> Mistaken.run(OldCopyPlans.plan(each), mistake).violations().stream()
                                .anyMatch(violation -> !violation.invariant().equals(Violation.DEFECT)));
        assertThat(Simulation.run(OldCopyPlans.plan(seed), new Subject()).violations())
                .isEmpty();
    }
}
