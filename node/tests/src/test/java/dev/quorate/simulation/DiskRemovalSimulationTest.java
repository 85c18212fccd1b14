package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Seeds;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.simulation.plan.DiskRemovalPlans;
import dev.quorate.simulation.world.Subject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Disks that are destroyed in turn, each when the nodes allow it, take no acknowledged write with them. */
@Tag("full")
class DiskRemovalSimulationTest {
    @Test
    void noSeedBreaksAnInvariant() {
        Sweep sweep = new Sweep();
        for (long seed : Seeds.simulatedSeeds(9)) {
            RunReport report = Simulation.run(DiskRemovalPlans.plan(seed), new Subject());
            assertThat(report.violations())
                    .as(new SimCommand.OfDiskRemoval().replay(report.plan()))
                    .isEmpty();
            sweep.add(report);
        }
        if (Seeds.runsAllSeeds()) {
            assertThat(sweep.counter("sim_disks_destroyed_total")).isPositive();
        }
    }

    /** Its next disk could never be admitted. */
    @Test
    @WithMistakes
    void aVoterKeepsItsDiskWhileAReplacedMemberStillHasASeat() {
        long seed = CatchingSeeds.of(DiskRemovalSimulationTest.class)
                .find(
                        "Y16_THE_VOTERS_ARE_IGNORED",
                        each -> !Mistaken.run(DiskRemovalPlans.plan(each), "Y16_THE_VOTERS_ARE_IGNORED")
                                .violations()
                                .isEmpty());
        assertThat(Simulation.run(DiskRemovalPlans.plan(seed), new Subject()).violations())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Y18_SHORT_WAIT_FOR_A_SILENT_MEMBER", "Y18_THE_NOTE_IS_IGNORED", "Y17_NO_CATCH_UP"})
    @WithMistakes
    void aMistakeLosesAWrite(String mistake) {
        long seed = CatchingSeeds.of(DiskRemovalSimulationTest.class)
                .find(
                        mistake,
                        each -> Mistaken.run(DiskRemovalPlans.plan(each), mistake).violations().stream()
                                .anyMatch(violation -> violation.invariant().equals("Y11")));
        assertThat(Simulation.run(DiskRemovalPlans.plan(seed), new Subject()).violations())
                .isEmpty();
    }
}
