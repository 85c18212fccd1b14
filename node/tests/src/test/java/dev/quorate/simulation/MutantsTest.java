package dev.quorate.simulation;

import static dev.quorate.simulation.CatchingSeeds.MOST_SEEDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.world.Subject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The checker finds every planted mistake: one of its numbered invariants fails within a limited number of seeds, none
 * of which fails without the mistake. An exception in core does not count, nor does a cluster that stops serving.
 */
class MutantsTest {
    @ParameterizedTest
    @EnumSource
    @WithMistakes
    void isCaughtByANumberedInvariant(Mutant mutant) {
        long seed = CatchingSeeds.of(MutantsTest.class).find(mutant.name(), each -> isCaught(mutant, each));
        assertThat(Simulation.run(mutant.plan(seed), new Subject()).violations())
                .as("seed %d without the mistake", seed)
                .isEmpty();
    }

    /** The table of medians: {@code -Dtest=MutantsTest -Dmutants.starts=9}. */
    @ParameterizedTest
    @EnumSource
    @EnabledIfSystemProperty(named = "mutants.starts", matches = "[1-9][0-9]*")
    @WithMistakes
    void isCaughtFromWhereverTheSeedsBegin(Mutant mutant) {
        int starts = Integer.getInteger("mutants.starts", 1);
        List<Long> seedsToCatch = new ArrayList<>();
        for (int start = 0; start < starts; start++) {
            long first = 1 + 100_000L * start;
            seedsToCatch.add(seedThatCatches(mutant, first) - first + 1);
        }
        Collections.sort(seedsToCatch);
        System.out.printf(
                "%-16s median %4d of %s seeds: %s%n",
                mutant, seedsToCatch.get(starts / 2), seedsToCatch, mutant.mistake());
        assertThat(seedsToCatch).hasSize(starts);
    }

    private static long seedThatCatches(Mutant mutant, long first) {
        for (long seed = first; seed < first + MOST_SEEDS; seed++) {
            if (isCaught(mutant, seed)) {
                return seed;
            }
        }
        throw new AssertionError(
                mutant + " was not caught in " + MOST_SEEDS + " seeds from " + first + ": " + mutant.mistake());
    }

    private static boolean isCaught(Mutant mutant, long seed) {
        RunReport report = mutant.run(mutant.plan(seed));
        boolean caught = !report.invariants().contains(Violation.DEFECT)
                && !invariants(report).isEmpty();
        if (caught) {
            System.out.printf("%-16s breaks %-20s %s%n", mutant, invariants(report), mutant.mistake());
        }
        return caught;
    }

    /** If a mistake stops the service, this does not show that the checker finds its effect on data. */
    private static SortedSet<String> invariants(RunReport report) {
        SortedSet<String> invariants = report.invariants();
        invariants.removeAll(List.of(Violation.DEFECT, Violation.AVAILABILITY));
        return invariants;
    }
}
