package dev.quorate.simulation;

import static dev.quorate.core.Seeds.runsAllSeeds;
import static dev.quorate.core.Seeds.simulatedSeeds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.simulation.check.RegisterHistory;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.plan.IndexPlans;
import dev.quorate.simulation.plan.Plan;
import dev.quorate.simulation.world.Subject;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Queries of indexes are never stale under all faults, builds and restores, and no entry stays behind. */
@Tag("full")
class IndexSimulationTest {
    private static final int SEEDS = 35;

    /** One for each check of the workload. {@link IndexMistakesTest} has all mistakes. */
    enum Mistake {
        IX2_THE_ACCEPT_PRECEDES_THE_ENTRIES(RegisterHistory.LINEARIZABLE),
        IX3_NOTHING_IS_DELETED(Violation.ENTRIES),
        IX4_A_QUERY_TRUSTS_THE_ENTRY(Violation.STALE_MATCH),
        IX5_NOTHING_IS_REPAIRED(Violation.ENTRIES),
        IX7_AN_EXPIRED_VALUE_IS_JUST_COLLECTED(Violation.ENTRIES),
        IX12_AN_ENTRY_THAT_LIVES_AGAIN_IS_NOT_LISTED(RegisterHistory.LINEARIZABLE);

        private final String invariant;

        Mistake(String invariant) {
            this.invariant = invariant;
        }

        /** With queries, their repairs would hide a missing delete. */
        Plan plan(long seed) {
            boolean calm = this == IX3_NOTHING_IS_DELETED || this == IX7_AN_EXPIRED_VALUE_IS_JUST_COLLECTED;
            return calm ? IndexPlans.calm(seed, 1) : IndexPlans.withAllFaults(seed, 1);
        }
    }

    @Test
    void noSeedHasAViolation() {
        Sweep sweep = new Sweep();
        for (long seed : simulatedSeeds(SEEDS)) {
            RunReport report = Simulation.run(IndexPlans.plan(seed), new Subject());
            assertThat(report.violations())
                    .as(new SimCommand.OfIndexes().replay(report.plan()))
                    .isEmpty();
            sweep.add(report);
        }
        if (runsAllSeeds()) {
            for (String counter : List.of(
                    "index_build_keys_total",
                    "index_expiry_reads_total",
                    "index_stale_entries_total",
                    "index_stores_failed_total",
                    "restored_index_keys_shown_total",
                    "sim_index_drops_total",
                    "sim_index_rebuilds_total",
                    "transfers_handed_over_total")) {
                assertThat(sweep.counter(counter)).as(counter).isPositive();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    @WithMistakes
    void generatedSeedsCatchAPlantedMistake(Mistake mistake) {
        long found = CatchingSeeds.of(IndexSimulationTest.class)
                .find(
                        mistake.name(),
                        seed -> Mistaken.run(mistake.plan(seed), mistake)
                                .invariants()
                                .contains(mistake.invariant));

        assertThat(Simulation.run(mistake.plan(found), new Subject()).violations())
                .as("seed %d without the mistake", found)
                .isEmpty();
    }
}
