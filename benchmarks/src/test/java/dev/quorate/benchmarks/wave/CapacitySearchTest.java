package dev.quorate.benchmarks.wave;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.cli.terminal.CommandFailure;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CapacitySearchTest {
    private static CapacityStep step(double rate, boolean holds) {
        return new CapacityStep(rate, rate, holds ? 0.995 : 0.98, 15_000, "n2", 5 * rate);
    }

    @ParameterizedTest
    @ValueSource(doubles = {0, 300, 4000, 90_000})
    void findsTheLimitWithinATenthFromAnyGuess(double guess) throws Exception {
        CapacitySearch search = CapacitySearch.from(guess, rate -> step(rate, rate <= 4321), line -> {});

        assertThat(search.best().rate()).isBetween(4321 / 1.1, 4321.0);
        assertThat(search.steps()).hasSizeLessThan(25);
    }

    @Test
    void oneStallDoesNotLowerTheResult() throws Exception {
        AtomicInteger tried = new AtomicInteger();
        CapacitySearch search =
                CapacitySearch.from(1000, rate -> step(rate, tried.incrementAndGet() > 1 && rate <= 4321), line -> {});

        assertThat(search.best().rate()).isGreaterThan(3900);
    }

    @Test
    void aClusterThatIsAlwaysLateHasNoCapacity() {
        assertThatThrownBy(() -> CapacitySearch.from(1000, rate -> step(rate, false), line -> {}))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining("late even at 20 operations/s");
    }

    @Test
    void aRateDoesNotHoldIfMostOperationsGetNoAnswer() {
        assertThat(new CapacityStep(1000, 400, 1, 900, "n1", 2000).holds()).isFalse();
    }

    @Test
    void endsWithTheCommandToRun() {
        assertThat(new CapacitySearch(step(4399, true), List.of()).text(command -> command))
                .endsWith("kvctl autoscale set --capacity 21000\n");
    }
}
