package dev.quorate.benchmarks.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.benchmarks.storage.SessionFigures.SessionMinute;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SessionFiguresTest {
    @Test
    void aConstantDelayIsTheWaitAndTheRateLeavesOutTheMinutesWithoutCollection() {
        assertThat(figures(minute -> 600 * Math.max(0, minute - 18)).text())
                .contains("beside their collection: 10\n", "up to 17 minutes");
    }

    @Test
    void aCollectionAtAThirdOfTheRateHasAGrowingWait() {
        assertThat(figures(minute -> 200 * Math.max(0, minute - 16)).text()).contains("up to 31 minutes");
    }

    private static SessionFigures figures(IntUnaryOperator collectedAtMinute) {
        return new SessionFigures(IntStream.rangeClosed(1, 40)
                .mapToObj(minute -> new SessionMinute(
                        minute,
                        600L * minute,
                        collectedAtMinute.applyAsInt(minute),
                        0,
                        minute <= 11 ? 20 : 10,
                        0,
                        0,
                        0))
                .toList());
    }
}
