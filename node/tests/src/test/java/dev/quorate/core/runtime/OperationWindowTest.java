package dev.quorate.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A connection that always has more operations than its limit, and whose operations become slow. */
class OperationWindowTest {
    private static final Duration SLOW = Duration.ofMillis(40);

    private final OperationWindow window = new OperationWindow(OperationWindow.LEAST, Duration.ofMillis(500));

    @BeforeEach
    void learnTheBase() {
        round(OperationWindow.HARMLESS.dividedBy(2), false);
    }

    @Test
    void aLoopThatSeemsToHaveTimeNowAndThenKeepsTheLeastLimit() {
        round(SLOW, false);
        for (int round = 0; round < 30; round++) {
            assertThat(round(SLOW, round % 3 != 0)).isEqualTo(OperationWindow.LEAST);
        }
    }

    @Test
    void aLoopThatKeepsHavingTimeTakesTheDelayForDistance() {
        for (int round = 0; round < 15; round++) {
            round(SLOW, true);
        }

        assertThat(round(SLOW, true)).isGreaterThan(4 * OperationWindow.LEAST);
    }

    /** Returns the limit of this round. */
    private int round(Duration each, boolean loopHadTime) {
        int limit = 0;
        while (!window.holdsBack()) {
            window.began(1);
            limit++;
        }
        for (int ended = 1; ended <= limit; ended++) {
            assertThat(window.ended(1, each.toNanos())).isEqualTo(ended == limit);
        }
        window.endRound(loopHadTime);
        return limit;
    }
}
