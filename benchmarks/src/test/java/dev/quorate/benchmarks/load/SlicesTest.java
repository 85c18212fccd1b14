package dev.quorate.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.benchmarks.load.Slices.Slice;
import dev.quorate.benchmarks.load.Slices.WhenLate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SlicesTest {
    /** {@link System#nanoTime} may have any value, and may overflow. */
    private static final long START_NANOS = Long.MAX_VALUE - 1_500_000_000L;

    private final Recording recording = new Recording();
    private final ManualTime time = new ManualTime();

    private static final class ManualTime implements Slices.Time {
        private long nanos = START_NANOS;

        @Override
        public long nanos() {
            return nanos;
        }

        @Override
        public void sleep(long sleptNanos) {
            nanos += Math.max(0, sleptNanos);
        }

        void passMillis(long millis) {
            sleep(Duration.ofMillis(millis).toNanos());
        }
    }

    private Slices seconds(WhenLate whenLate) {
        return new Slices(recording, Duration.ofSeconds(1), whenLate, time);
    }

    /** When the slices end, if the caller is busy for these times before each of them. */
    private List<Double> ends(Slices slices, long... busyMillis) throws InterruptedException {
        List<Double> ends = new ArrayList<>();
        for (long millis : busyMillis) {
            time.passMillis(millis);
            ends.add(slices.next().secondsAfter(START_NANOS));
        }
        return ends;
    }

    @ParameterizedTest
    @EnumSource
    void theWorkOfTheCallerCausesNoDrift(WhenLate whenLate) throws InterruptedException {
        assertThat(ends(seconds(whenLate), 0, 300, 700, 300)).containsExactly(1.0, 2.0, 3.0, 4.0);
    }

    @Test
    void slicesThatCatchUpEndAtOnceUntilTheyAreOnTime() throws InterruptedException {
        assertThat(ends(seconds(WhenLate.CATCH_UP), 0, 2500, 0, 0)).containsExactly(1.0, 3.5, 3.5, 4.0);
    }

    @Test
    void slicesThatMergeLeaveOutTheEndsThatArePastOrNear() throws InterruptedException {
        assertThat(ends(seconds(WhenLate.MERGE), 0, 2500, 799, 800)).containsExactly(1.0, 4.0, 5.0, 7.0);
    }

    @Test
    void slicesMayBeLongerThanASecond() throws InterruptedException {
        Slices slices = new Slices(recording, Duration.ofSeconds(5), WhenLate.MERGE, time);

        assertThat(ends(slices, 0, 3000, 4500)).containsExactly(5.0, 10.0, 20.0);
    }

    @Test
    void everyOutcomeIsInExactlyOneSlice() throws InterruptedException {
        recording.failure("BEFORE");
        Slices slices = seconds(WhenLate.CATCH_UP);
        recording.success(0, 0, 1000);
        slices.awaitEnd();
        recording.failure("BEFORE_THE_CUT");
        Slice first = slices.cut();
        recording.failure("AFTER_THE_CUT");
        Slice second = slices.next();

        assertThat(first.load().failures()).isEqualTo(Map.of("BEFORE", 1L, "BEFORE_THE_CUT", 1L));
        assertThat(first.load().response().getTotalCount()).isEqualTo(1);
        assertThat(second.load().failures()).isEqualTo(Map.of("AFTER_THE_CUT", 1L));
        assertThat(second.load().response().getTotalCount()).isZero();
    }

    @Test
    void aCutEndsASliceEarlyAndLeavesNoGap() throws InterruptedException {
        Slices slices = seconds(WhenLate.CATCH_UP);
        Slice whole = slices.next();
        time.passMillis(250);
        assertThat(slices.recorded()).hasSeconds(1);
        assertThat(slices.secondsSinceStart()).isEqualTo(1.25);

        Slice rest = slices.cut();

        assertThat(rest.beganNanos()).isEqualTo(whole.endedNanos());
        assertThat(rest.seconds()).isEqualTo(0.25);
        assertThat(slices.recorded()).hasMillis(1250);
    }

    @Test
    void aCounterIsToldByItsGrowthSinceTheLastReading() {
        AtomicLong counter = new AtomicLong(100);
        LongSupplier growth = Slices.growthOf(counter::get);

        counter.addAndGet(7);
        assertThat(growth.getAsLong()).isEqualTo(7);
        assertThat(growth.getAsLong()).isZero();
    }

    @Test
    void aSliceWithoutALengthIsRefused() {
        assertThatThrownBy(() -> new Slices(recording, Duration.ZERO, WhenLate.MERGE, time))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
