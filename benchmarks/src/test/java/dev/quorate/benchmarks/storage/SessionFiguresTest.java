package dev.quorate.benchmarks.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.benchmarks.storage.SessionFigures.SessionMinute;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SessionFiguresTest {
    @Test
    void theRateIsThatOfTheLastWholeCollection() {
        assertThat(figures(minute -> 600 * Math.max(0, minute / 8 * 8 - 15)).text())
                .contains("sessions a second: at least 10\n", "minutes 25 to 32", "up to 21 minutes");
    }

    @Test
    void writesThatAreNotCollectedDoNotCount() {
        assertThat(figures(minute -> 180 * Math.max(0, minute / 8 * 8 - 15)).text())
                .contains("sessions a second: at least 3\n", "10 keys written and 3 collected");
    }

    @Test
    void oneCollectionGivesNoRate() {
        assertThat(figures(minute -> minute < 16 ? 0 : 600).text()).contains("rate is unknown");
    }

    @Test
    void aCollectionAtAThirdOfTheRateHasAGrowingWait() {
        assertThat(figures(minute -> 200 * Math.max(0, minute - 16)).text()).contains("up to 31 minutes");
    }

    private static SessionFigures figures(IntUnaryOperator collectedAtMinute) {
        return new SessionFigures(IntStream.rangeClosed(1, 40)
                .mapToObj(minute ->
                        new SessionMinute(minute, 600L * minute, collectedAtMinute.applyAsInt(minute), 0, 10, 0, 0, 0))
                .toList());
    }
}
