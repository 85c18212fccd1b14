package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Seeds;
import dev.quorate.simulation.world.Situation;
import dev.quorate.simulation.world.Subject;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Clients that mostly write without a context, on few keys and under faults. */
class PlainWritesSimulationTest {
    @Test
    void noSeedBreaksAnInvariant() {
        Sweep sweep = new Sweep();

        Seeds.forEachSimulatedSeed(150, seed -> {
            RunReport report = Simulation.run(PlainWritePlans.plan(seed), new Subject());
            assertThat(report.violations()).isEmpty();
            sweep.add(report);
        });

        if (Seeds.runsAllSeeds()) {
            assertThat(List.of(
                            Situation.OVERWROTE,
                            Situation.OFFER_REBUILT,
                            Situation.PUT_WITHOUT_A_MAJORITY,
                            Situation.REMOVAL_WITHOUT_A_MAJORITY,
                            Situation.WRITTEN_BEHIND_AN_OPEN_CALL))
                    .allSatisfy(
                            each -> assertThat(sweep.situations().count(each)).isGreaterThan(100));
        }
    }

    @Test
    void noSeedBreaksAnInvariantBelowTheLevelOfOffers() {
        Sweep sweep = new Sweep();

        Seeds.forEachSimulatedSeed(150, seed -> {
            RunReport report = Simulation.run(PlainWritePlans.withRewrites(seed), new Subject());
            assertThat(report.violations()).isEmpty();
            sweep.add(report);
        });

        if (Seeds.runsAllSeeds()) {
            assertThat(List.of(Situation.REWRITTEN, Situation.NOT_REWRITTEN))
                    .allSatisfy(
                            each -> assertThat(sweep.situations().count(each)).isGreaterThan(100));
        }
    }
}
