package dev.quorate.simulation;

import static dev.quorate.core.Seeds.runsAllSeeds;
import static dev.quorate.core.Seeds.simulatedSeeds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.simulation.plan.FirstRingPlans;
import dev.quorate.simulation.world.Situation;
import dev.quorate.simulation.world.Subject;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The mistakes of the first upgrade are in {@code FirstUpgradeTest}. */
class FirstRingSimulationTest {
    private static final int SEEDS = 60;

    @Test
    void aClusterOfBootstrapFilesKeepsItsGuaranteesWhileFoundersLoseTheirDisks() {
        Sweep sweep = new Sweep();
        for (long seed : simulatedSeeds(SEEDS)) {
            RunReport report = Simulation.run(FirstRingPlans.plan(seed), new Subject());
            assertThat(report.violations())
                    .as(new SimCommand.OfFirstRing().replay(report.plan()))
                    .isEmpty();
            sweep.add(report);
        }
        if (runsAllSeeds()) {
            assertThat(sweep.situations().count(Situation.LEVEL_RAISED)).isGreaterThan(SEEDS / 2);
            for (String counter : List.of("sim_founders_wiped_total", "tombstones_collected_total")) {
                assertThat(sweep.counter(counter)).as(counter).isGreaterThan(SEEDS / 2);
            }
        }
    }
}
