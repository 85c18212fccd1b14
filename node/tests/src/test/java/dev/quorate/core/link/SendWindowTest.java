package dev.quorate.core.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class SendWindowTest {
    private static final int RECORD = 1024;

    private final SendWindow window = new SendWindow(Duration.ofMillis(150));
    private int underWay;

    @Test
    void growsToItsLimitOnALongLineWithoutQueues() {
        assertThat(bytesAfter(0, 0)).isEqualTo(SendWindow.MIN_BYTES);
        assertThat(bytesAfter(10_000, 400)).isEqualTo(SendWindow.MAX_BYTES);
    }

    @Test
    void shrinksWhileAcknowledgementsQueue() {
        assertThat(bytesAfter(10_000, 40)).isEqualTo(SendWindow.MAX_BYTES);
        assertThat(bytesAfter(10_000, 400)).isEqualTo(SendWindow.MIN_BYTES);
    }

    @Test
    void takesOneRecordOfAnySize() {
        window.enter(2 * SendWindow.MAX_BYTES);
        assertThat(window.hasRoom()).isFalse();
        window.leave(2 * SendWindow.MAX_BYTES);
        assertThat(window.hasRoom()).isTrue();
    }

    /** Keeps the window full during so many acknowledgements, and returns what is under way then. */
    private int bytesAfter(int acknowledgements, int millis) {
        fill();
        for (int i = 0; i < acknowledgements; i++) {
            window.acknowledged(RECORD, millis * 1_000_000L);
            window.leave(RECORD);
            underWay--;
            fill();
        }
        return underWay * RECORD;
    }

    private void fill() {
        for (; window.hasRoom(); underWay++) {
            window.enter(RECORD);
        }
    }
}
