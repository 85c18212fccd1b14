package dev.quorate.integration.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A passing test has hardly any failures, so it would not show that a budget accepts too many. */
final class BudgetTest {
    private final Budget budget = new Budget("test", true);

    private static void fail(Budget budget, String client, int calls) {
        for (int call = 0; call < calls; call++) {
            budget.charge(client, "DEADLINE");
        }
    }

    @Test
    void eachClientMayHaveThreeFailuresInEachPhase() {
        fail(budget, "a", 3);
        budget.phase("mixed");
        fail(budget, "a", 3);
        fail(budget, "b", 3);
        assertThat(budget.isExceeded()).isFalse();

        fail(budget, "b", 1);
        assertThatThrownBy(() -> budget.phase("next"))
                .hasMessageContainingAll("mixed", "4 calls of b", "DEADLINE", "-Dbudgets=false");
    }

    @Test
    void eachStrikeAllowsThreeMore() {
        budget.fault("killed");
        budget.strike();
        fail(budget, "a", 9);
        assertThat(budget.isExceeded()).isFalse();

        fail(budget, "a", 1);
        assertThat(budget.isExceeded()).isTrue();
    }

    @Test
    void aFaultExcusesNothingInALaterPhaseOrBeforeItStrikes() {
        budget.fault("killed");
        budget.phase("back");
        fail(budget, "a", 4);
        budget.strike();

        assertThatThrownBy(budget::judge).isInstanceOf(Budget.Exceeded.class);
    }

    @Test
    void aClientMayWaitSevenSecondsEvenDuringAFault() {
        budget.fault("killed");
        budget.waited(Duration.ofSeconds(7), "a");
        assertThat(budget.isExceeded()).isFalse();

        budget.waited(Duration.ofSeconds(9), "the key b");
        assertThatThrownBy(budget::check).hasMessageContainingAll("killed", "9000 ms", "7000 ms", "the key b");
    }

    @Test
    void aLiftedBudgetAllowsAnyDelay() {
        Budget lifted = new Budget("test", false);
        lifted.waited(Duration.ofMinutes(1), "a");

        assertThat(lifted.isExceeded()).isFalse();
    }

    @Test
    void oneInAHundredConcurrentCallsMayFail() {
        assertThat(Budget.shareOf(100)).isEqualTo(3);
        assertThat(Budget.shareOf(2_099)).isEqualTo(20);
    }

    @Test
    void aStepIsRepeatedThreeTimes() {
        Repetitions repetitions = new Repetitions("a put", true, Duration.ZERO);
        List.of("first", "second", "third").forEach(repetitions::after);

        assertThatThrownBy(() -> repetitions.after("fourth"))
                .hasMessageContainingAll("a put has failed 4 times", "fourth");
    }

    @Test
    void liftedBudgetsAllowMore() {
        Budget lifted = new Budget("test", false);
        Repetitions repetitions = new Repetitions("a put", false, Duration.ZERO);
        fail(lifted, "a", 10);

        assertThat(lifted.isExceeded()).isFalse();
        assertThat(List.of(1, 2, 3, 4, 5)).allMatch(repetitions::mayFollow);
    }
}
