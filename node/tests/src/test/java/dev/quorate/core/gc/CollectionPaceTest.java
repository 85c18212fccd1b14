package dev.quorate.core.gc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.runtime.BackgroundActivity;
import dev.quorate.core.runtime.BackgroundThrottle;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.DeadlineWheel;
import dev.quorate.core.runtime.ManualTime;
import dev.quorate.core.runtime.ScanRates;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CollectionPaceTest {
    @ParameterizedTest
    @CsvSource({"LOW, 50000, 20", "HIGH, 50000, 0", "BEHIND, 50000, 0", "BEHIND, 100000, 0", "BEHIND, 10000, 100"})
    void onlyALoweredRateLimitsALargeCollection(CollectionPace.Volume volume, int configured, int secondsForAMillion) {
        ManualTime time = new ManualTime();
        BackgroundThrottle throttle = new BackgroundThrottle(
                time,
                time,
                new DeadlineWheel(time, time),
                new Capacity(100, 100, time),
                () -> new BackgroundThrottle.StorageLoad(0, false),
                () -> 0,
                time);
        CollectionPace pace = new CollectionPace(throttle, new ScanRates(0, configured, 1 << 20), ShardRange.ALL);
        pace.follow(volume);
        pace.after(1_000_000, time.nanos(), () -> {});

        assertThat(throttle.backlog(BackgroundActivity.COLLECTION))
                .isCloseTo(Duration.ofSeconds(secondsForAMillion), Duration.ofMillis(10));
    }
}
