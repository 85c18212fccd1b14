package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.FeedMistake;
import dev.quorate.core.Seeds;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.simulation.plan.FeedPlans;
import dev.quorate.simulation.world.Grouping;
import dev.quorate.simulation.world.Subject;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The change feed under faults. {@code FeedTracesTest} has a story for every planted mistake; those here show that the checks of the simulation work. */
class FeedSimulationTest {
    @Test
    void noSeedBreaksAnInvariant() {
        Sweep sweep = new Sweep();
        for (long seed : Seeds.simulatedSeeds(45)) {
            RunReport report = Simulation.run(FeedPlans.plan(seed), new Subject());
            assertThat(report.violations())
                    .as(new SimCommand.OfChanges().replay(report.plan()))
                    .isEmpty();
            sweep.add(report);
        }
        if (Seeds.runsAllSeeds()) {
            assertThat(List.of(
                            "changes_evicted_total",
                            "changes_expiries_total",
                            "changes_reads_total",
                            "changes_cursors_expired_total",
                            "sim_feed_pages_incomplete_total",
                            "sim_feeds_after_all_nodes_left_total"))
                    .allSatisfy(counter ->
                            assertThat(sweep.counter(counter)).as(counter).isPositive());
        }
    }

    /** A restart puts the hybrid clocks ahead. The last two seeds have a bucket with a longest life. */
    @ParameterizedTest
    @ValueSource(longs = {7000561, 7002541, 7002046, 7002901})
    @Tag("full")
    void recordsThatWereWrittenAfterARestartAreCollected(long seed) {
        assertThat(Simulation.run(FeedPlans.plan(seed).withGrouping(Grouping.NONE), new Subject())
                        .violations())
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "X1_ONLY_COORDINATORS_LOG",
                "X1_ENTRIES_HAVE_THE_TIME_OF_THE_WRITE",
                "X1_A_PAGE_FORGETS_NO_LOGGED_KEY",
                "X2_LOOPS_KEEP_THEIR_CLOCKS",
                "X5_COPIES_ARE_NOT_LOGGED",
                "X7_AN_EXPIRY_IS_NOT_LOGGED"
            })
    @WithMistakes
    void aPlantedMistakeIsCaught(FeedMistake mistake) {
        long caught = CatchingSeeds.of(FeedSimulationTest.class)
                .find(
                        mistake.name(),
                        seed -> !Collections.disjoint(
                                Mistaken.run(FeedPlans.plan(seed), mistake).invariants(), List.of("I40", "I41")));
        assertThat(Simulation.run(FeedPlans.plan(caught), new Subject()).violations())
                .as("seed %d without the mistake", caught)
                .isEmpty();
    }
}
