package dev.quorate.core.scaling;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.peer.Work;
import dev.quorate.core.ring.ScalingSettings;
import dev.quorate.core.runtime.Clock;
import dev.quorate.core.storage.Storage;
import org.junit.jupiter.api.Test;

final class WorkHistoryTest implements Clock {
    private long seconds;
    private final WorkHistory history = new WorkHistory(this);

    @Override
    public long nanos() {
        return seconds * 1_000_000_000;
    }

    @Override
    public long wallMillis() {
        return seconds * 1000;
    }

    private Work after(int samples, long unitsPerSecond, long diskMiB) {
        for (int i = 0; i < samples; i++) {
            seconds += 10;
            history.add(
                    new WorkSample(new WorkMeter.Reading(10 * unitsPerSecond, 0, 0), 100, 7),
                    new Storage.Space(64 << 20, diskMiB << 20));
        }
        return history.work(ScalingSettings.DEFAULTS);
    }

    @Test
    void fewOperationsSayNothingAboutLateness() {
        assertThat(after(4, 512, 1024).latePercent()).isZero();
        assertThat(after(1, 512, 1024).latePercent()).isEqualTo(7);
    }

    @Test
    void lowAndPeakNeedTheirWholeTimes() {
        assertThat(after(11, 512, 1024))
                .extracting(Work::demand, Work::low, Work::latePercent)
                .containsExactly(512L, 0L, 7);
        assertThat(after(1, 512, 1024).low()).isEqualTo(512);
        assertThat(after(347, 128, 1024).hasPeak()).isFalse();
        assertThat(after(1, 128, 1024).peak()).isEqualTo(512);
        assertThat(after(20, 128, 1024).peak()).isEqualTo(128);
    }

    @Test
    void aDiskThatIsFullForAMomentDoesNotCount() {
        after(20, 0, 1024);
        assertThat(after(12, 0, 64).diskMiB()).isEqualTo(1024);
        assertThat(after(1, 0, 64).diskMiB()).isEqualTo(64);
    }
}
