package dev.quorate.simulation;

import static dev.quorate.core.Seeds.runsAllSeeds;
import static dev.quorate.core.Seeds.simulatedSeeds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.simulation.plan.SnapshotPlans;
import dev.quorate.simulation.plan.SnapshotPlans.SnapshotScene;
import dev.quorate.simulation.world.Subject;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cluster that is restored from a snapshot has all that was promised, and works like any other. */
class SnapshotSimulationTest {
    @Test
    void noSeedBreaksAnInvariant() {
        Sweep sweep = new Sweep();
        for (long seed : simulatedSeeds(14)) {
            RunReport report = Simulation.run(SnapshotPlans.plan(seed), new Subject());
            assertThat(report.violations())
                    .as(new SimCommand.OfSnapshots().replay(report.plan()))
                    .isEmpty();
            sweep.add(report);
        }
        if (runsAllSeeds()) {
            for (String counter : List.of(
                    "sim_snapshots_rings_differ_total",
                    "sim_restores_without_a_part_total",
                    "sim_restores_with_a_link_total",
                    "restored_tombstones_collected_total",
                    "restored_counters_folded_total")) {
                assertThat(sweep.counter(counter)).as(counter).isPositive();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "B4_A_PART_TOO_FEW, OUTAGES, I5 I30 I31 I32 linearizable",
        "B5_THE_VOTES_STAY, OUTAGES, I17",
        "B7_THE_VERSIONS_GO_ON, OUTAGES, fencing",
        "B7_EACH_BUCKET_RISES_FROM_ITS_OWN_VERSIONS, OUTAGES, fencing",
        "B8_THE_LINKS_STAY, LINK, snapshot"
    })
    @WithMistakes
    void aMistakeIsCaught(String mistake, SnapshotScene scene, String invariants) {
        long found = CatchingSeeds.of(SnapshotSimulationTest.class)
                .find(
                        mistake,
                        seed -> !Collections.disjoint(
                                Mistaken.run(SnapshotPlans.plan(seed, scene, 1), mistake)
                                        .invariants(),
                                List.of(invariants.split(" ", -1))));

        assertThat(Simulation.run(SnapshotPlans.plan(found, scene, 1), new Subject())
                        .violations())
                .isEmpty();
    }
}
