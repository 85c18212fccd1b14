package dev.quorate.core.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.runtime.ManualTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ScanPaceTest {
    private static final int PAGE = 1000;

    private final ManualTime time = new ManualTime();
    private long operations;
    private final ScanPace pace = new ScanPace(time, () -> operations);

    @Test
    void pausesOnlyBesideClients() {
        assertThat(pace.pause(time.nanos(), PAGE)).isZero();
        operations++;
        assertThat(pace.pause(time.nanos(), PAGE)).isPositive();
        time.pass(Duration.ofSeconds(1));
        assertThat(pace.pause(time.nanos(), PAGE)).isZero();
    }

    @Test
    void makesUpForAFlushAndSlowsDownAgain() {
        Duration undisturbed = scan(Duration.ZERO);
        int usualStep = pace.keysOfAStep();

        assertThat(undisturbed).isBetween(Duration.ofSeconds(45), Duration.ofSeconds(46));
        assertThat(scan(Duration.ofSeconds(3))).isCloseTo(undisturbed, Duration.ofMillis(100));
        assertThat(pace.keysOfAStep()).isEqualTo(usualStep);
    }

    @Test
    void makesUpForFiveSecondsAtMost() {
        Duration undisturbed = scan(Duration.ZERO);

        assertThat(scan(Duration.ofSeconds(20))).isCloseTo(undisturbed.plusSeconds(15), Duration.ofMillis(100));
    }

    /** A million keys beside clients, the first page of which is held up. */
    private Duration scan(Duration heldUp) {
        long startNanos = time.nanos();
        for (int page = 0; page < 1_000_000 / PAGE; page++) {
            long beganNanos = time.nanos();
            time.pass(page == 0 ? heldUp : Duration.ZERO);
            operations++;
            time.pass(pace.pause(beganNanos, PAGE));
            pace.pageEnded(beganNanos, PAGE);
        }
        return Duration.ofNanos(time.nanos() - startNanos);
    }
}
