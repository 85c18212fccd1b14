package dev.quorate.core.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
        assertThat(bytesAfter(20_000, 400)).isEqualTo(SendWindow.MIN_BYTES);
    }

    @Test
    void keepsItsSizeThroughOneStall() {
        assertThat(bytesAfter(10_000, 40)).isEqualTo(SendWindow.MAX_BYTES);
        assertThat(bytesAfter(underWay, 1000)).isEqualTo(SendWindow.MAX_BYTES);
    }

    @ParameterizedTest
    @CsvSource({
        "150, 0.01, 10000",
        "150, 0.01, 1000",
        "150, 0.01, 1000000",
        "150, 0.05, 10000",
        "300, 0.01, 10000",
        "20, 0.02, 10000"
    })
    @Tag("full")
    void carriesAtLeastHalfOfWhatTcpDoesOnALineThatLosesPackets(int roundTripMillis, double loss, int recordBytes) {
        for (int seed = 0; seed < 5; seed++) {
            Line ofTcp = new Line(12_500_000, roundTripMillis, loss, seed);
            Line ofLink = new Line(12_500_000, roundTripMillis, loss, seed);

            ofTcp.carry(null, Line.PACKET_BYTES);
            ofLink.carry(new SendWindow(Duration.ofMillis(150)), recordBytes);

            assertThat(ofLink.carriedBytes).as("seed %d", seed).isGreaterThan(ofTcp.carriedBytes / 2);
        }
    }

    /** The queue of a full window would be 3.4 s at 10 Mbit/s, and 34 s at 1 Mbit/s. */
    @ParameterizedTest
    @CsvSource({"1250000, 80, 0", "1250000, 150, 0.01", "125000, 150, 0", "125000, 150, 0.01"})
    void leavesNoLongQueueBeforeNewWritesOnASlowLine(int bytesPerSecond, int roundTripMillis, double loss) {
        Line line = new Line(bytesPerSecond, roundTripMillis, loss, 1);

        line.carry(window, 10_000);

        assertThat(line.carriedBytes).isGreaterThan((long) bytesPerSecond * Line.SECONDS * 3 / 4);
        assertThat(line.longestQueueSeconds).isLessThan(1);
    }

    @Test
    void doesNotTakeTheTimeOfALargeRecordForTheRoundTrip() {
        Line line = new Line(1_250_000, 80, 0, 1);

        line.carry(window, 1_000_000);

        assertThat(line.longestQueueSeconds).as("three records of 0.8 s").isLessThan(2.5);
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
            window.acknowledged(RECORD, millis * 1_000_000L, null);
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

    /** A TCP connection on virtual time. It repeats a lost packet after a round trip, delivers in order, and keeps its rate, as with BBR. */
    private static final class Line {
        static final int PACKET_BYTES = 1448;
        static final int SECONDS = 30;
        /** The largest send buffer of Linux. */
        private static final int TCP_BYTES = 4 << 20;

        private record Sent(double atSeconds, double acknowledgedSeconds) {}

        private final double bytesPerSecond;
        private final Duration roundTrip;
        private final double loss;
        private final Random random;
        private double freeSeconds;
        private double acknowledgedSeconds;

        long carriedBytes;
        double longestQueueSeconds;

        Line(int bytesPerSecond, int roundTripMillis, double loss, int seed) {
            this.bytesPerSecond = bytesPerSecond;
            this.roundTrip = Duration.ofMillis(roundTripMillis);
            this.loss = loss;
            this.random = new Random(seed);
        }

        /** Sends an endless backlog. Without a window, only TCP's buffer limits it. */
        void carry(SendWindow window, int recordBytes) {
            Deque<Sent> open = new ArrayDeque<>();
            for (double now = 0; now < SECONDS; carriedBytes += recordBytes) {
                while (window == null ? (long) open.size() * recordBytes < TCP_BYTES : window.hasRoom()) {
                    open.add(send(recordBytes, now));
                    if (window != null) {
                        window.enter(recordBytes);
                    }
                }
                Sent oldest = open.remove();
                now = oldest.acknowledgedSeconds;
                if (window != null) {
                    window.acknowledged(recordBytes, (long) ((now - oldest.atSeconds) * 1e9), roundTrip);
                    window.leave(recordBytes);
                }
            }
        }

        private Sent send(int bytes, double now) {
            for (int left = bytes; left > 0; left -= PACKET_BYTES) {
                int size = Math.min(left, PACKET_BYTES);
                freeSeconds = Math.max(freeSeconds, now) + size / bytesPerSecond;
                int trips = 1;
                while (random.nextDouble() < loss * size / PACKET_BYTES) {
                    trips++;
                }
                acknowledgedSeconds = Math.max(acknowledgedSeconds, freeSeconds + trips * roundTrip.toNanos() / 1e9);
            }
            longestQueueSeconds = Math.max(longestQueueSeconds, freeSeconds - now);
            return new Sent(now, acknowledgedSeconds);
        }
    }
}
