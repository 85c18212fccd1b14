package dev.quorate.core.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class HintWaitTest {
    private static final int INTERVAL = 2;

    /** The number of observations, one a nanosecond, after which the exchange still waited. */
    private static int waitsFor(long... backlogs) {
        HintWait wait = new HintWait(Duration.ofNanos(INTERVAL));
        wait.begin(0);
        int waited = 0;
        for (int now = 0; now < backlogs.length; now++) {
            wait.observe(now, backlogs[now]);
            waited += wait.isWaiting() ? 1 : 0;
        }
        return waited;
    }

    @Test
    void lastsWhileEachIntervalLeavesFewerHints() {
        assertThat(waitsFor(0, 90, 80, 85, 70, 60, 50, 9, 0, 5)).isEqualTo(4 * INTERVAL);
    }

    @Test
    void endsIfHintsAreStuckOrKeepArriving() {
        assertThat(waitsFor(9, 9, 9, 8, 7)).isEqualTo(INTERVAL);
        assertThat(waitsFor(5, 9, 5, 9, 5, 9, 5)).isEqualTo(2 * INTERVAL);
    }
}
