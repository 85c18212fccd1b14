package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.plan.LinkPlans;
import dev.quorate.simulation.plan.Plan;
import dev.quorate.simulation.plan.Shrinker;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Reduces a failing plan of hundreds of parts to one that can be read. */
class ShrinkerTest {
    @Test
    @WithMistakes
    void leavesWhatTheFailureNeeds() {
        Plan failing = LongStream.rangeClosed(1, 50)
                .mapToObj(Mutant.A1::plan)
                .filter(ShrinkerTest::stillFails)
                .findFirst()
                .orElseThrow();

        Plan smallest = new Shrinker(ShrinkerTest::stillFails).shrink(failing);

        assertThat(stillFails(smallest)).isTrue();
        assertThat(smallest.workloads().get(0).steps()).hasSizeBetween(2, 5);
        assertThat(smallest.first().faults()).hasSizeLessThanOrEqualTo(1);
    }

    @Test
    @WithMistakes
    void reducesEveryClusterAndEveryWorkload() {
        Predicate<Plan> fails = plan -> Mistaken.run(plan, "L8_A_BUCKET_WITH_ANOTHER_DICTIONARY_IS_CARRIED")
                .invariants()
                .contains(Violation.GARBLED);
        Plan failing = LongStream.rangeClosed(1, 50)
                .mapToObj(LinkPlans::plan)
                .filter(fails)
                .findFirst()
                .orElseThrow();

        Plan smallest = new Shrinker(fails).shrink(failing);

        assertThat(smallest.size()).isEqualTo(1);
        assertThat(smallest.describe()).contains("cluster c2", "RegionalWorkload\n  Moment[");
    }

    private static boolean stillFails(Plan plan) {
        return Mutant.A1.run(plan).violations().stream()
                .anyMatch(violation -> violation.invariant().equals("I2"));
    }
}
