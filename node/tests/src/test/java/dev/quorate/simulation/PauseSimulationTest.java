package dev.quorate.simulation;

import static dev.quorate.core.Seeds.runsAllSeeds;
import static dev.quorate.core.Seeds.simulatedSeeds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.simulation.plan.PausePlans;
import dev.quorate.simulation.plan.PausePlans.Past;
import dev.quorate.simulation.plan.Plan;
import dev.quorate.simulation.world.Subject;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An acknowledged write stays when a node continues with old attempts, an old time or an old disk. */
class PauseSimulationTest {
    @Test
    void noSeedBreaksAnInvariant() {
        Sweep sweep = new Sweep();
        for (long seed : simulatedSeeds(18)) {
            RunReport report = Simulation.run(PausePlans.plan(seed), new Subject());
            assertThat(report.violations())
                    .as(new SimCommand.OfPauses().replay(report.plan()))
                    .isEmpty();
            sweep.add(report);
        }
        if (runsAllSeeds()) {
            for (String counter : List.of(
                    "write_windows_missed_total", "clock_behind_failures_total", "sim_snapshots_started_total")) {
                assertThat(sweep.counter(counter)).as(counter).isPositive();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "T5_WINDOWS_ARE_IGNORED, ATTEMPTS, I30",
        "N9_A_REPETITION_LEAVES_NO_MARK, ATTEMPTS, I32",
        "Z6_THE_TIME_OF_PEERS_IS_IGNORED, TIME, I20",
        "A25_THE_LOG_IS_NOT_COMPARED, DISK, I30"
    })
    @WithMistakes
    void aMistakeIsCaught(String mistake, Past past, String invariant) {
        long found = CatchingSeeds.of(PauseSimulationTest.class)
                .find(
                        mistake,
                        seed -> Mistaken.run(plan(seed, past), mistake)
                                .invariants()
                                .contains(invariant));

        assertThat(Simulation.run(plan(found, past), new Subject()).violations())
                .isEmpty();
    }

    /** With offers, the owners' fences stop an old attempt too, and these plans end before a fence is forgotten (rules.md O13). */
    private static Plan plan(long seed, Past past) {
        Plan plan = PausePlans.plan(seed, past, 1);
        return past == Past.ATTEMPTS ? BeforeOffers.of(plan) : plan;
    }
}
