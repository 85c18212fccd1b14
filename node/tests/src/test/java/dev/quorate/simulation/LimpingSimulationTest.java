package dev.quorate.simulation;

import static dev.quorate.core.Seeds.runsAllSeeds;
import static dev.quorate.core.Seeds.simulatedSeeds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.simulation.plan.LimpingPlans;
import dev.quorate.simulation.world.Grouping;
import dev.quorate.simulation.world.Subject;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Half-alive nodes are named and hidden from a client that routes as the SDKs do, and its hedges and retries break no guarantee. */
class LimpingSimulationTest {
    private static final int SEEDS = 42;

    @Test
    void callsSucceedInTimeAndOnlyTheSickNodesLimp() {
        Sweep sweep = new Sweep();
        for (long seed : simulatedSeeds(SEEDS)) {
            RunReport report = Simulation.run(LimpingPlans.plan(seed), new Subject());
            assertThat(report.violations())
                    .as(new SimCommand.OfLimping().replay(report.plan()))
                    .isEmpty();
            sweep.add(report);
        }
        if (runsAllSeeds()) {
            for (String counter : List.of(
                    "admission_late_writes_total",
                    "consensus_batches_proven_total",
                    "consensus_passed_on_total",
                    "operations_held_total",
                    "sim_cut_off_writes_refused_total",
                    "sim_lease_renewals_total",
                    "sim_limps_named_total",
                    "sim_routed_burst_calls_judged_total",
                    "sim_routed_calls_held_total",
                    "sim_routed_calls_timed_total",
                    "sim_routed_reads_hedged_total",
                    "sim_routed_refusals_moved_total",
                    "sim_routed_writes_caught_total",
                    "sim_routed_writes_hedged_total")) {
                assertThat(sweep.counter(counter)).as(counter).isPositive();
            }
        }
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource(textBlock = """
            140, a loop with few calls needs its peers' figures from after a common pause
            2576, so does a loop whose ping was under way when the pause began
            2002, a loop without writes must not report its node's slow disk as quick
            1456, the last slow sync must not count once quick ones have followed
            1303, a hedge that meets a second sick node moves on
            7801351, a pong must not invite a write that its node refuses while the budget is empty
            7821356, a node with slow links passes no write on to an owner that has frozen meanwhile
            """)
    @Tag("full")
    void aSeedWithARareSituationPasses(long seed, String situation) {
        assertThat(Simulation.run(LimpingPlans.plan(seed).withGrouping(Grouping.NONE), new Subject())
                        .violations())
                .as(situation)
                .isEmpty();
    }

    @Test
    @Tag("full")
    void aSeedRunsTheSameWayTwice() {
        RunReport first = Simulation.run(LimpingPlans.plan(6), new Subject());

        assertThat(Simulation.run(LimpingPlans.plan(6), new Subject()))
                .extracting(RunReport::trace, RunReport::counters)
                .containsExactly(first.trace(), first.counters());
    }

    @ParameterizedTest
    @EnumSource
    @WithMistakes
    void generatedSeedsCatchAPlantedMistake(LimpingMistake mistake) {
        long found = CatchingSeeds.of(LimpingSimulationTest.class).find(mistake.name(), mistake::isCaughtBy);

        assertThat(Simulation.run(LimpingPlans.plan(found), new Subject()).violations())
                .as("seed %d without the mistake", found)
                .isEmpty();
    }
}
