package dev.quorate.simulation;

import static dev.quorate.core.Seeds.runsAllSeeds;
import static dev.quorate.core.Seeds.simulatedSeeds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.plan.SlowLinePlans;
import dev.quorate.simulation.world.Subject;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A client behind a slow line gives a healthy or a refusing node no extra work, and breaks no guarantee during faults. */
@Tag("full")
class SlowLineSimulationTest {
    private static final int SEEDS = 28;

    enum Mistake {
        REFUSALS_RAISE_THE_LIMIT,
        ONLY_MESSAGES_END_A_SILENCE,
        WINDOWS_IGNORE_THE_SIZE
    }

    @Test
    void callsToAHealthyClusterAreSentOnceAndSucceed() {
        Sweep sweep = new Sweep();
        for (long seed : simulatedSeeds(SEEDS)) {
            RunReport report = Simulation.run(SlowLinePlans.plan(seed), new Subject());
            assertThat(report.violations())
                    .as(new SimCommand.OfSlowLines().replay(report.plan()))
                    .isEmpty();
            sweep.add(report);
        }
        if (runsAllSeeds()) {
            for (String counter : List.of(
                    "sim_routed_limits_reached_total",
                    "sim_routed_signs_of_life_total",
                    "sim_routed_attempts_given_up_total",
                    "sim_routed_reads_hedged_total")) {
                assertThat(sweep.counter(counter)).as(counter).isPositive();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    @WithMistakes
    void generatedSeedsCatchAPlantedMistake(Mistake mistake) {
        long found = CatchingSeeds.of(SlowLineSimulationTest.class)
                .find(
                        mistake.name(),
                        seed -> Mistaken.run(SlowLinePlans.plan(seed), mistake)
                                .invariants()
                                .contains(Violation.EXTRA_WORK));

        assertThat(Simulation.run(SlowLinePlans.plan(found), new Subject()).violations())
                .as("seed %d without the mistake", found)
                .isEmpty();
    }
}
