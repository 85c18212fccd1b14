package dev.quorate.simulation;

import static dev.quorate.core.Seeds.runsAllSeeds;
import static dev.quorate.core.Seeds.simulatedSeeds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ring.Feature;
import dev.quorate.simulation.plan.Plan;
import dev.quorate.simulation.plan.PlanGenerator;
import dev.quorate.simulation.world.Deployment;
import dev.quorate.simulation.world.Situation;
import dev.quorate.simulation.world.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Many seeds, each another cluster with other faults: no invariant fails, and every situation occurs. */
class SimulationTest {
    private static final int SEEDS = 300;

    @Test
    void noSeedBreaksAnInvariantAndAllSituationsOccur() {
        Sweep sweep = new Sweep();
        List<String> broken = new ArrayList<>();
        List<Plan> plans = new ArrayList<>(LongStream.of(simulatedSeeds(SEEDS))
                .mapToObj(PlanGenerator::plan)
                .toList());
        // HINT_DROPPED_BY_A_MEMBER occurs only once in some hundred seeds.
        plans.add(PlanGenerator.basePlan(267));
        for (Plan plan : plans) {
            RunReport report = Simulation.run(plan, new Subject());
            sweep.add(report);
            if (report.failed()) {
                broken.add("seed " + plan.seed() + ": " + report.violations().get(0) + "\n  replay: "
                        + new SimCommand().replay(report.plan()));
            }
        }

        assertThat(broken).isEmpty();
        if (!runsAllSeeds()) {
            return;
        }
        for (Situation situation : Situation.values()) {
            assertThat(sweep.situations().count(situation))
                    .as("%s: %s", situation, situation.meaning())
                    .isPositive();
        }
        assertThat(sweep.operationsPerSeed()).isGreaterThanOrEqualTo(200);
        assertThat(sweep.faultsPerSeed()).isGreaterThanOrEqualTo(5);
        assertThat(sweep.faultKindsPerSeed()).isGreaterThanOrEqualTo(3);
        assertThat(sweep.shareOfSeedsThatLostUnsyncedData()).isGreaterThanOrEqualTo(0.5);
    }

    @Test
    void aThirdOfThePlansMixesTwoReleases() {
        assertThat(LongStream.rangeClosed(1, 1_500)
                        .filter(seed ->
                                PlanGenerator.plan(seed).first().deployment().formerRelease() != 0)
                        .count())
                .isBetween(450L, 550L);
    }

    @Test
    void upgradesBeginAtTheOldestLevel() {
        assertThat(LongStream.rangeClosed(1, 900)
                        .mapToObj(seed -> PlanGenerator.plan(seed).first().deployment())
                        .filter(deployment -> deployment.formerRelease() != 0)
                        .map(Deployment::level))
                .containsOnly(Feature.OLDEST_LEVEL);
    }

    @Test
    void mostPlansBeginAtTheLatestLevel() {
        assertThat(LongStream.rangeClosed(1, 300)
                        .filter(seed ->
                                PlanGenerator.plan(seed).first().deployment().level() == Feature.LATEST_LEVEL)
                        .count())
                .isGreaterThan(165);
    }
}
