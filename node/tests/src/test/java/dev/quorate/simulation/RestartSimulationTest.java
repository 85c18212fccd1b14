package dev.quorate.simulation;

import static dev.quorate.core.Seeds.runsAllSeeds;
import static dev.quorate.core.Seeds.simulatedSeeds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.simulation.plan.RestartPlans;
import dev.quorate.simulation.world.Subject;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The mistakes of the polls are in {@code CollectionTracesTest}. */
class RestartSimulationTest {
    private static final int SEEDS = 24;

    @Test
    @Tag("full")
    void nothingDeletedReturnsAndKeysAreCollectedWhileANodeIsAlwaysAway() {
        Sweep sweep = new Sweep();
        for (long seed : simulatedSeeds(SEEDS)) {
            RunReport report = Simulation.run(RestartPlans.plan(seed), new Subject());
            assertThat(report.violations())
                    .as(new SimCommand.OfRestarts().replay(report.plan()))
                    .isEmpty();
            sweep.add(report);
        }
        if (runsAllSeeds()) {
            for (String counter : List.of(
                    "sim_keys_collected_under_faults_total",
                    "tombstones_questions_repeated_total",
                    "tombstones_polls_expired_total",
                    "tombstones_outlasting_restart_total",
                    "hints_delivered_total",
                    "transfers_handed_over_total")) {
                assertThat(sweep.counter(counter)).as(counter).isPositive();
            }
        }
    }
}
