package dev.quorate.core.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.runtime.ManualTime;
import org.junit.jupiter.api.Test;

class MovePaceTest {
    private final ManualTime clock = new ManualTime();
    private long operations;
    private final MovePace pace = new MovePace(clock, () -> operations, whole -> whole);

    /** Of a thousand that wait. */
    private int movesAfterAPeriodOf(int served) {
        operations += served;
        clock.pass(MovePace.PERIOD);
        int begun = 0;
        for (; begun < 1_000 && pace.allowsAnother(); begun++) {
            pace.began();
        }
        return begun;
    }

    @Test
    void onlyABusyNodeLimitsItsMovesAndNeverStopsThem() {
        assertThat(movesAfterAPeriodOf(MovePace.BUSY_OPERATIONS - 1)).isEqualTo(1_000);
        assertThat(movesAfterAPeriodOf(MovePace.BUSY_OPERATIONS)).isEqualTo(MovePace.MOVES_WHILE_BUSY);
        assertThat(movesAfterAPeriodOf(1_000_000)).isEqualTo(MovePace.MOVES_WHILE_BUSY);
        assertThat(pace.isLimiting()).isTrue();
        assertThat(movesAfterAPeriodOf(0)).isEqualTo(1_000);
    }
}
