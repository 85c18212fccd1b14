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

        assertThat(undisturbed).isBetween(Duration.ofSeconds(48), Duration.ofSeconds(49));
        assertThat(scan(Duration.ofSeconds(3))).isCloseTo(undisturbed, Duration.ofMillis(100));
        assertThat(pace.keysOfAStep()).isEqualTo(usualStep);
    }

    @Test
    void makesUpForTenSecondsAtMost() {
        Duration undisturbed = scan(Duration.ZERO);

        assertThat(scan(Duration.ofSeconds(20))).isCloseTo(undisturbed.plusSeconds(10), Duration.ofMillis(100));
    }

    @Test
    void aLaterScanIsNotBehind() {
        int usualStep = pace.keysOfAStep();
        pace.pageEnded(time.nanos() - Duration.ofSeconds(1).toNanos(), 0);
        assertThat(pace.keysOfAStep()).isGreaterThan(usualStep);

        time.pass(Duration.ofMinutes(1));
        assertThat(pace.keysOfAStep()).isEqualTo(usualStep);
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
