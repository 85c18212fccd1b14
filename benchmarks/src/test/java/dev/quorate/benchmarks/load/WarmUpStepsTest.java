package dev.quorate.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.benchmarks.load.WarmUp.Step;
import java.util.List;
import org.junit.jupiter.api.Test;

class WarmUpStepsTest {
    private static final Step EARLIER = new Step(List.of(20_000.0, 2_000.0), 0.2);

    @Test
    void endsWhenTheCompilersAreQuietAndTheThroughputIsLevel() {
        assertThat(WarmUp.isOver(EARLIER, new Step(List.of(19_000.0, 2_100.0), 0.02)))
                .isTrue();
    }

    @Test
    void goesOnWhileTheCompilersWork() {
        assertThat(WarmUp.isOver(EARLIER, new Step(EARLIER.throughputs(), 0.04)))
                .isFalse();
    }

    @Test
    void goesOnWhileEvenTheSlowestLoadGains() {
        assertThat(WarmUp.isOver(EARLIER, new Step(List.of(20_000.0, 2_300.0), 0.02)))
                .isFalse();
    }

    @Test
    void aStallDoesNotEndIt() {
        assertThat(WarmUp.isOver(EARLIER, new Step(List.of(20_000.0, 0.0), 0))).isFalse();
    }
}
