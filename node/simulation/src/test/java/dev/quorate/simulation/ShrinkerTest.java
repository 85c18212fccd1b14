package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.replica.LinkRules;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.plan.LinkPlans;
import dev.quorate.simulation.plan.Plan;
import dev.quorate.simulation.plan.Shrinker;
import dev.quorate.simulation.world.Subject;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Reduces a failing plan of hundreds of parts to one that can be read. */
class ShrinkerTest {
    @Test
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
    void reducesEveryClusterAndEveryWorkload() {
        Subject subject = LinkSimulationTest.with(new LinkRules() {
            @Override
            public boolean carries(long own, long theirs) {
                return true;
            }
        });
        Predicate<Plan> fails =
                plan -> Simulation.run(plan, subject).invariants().contains(Violation.GARBLED);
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
        return Simulation.run(plan, Mutant.A1.subject()).violations().stream()
                .anyMatch(violation -> violation.invariant().equals("I2"));
    }
}
