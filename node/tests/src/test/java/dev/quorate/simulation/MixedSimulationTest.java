package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Seeds;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.plan.MixedPlans;
import dev.quorate.simulation.plan.MixedPlans.Mixture;
import dev.quorate.simulation.plan.Plan;
import dev.quorate.simulation.world.Subject;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Features that meet break no guarantee, and neither do wrong clocks. */
class MixedSimulationTest {
    @Test
    void noSeedBreaksAnInvariant() {
        Map<String, Long> counters = new TreeMap<>();
        Seeds.forEachSimulatedSeed(36, seed -> {
            RunReport report = Simulation.run(MixedPlans.plan(seed), new Subject());
            assertThat(report.violations()).isEmpty();
            report.counters().forEach((name, count) -> counters.merge(name, count, Long::sum));
        });

        if (Seeds.runsAllSeeds()) {
            assertThat(counters)
                    .extractingByKeys(
                            "clock_moves_total",
                            "clock_rewinds_total",
                            "changes_cursors_expired_total",
                            "sim_old_copies_recovered_total",
                            "transfers_grown_total")
                    .allMatch(count -> count > 0);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "Z1_EACH_NODE_GOES_BY_ITS_OWN_CLOCK, WRONG_CLOCKS",
        "Z1_ONE_CLOCK_MOVES_THE_TIME, WRONG_CLOCKS",
        "Z2_A_STARTING_NODE_TRUSTS_ITS_CLOCK, WRONG_CLOCKS",
        "Z4_THE_HYBRID_CLOCK_STAYS_AHEAD, ALL_CLOCKS_WRONG",
        "Z5_CURSORS_STAY_VALID, ALL_CLOCKS_WRONG"
    })
    @WithMistakes
    void aMistakeIsCaught(ClockMistake mistake, Mixture mixture) {
        LongFunction<Plan> plans = seed -> MixedPlans.plan(seed, mixture, 1);

        long seed = CatchingSeeds.of(MixedSimulationTest.class)
                .find(
                        mistake.name(),
                        each -> Mistaken.run(plans.apply(each), mistake).violations().stream()
                                .anyMatch(violation -> !violation.invariant().equals(Violation.DEFECT)));

        assertThat(Simulation.run(plans.apply(seed), new Subject()).violations())
                .isEmpty();
    }
}
