package dev.quorate.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class HeldClockTest {
    private long readings;

    /** Each reading of the machine gives the next number. */
    private final HeldClock clock = new HeldClock(new Clock() {
        @Override
        public long nanos() {
            return ++readings;
        }

        @Override
        public long wallMillis() {
            return ++readings;
        }
    });

    private List<Long> readTwice() {
        return List.of(clock.wallMillis(), clock.nanos(), clock.wallMillis(), clock.nanos());
    }

    @Test
    void readsEachClockOnceWhileItIsHeldAndAlwaysOtherwise() {
        assertThat(readTwice()).containsExactly(1L, 2L, 3L, 4L);
        clock.hold();
        assertThat(readTwice()).containsExactly(5L, 6L, 5L, 6L);
        clock.release();
        assertThat(readTwice()).containsExactly(7L, 8L, 9L, 10L);
    }

    @Test
    void staysHeldWhenItsReadingsAreRenewed() {
        clock.hold();
        assertThat(readTwice()).containsExactly(1L, 2L, 1L, 2L);
        clock.renew();
        assertThat(readTwice()).containsExactly(3L, 4L, 3L, 4L);
    }

    @Test
    void aRequestNeverGetsTheReadingOfAnEarlierOne() {
        clock.hold();
        assertThat(readTwice()).containsExactly(1L, 2L, 1L, 2L);
        clock.hold();
        assertThat(readTwice()).containsExactly(3L, 4L, 3L, 4L);
    }
}
