package dev.quorate.simulation;

import static dev.quorate.core.Seeds.runsAllSeeds;
import static dev.quorate.core.Seeds.simulatedSeeds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.operation.Failure;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.plan.PlanGenerator;
import dev.quorate.simulation.world.SimLoops;
import dev.quorate.simulation.world.Subject;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Nodes with one to four event loops, another number after each start, keep all guarantees; and each rule about loops is needed for that. */
class SeveralLoopsSimulationTest {
    private static final int SEEDS = 150;

    /** A planted mistake, with the invariant that has to fail and a word of its message. */
    enum Mistake {
        /** The loop of a key follows a split of the slots. */
        C1("I14", "C1"),
        /** All loops count 1, 2, 3. */
        C2("I8", "names"),
        /** A node announces the ring of its first loop. */
        C3("I14", "C3"),
        /** Other loops get a ring before it is synced. */
        C4("I14", "C4"),
        /** A loop flushes all that it has when it learns of a checkpoint. */
        C5_LATE("I7", "leaf"),
        /** One loop's checkpoint does not wait for the tables of the others. */
        C5_EARLY("I10", "restart"),
        /** Only the first loop takes a new boot number. */
        C6("I14", "C6"),
        /** A node leaves when its first loop has nothing left. */
        C7("I14", "C7"),
        /** Tasks between loops overtake each other. */
        C8("I14", "C8"),
        /** The first loop answers all pings. */
        C9("I14", "C9");

        private final String invariant;
        private final String word;

        Mistake(String invariant, String word) {
            this.invariant = invariant;
            this.word = word;
        }

        boolean isCaughtBy(long seed) {
            RunReport report = Planted.with(this, () -> runBase(seed));
            return !report.invariants().contains(Violation.DEFECT)
                    && report.violations().stream()
                            .anyMatch(found -> found.invariant().equals(invariant)
                                    && found.text().contains(word));
        }
    }

    @Test
    void noSeedBreaksAnInvariant() {
        Map<String, Long> counters = new TreeMap<>();
        for (long seed : simulatedSeeds(SEEDS)) {
            RunReport report = run(seed);
            assertThat(report.violations())
                    .as(new SimCommand().replay(report.plan()))
                    .isEmpty();
            report.counters().forEach((name, count) -> counters.merge(name, count, Long::sum));
        }
        if (runsAllSeeds()) {
            for (String name : List.of(
                    "operations_passed_total",
                    "transfers_handed_over_total",
                    "hints_delivered_total",
                    "boot_renewals_total")) {
                assertThat(counters.get(name)).as(name).isPositive();
            }
        }
    }

    /** This happens while one loop knows a bucket that was dropped, and another one its successor. */
    @Test
    @WithMistakes
    void aLoopRefusesAKeyOfAnotherLoop() {
        Planted.during("KEYS_GO_TO_THE_NEXT_LOOP", () -> {
            Story story = Story.ofOneNodeWithLoops();

            assertThat(List.of(story.put(1, "v"), story.get(1)))
                    .allSatisfy(reply -> assertThat(reply.failure())
                            .extracting(Failure::kind)
                            .isEqualTo(Failure.Kind.OVERLOADED));
            assertThat(story.holders()).isEmpty();
        });
    }

    @Test
    @Tag("full")
    void aSeedRunsTheSameWayTwice() {
        for (long seed : simulatedSeeds(5)) {
            assertThat(run(seed).trace()).isEqualTo(run(seed).trace());
        }
    }

    @ParameterizedTest
    @EnumSource
    @WithMistakes
    void catches(Mistake mistake) {
        long seed = CatchingSeeds.of(SeveralLoopsSimulationTest.class).find(mistake.name(), mistake::isCaughtBy);
        assertThat(runBase(seed).violations())
                .as("seed %d without the mistake", seed)
                .isEmpty();
    }

    /** Without datacenters and upgrades, which no mistake here needs. */
    private static RunReport runBase(long seed) {
        return Simulation.run(PlanGenerator.withLoops(PlanGenerator.basePlan(seed), SimLoops.MAX), new Subject());
    }

    private static RunReport run(long seed) {
        return Simulation.run(PlanGenerator.plan(seed, SimLoops.MAX), new Subject());
    }
}
