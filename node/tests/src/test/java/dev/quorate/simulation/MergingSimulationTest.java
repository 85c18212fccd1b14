package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Seeds;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.ring.BucketType;
import dev.quorate.simulation.plan.TypePlans;
import dev.quorate.simulation.world.Subject;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The types latest, counter and set under faults. The mistakes that chance hardly ever reveals are in {@code MergingTracesTest}. */
class MergingSimulationTest {
    @Test
    void noSeedBreaksAnInvariant() {
        Sweep sweep = new Sweep();
        for (long seed : Seeds.simulatedSeeds(30)) {
            RunReport report = Simulation.run(new SimCommand.OfTypes().plan(seed), new Subject());
            assertThat(report.violations())
                    .as(new SimCommand.OfTypes().replay(report.plan()))
                    .isEmpty();
            sweep.add(report);
        }
        if (Seeds.runsAllSeeds()) {
            assertThat(List.of(
                            "counters_folded_total",
                            "counters_retries_unknown_total",
                            "sim_counter_beyond_64_bits_total",
                            "sim_counter_ensured_expiries_total",
                            "sim_counter_large_increments_total",
                            "sim_counter_racing_puts_total",
                            "sim_counter_retries_total",
                            "sim_counter_scans_total",
                            "sim_latest_retries_total",
                            "sim_latest_scans_total",
                            "sim_latest_touches_total",
                            "sim_set_touches_total"))
                    .allSatisfy(counter ->
                            assertThat(sweep.counter(counter)).as(counter).isPositive());
        }
    }

    @ParameterizedTest
    @CsvSource({"LATEST, 30", "SET, 300"})
    @Tag("full")
    void linkedClustersConvergeThroughRestartsAndPartitions(BucketType type, int allRestarts) {
        int restarts = Math.max(30, Seeds.rounds(allRestarts));
        RunReport report = Simulation.run(TypePlans.restarts(1, type, restarts), new Subject());
        assertThat(report.violations()).isEmpty();
        assertThat(report.counters().get("sim_" + type.text() + "_writes_total"))
                .isGreaterThan(2L * restarts);
    }

    @ParameterizedTest
    @CsvSource({
        "T1_A_VALUE_BEATS_A_TOMBSTONE, I30",
        "T2_THE_OWN_CLOCK_DECIDES, I30",
        "N3_A_DELETE_SUBTRACTS, I31",
        "N4_A_MERGE_KEEPS_FOLDED_SHARES, I31",
        "N4_NOTHING_IS_FOLDED, I31",
        "N10_A_PUT_IS_A_SHARE, I31",
        "N10_A_FOLD_DROPS_THE_BASE, I31",
        "N11_NO_ROOM_IS_LEFT, I31",
        "N11_THE_BASE_IS_ADDED_IN_64_BITS, I31"
    })
    @WithMistakes
    void aPlantedMistakeIsCaught(MergingMistake mistake, String invariant) {
        long caught = CatchingSeeds.of(MergingSimulationTest.class)
                .find(
                        mistake.name(),
                        seed -> Mistaken.run(TypePlans.plan(seed), mistake)
                                .invariants()
                                .contains(invariant));
        assertThat(Simulation.run(TypePlans.plan(caught), new Subject()).violations())
                .as("seed %d without the mistake", caught)
                .isEmpty();
    }
}
