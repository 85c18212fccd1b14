package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Seeds;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.simulation.plan.GivingUpPlans;
import dev.quorate.simulation.world.Subject;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cluster that gives up disks by itself ends with every acknowledged write, in the store or rescued, and with as safe a placement. */
class GivingUpSimulationTest {
    @Test
    void aShardWithoutSlotsDropsItsNote() {
        assertThat(Simulation.run(GivingUpPlans.plan(1006), new Subject()).violations())
                .isEmpty();
    }

    @Test
    @Tag("full")
    void aSumFromALinkedClusterSwallowsNoLoneIncrement() {
        assertThat(Simulation.run(GivingUpPlans.plan(1404), new Subject()).violations())
                .isEmpty();
    }

    @Test
    @Tag("full")
    void aSetThatTheRescueEmptiesIsCollectedBeforeTheRepetition() {
        RunReport report = Simulation.run(GivingUpPlans.plan(9_001_398), new Subject());
        Sweep sweep = new Sweep();
        sweep.add(report);
        assertThat(report.violations()).isEmpty();
        assertThat(sweep.counter("sim_collected_after_applying_total")).isPositive();
    }

    @Test
    void noSeedBreaksAnInvariant() {
        Sweep sweep = new Sweep();
        for (long seed : Seeds.simulatedSeeds(14)) {
            RunReport report = Simulation.run(GivingUpPlans.plan(seed), new Subject());
            assertThat(report.violations())
                    .as(new SimCommand.OfGivingUp().replay(report.plan()))
                    .isEmpty();
            sweep.add(report);
        }
        if (Seeds.runsAllSeeds()) {
            for (String counter :
                    List.of("members_replaced_total", "sim_rescued_keys_total", "sim_returns_under_a_new_id_total")) {
                assertThat(sweep.counter(counter)).as(counter).isPositive();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "Y9_A_REFILLING_OWNER_COUNTS, Y11",
        "Y10_A_DATACENTER_IS_GIVEN_UP, Y10",
        "Y11_NO_NOTE, Y11",
        "Y11_A_RESTART_FORGETS_THE_NOTE, Y11",
        "Y12_OTHER_VALUES_ARE_RESCUED_TOO, Y12",
        "Y12_OTHER_VALUES_ARE_SUPERSEDED, Y12",
        "Y12_ANY_RECORD_HOLDS_THE_WRITE, Y11",
        "Y12_THE_NOTE_SETS_NO_BEGINNING, Y12",
        "Y13_THE_FILE_DECIDES, Y13",
        "Y14_THE_SPREAD_IS_IGNORED, Y14"
    })
    @WithMistakes
    void aMistakeIsCaught(String mistake, String invariant) {
        long seed = CatchingSeeds.of(GivingUpSimulationTest.class)
                .find(
                        mistake,
                        each -> Mistaken.run(GivingUpPlans.plan(each), mistake).violations().stream()
                                .anyMatch(violation -> violation.invariant().equals(invariant)));
        assertThat(Simulation.run(GivingUpPlans.plan(seed), new Subject()).violations())
                .isEmpty();
    }
}
