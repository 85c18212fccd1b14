package dev.quorate.simulation;

import static dev.quorate.core.Seeds.runsAllSeeds;
import static dev.quorate.core.Seeds.simulatedSeeds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.simulation.plan.AbsencePlans;
import dev.quorate.simulation.world.Subject;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No guarantee breaks while clusters replace their members, or give up disks that then return. */
class AbsenceSimulationTest {
    /** The process on the new disk loses power right after its admission. */
    @Test
    @Tag("full")
    void aMachineThatHasReturnedMayCrashAtOnce() {
        assertThat(Simulation.run(AbsencePlans.plan(700324), new Subject()).violations())
                .isEmpty();
    }

    @Test
    @Tag("full")
    void noSeedBreaksAnInvariant() {
        Sweep sweep = new Sweep();
        for (long seed : simulatedSeeds(16)) {
            RunReport report = Simulation.run(AbsencePlans.plan(seed), new Subject());
            assertThat(report.violations())
                    .as(new SimCommand.OfAbsences().replay(report.plan()))
                    .isEmpty();
            sweep.add(report);
        }
        if (runsAllSeeds()) {
            for (String counter : List.of("members_replaced_total", "members_vacated_total")) {
                assertThat(sweep.counter(counter)).as(counter).isPositive();
            }
        }
    }
}
