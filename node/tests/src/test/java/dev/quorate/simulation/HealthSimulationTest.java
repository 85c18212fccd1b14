package dev.quorate.simulation;

import static dev.quorate.core.Seeds.runsAllSeeds;
import static dev.quorate.core.Seeds.simulatedSeeds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.simulation.check.Violation;
import dev.quorate.simulation.plan.HealthPlans;
import dev.quorate.simulation.workload.Symptom;
import dev.quorate.simulation.world.Fault;
import dev.quorate.simulation.world.Subject;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each lasting fault is reported under its name, and a healthy cluster reports nothing. */
class HealthSimulationTest {
    /** Each plan has the fault that shows the mistake. */
    private static final int MAX_SEEDS = 10;

    @Test
    @Tag("full")
    void eachLastingFaultIsNamedAndNoHealthyNodeIsAccused() {
        Sweep sweep = new Sweep();
        for (long seed : simulatedSeeds(2 * HealthPlans.ROUND)) {
            RunReport report = Simulation.run(HealthPlans.plan(seed), new Subject());
            assertThat(report.violations())
                    .as(new SimCommand.OfHealth().replay(report.plan()))
                    .isEmpty();
            sweep.add(report);
        }
        assertThat(sweep.counter("sim_healthy_looks_total")).isPositive();
        if (runsAllSeeds()) {
            for (Fault.Kind kind : Symptom.KINDS) {
                assertThat(sweep.counter("sim_named_" + kind.name().toLowerCase(Locale.ROOT) + "_total") > 0)
                        .as("%s", kind)
                        .isEqualTo(Symptom.of(kind).isPresent());
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "HEALTH_A_FRESH_NODE_ACCUSES_ITS_PEERS, PAUSE, a healthy node is accused",
        "HEALTH_ONE_ACCUSER_IS_ENOUGH, PARTITION, a healthy node is accused",
        "HEALTH_THE_METRIC_WAITS_FOR_REPORTS, , a healthy cluster has a problem",
        "HEALTH_ONLY_A_REFUSED_LINK_IS_DOWN, LINE_CUT, not reported as link_down",
        "HEALTH_A_FULL_DISK_NEEDS_A_MESSAGE, FULL_DISK, not reported as disk_full",
        "HEALTH_ONLY_RESTARTS_ARE_OUTAGES, PAUSE, the history does not name"
    })
    @WithMistakes
    void aMistakeIsCaught(String mistake, Fault.Kind kind, String complaint) {
        long found = CatchingSeeds.of(HealthSimulationTest.class)
                .find(
                        mistake,
                        MAX_SEEDS,
                        seed -> Mistaken.run(HealthPlans.plan(seed, kind, 1), mistake).violations().stream()
                                .anyMatch(violation -> violation.invariant().equals(Violation.HEALTH)
                                        && violation.text().contains(complaint)));
        assertThat(Simulation.run(HealthPlans.plan(found, kind, 1), new Subject())
                        .violations())
                .isEmpty();
    }
}
