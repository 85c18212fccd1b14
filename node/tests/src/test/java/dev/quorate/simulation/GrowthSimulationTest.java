package dev.quorate.simulation;

import static dev.quorate.core.Seeds.runsAllSeeds;
import static dev.quorate.core.Seeds.simulatedSeeds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.simulation.plan.GrowthPlans;
import dev.quorate.simulation.plan.Plan;
import dev.quorate.simulation.plan.PlanGenerator;
import dev.quorate.simulation.plan.TypePlans;
import dev.quorate.simulation.world.SimRandom;
import dev.quorate.simulation.world.Subject;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The mistakes that chance hardly ever reveals are only in {@code GrowthTracesTest}. */
class GrowthSimulationTest {
    private static final int SEEDS = 40;
    private static final int SEEDS_WITH_TYPES = 10;
    private static final CatchingSeeds CATCHING = CatchingSeeds.of(GrowthSimulationTest.class);

    @Test
    void noStrictReadMissesAStrictWriteWhateverFailsInAnyPhase() {
        Sweep sweep = new Sweep();
        for (long seed : simulatedSeeds(SEEDS)) {
            RunReport report = Simulation.run(GrowthPlans.plan(seed), new Subject());
            assertThat(report.violations())
                    .as(new SimCommand.OfGrowth().replay(report.plan()))
                    .isEmpty();
            sweep.add(report);
        }
        if (runsAllSeeds()) {
            for (String counter : List.of(
                    "stale_ring_total",
                    "sim_growths_finished_before_healing_total",
                    "sim_growths_cancelled_total",
                    "sim_owners_replaced_while_growing_total",
                    "sim_disks_lost_while_copying_total")) {
                assertThat(sweep.counter(counter)).as(counter).isPositive();
            }
        }
    }

    @Test
    void latestValuesCountersAndSetsKeepTheirGuarantees() {
        for (long seed : simulatedSeeds(SEEDS_WITH_TYPES)) {
            Plan plan = TypePlans.withMergingClients(GrowthPlans.plan(seed), SimRandom.fork(seed, "types", 0));

            assertThat(Simulation.run(plan, new Subject()).violations())
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void withoutFaultsNoRequestFails(GrowthPlans.GrowthShape shape) {
        RunReport report = Simulation.run(GrowthPlans.withoutFaults(1, shape), new Subject());

        assertThat(report.violations()).isEmpty();
        assertThat(report.counters())
                .containsKeys("sim_steady_steps_total", "sim_growths_finished_before_healing_total");
    }

    @Test
    void theGeneralSimulationRaisesReplicasInEverySeventhSeed() {
        SimCommand command = new SimCommand();

        assertThat(LongStream.rangeClosed(1, 21)
                        .filter(seed -> command.plan(seed).first().grows()))
                .containsExactly(7L, 14L, 21L);
        assertThat(command.replay(PlanGenerator.plan(7))).contains("--fixed-replicas");
    }

    @ParameterizedTest
    @CsvSource({"H1_ONLY_THE_OLD_QUORUM, I10", "H1_ONLY_THE_NEW_QUORUM, I5", "H4_JOINT_WRITES_END_AT_THE_SWITCH, I5"})
    @WithMistakes
    void aPlantedMistakeIsCaught(GrowthMistake mistake, String invariant) {
        long first = CATCHING.find(
                mistake.name(),
                seed -> Mistaken.run(GrowthPlans.plan(seed), mistake)
                        .invariants()
                        .contains(invariant));

        assertThat(Simulation.run(GrowthPlans.plan(first), new Subject()).violations())
                .as("seed %d without the mistake", first)
                .isEmpty();
    }
}
