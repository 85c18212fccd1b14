package dev.quorate.core.scaling;

import static dev.quorate.core.scaling.TrafficWeek.DAY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Seeds;
import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.ring.ScalingSettings;
import dev.quorate.core.scaling.TrafficWeek.Outcome;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongToDoubleFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Each rule of autoscaling with the traffic that it is for, and the same traffic without the rule. A run without a rule is a planted mistake, and so needs
 * {@code -Pfull}. {@code -Dseed} gives other noise.
 */
final class TrafficSimulationTest {
    private static final long SEED = Long.getLong("seed", 1);

    /** Ten times from night to day; less at the weekend. */
    private static double wave(long second) {
        double day = (double) second / DAY + 0.5;
        return 1.5 * Math.pow(10, 0.5 - 0.5 * Math.cos(2 * Math.PI * day)) * (day % 7 >= 5 ? 0.7 : 1);
    }

    /** Five times within a minute, for an hour. */
    private static double spike(long second) {
        long since = second % DAY - 36_000;
        return since < 0 || since >= 3600 ? 3 : 3 * Math.min(5, 1 + since / 15.0);
    }

    private static Outcome run(String name, int days, LongToDoubleFunction traffic, Consumer<TrafficWeek> setUp) {
        TrafficWeek week = new TrafficWeek(SEED);
        setUp.accept(week);
        Outcome outcome = week.run(days, traffic);
        System.out.println("TrafficSimulationTest, -Dseed=" + SEED + ": " + name + ": " + outcome);
        return outcome;
    }

    @Test
    @Tag("full")
    void followsAWeekOfWavesWithDeathsAndRefusedMachines() {
        Outcome outcome = run("week", Seeds.rounds(7), TrafficSimulationTest::wave, week -> {
            week.refused = 0.2;
            week.deaths = true;
        });
        assertThat(outcome.lateMinutes()).isLessThan(2);
        assertThat(outcome.cost()).isBetween(1.0, 1.5);
        assertThat(outcome.changes()).isLessThan(25);
        assertThat(outcome.mostNodes()).isBetween(25, 36);
        assertThat(outcome.fewestNodes()).isBetween(3, 4);
    }

    @Test
    @WithMistakes
    void aNodeThatStaysDownMustNotHoldJoinsForEver() {
        Outcome outcome = Planted.with(
                "JOINS_WAIT_FOR_EVER",
                () -> run("joins wait for the dead", 1, TrafficSimulationTest::wave, week -> week.deaths = true));
        assertThat(outcome.lateMinutes()).isGreaterThan(120);
    }

    @Test
    @Tag("full")
    void movesMustNotWaitBehindThoseOfANodeThatIsDown() {
        Outcome outcome = run("moves wait for the dead", 1, TrafficSimulationTest::wave, week -> {
            week.deaths = true;
            week.plansKnowTheDead = false;
        });
        assertThat(outcome.lateMinutes()).isGreaterThan(60);
    }

    @Test
    @WithMistakes
    void stepsOfAFifthSaveChanges() {
        Outcome with = run("wave", 1, TrafficSimulationTest::wave, week -> {});
        Outcome without = Planted.with(
                "NODE_BY_NODE", () -> run("wave, node by node", 1, TrafficSimulationTest::wave, week -> {}));
        assertThat(with.lateMinutes()).isZero();
        assertThat(with.changes()).isLessThan(0.8 * without.changes());
    }

    @Test
    void theWaitsKeepFlatTrafficFromChangingTheCluster() {
        assertThat(run("flat", 1, second -> 5.9, week -> {}).changes()).isLessThanOrEqualTo(3);
    }

    @Test
    @Tag("full")
    void withoutTheWaitsFlatTrafficChangesTheCluster() {
        Outcome without = run(
                "flat, without waits",
                1,
                second -> 5.9,
                week -> week.settings = new ScalingSettings(
                        3, 60, week.settings.capacity(), 60, Duration.ofSeconds(1), Duration.ofMinutes(1), 0, 0));
        assertThat(without.changes()).isGreaterThan(20);
    }

    @Test
    @WithMistakes
    void aClusterWhoseClientsWereCutOffIsStillLargeEnough() {
        LongToDoubleFunction cutOff = second -> second >= 7200 && second < 14_400 ? 0 : 15;
        Outcome with = run("cut off", 1, cutOff, week -> {});
        Outcome without = Planted.with("ALL_LEAVE_AT_ONCE", () -> run("cut off, all leave", 1, cutOff, week -> {}));
        assertThat(with.lateMinutes()).isLessThan(1);
        assertThat(without.lateMinutes()).isGreaterThan(4);
    }

    @Test
    @WithMistakes
    void saturatedNodesAskForTwiceTheirWork() {
        Outcome with = run("spike", 1, TrafficSimulationTest::spike, week -> {});
        Outcome without = Planted.with(
                "SATURATED_NODES_ASK_FOR_NO_MORE",
                () -> run("spike, work as done", 1, TrafficSimulationTest::spike, week -> {}));
        assertThat(with.lateMinutes()).isLessThan(15).isLessThan(0.85 * without.lateMinutes());
    }

    @Test
    @Tag("full")
    void followsTheWaveWhenSlotsAreLarge() {
        assertThat(run("large slots", 1, TrafficSimulationTest::wave, week -> week.slotsPerTick = 1)
                        .lateMinutes())
                .isLessThan(2);
    }

    @Test
    @Tag("full")
    void aHotKeyAddsNoMoreThanItsWork() {
        assertThat(run("hot key", 1, second -> 5, week -> week.hotKey = 0.3).mostNodes())
                .isLessThanOrEqualTo(15);
    }
}
