package dev.quorate.core.hints;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.Heartbeat;
import org.junit.jupiter.api.Test;

class HintTrendTest {
    private final HintTrend trend = new HintTrend();
    private int start = 1;
    private boolean down;

    private boolean waitsAt(int second, long keys) {
        return trend.isWorthWaiting(new NodeId(2), keys, Heartbeat.of(start, second), down, second * 1_000_000_000L);
    }

    @Test
    void anyHintCountsInTheFirstMinuteOfItsOwner() {
        assertThat(waitsAt(1, 0)).isFalse();
        assertThat(waitsAt(2, 5)).isTrue();
        assertThat(waitsAt(59, 500)).isTrue();
    }

    @Test
    void laterTheyCountOnlyWhileTheyReachNewLows() {
        assertThat(waitsAt(60, 500)).isTrue();
        assertThat(waitsAt(85, 400)).isTrue();
        assertThat(waitsAt(100, 450)).isTrue();
        assertThat(waitsAt(115, 420)).as("a fall to above the lowest number").isFalse();
        assertThat(waitsAt(200, 399)).isTrue();
    }

    @Test
    void theHintsOfAnOwnerThatKeepsStallingHoldNothingUp() {
        assertThat(waitsAt(60, 0)).isFalse();
        assertThat(waitsAt(61, 9)).isFalse();
        assertThat(waitsAt(62, 3)).isFalse();
    }

    @Test
    void anOutageOrAStartOfTheOwnerBeginsTheWaitAnew() {
        waitsAt(60, 0);
        down = true;
        assertThat(waitsAt(70, 100)).isTrue();
        down = false;
        assertThat(waitsAt(80, 200)).isTrue();
        assertThat(waitsAt(120, 200)).isFalse();
        start++;
        assertThat(waitsAt(130, 300)).isTrue();
    }
}
