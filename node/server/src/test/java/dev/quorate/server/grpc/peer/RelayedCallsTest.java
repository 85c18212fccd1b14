package dev.quorate.server.grpc.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.runtime.ManualTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RelayedCallsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final ManualTime time = new ManualTime();
    private final RelayedCalls calls = new RelayedCalls(time::nanos);

    @Test
    void aMissingAnswerCountsUntilItsOwnDeadlineWhileOthersComeAndGo() {
        calls.add(0, TIMEOUT, false);

        for (int second = 1; second <= 10; second++) {
            time.pass(SECOND);
            calls.add(second, TIMEOUT, false);
            calls.remove(second);
            assertThat(calls.anyWaits()).isEqualTo(second < 5);
        }
    }

    @Test
    void aBusyLineDoesNotProlongTheRequestOfAClient() {
        calls.add(1, TIMEOUT, false);

        assertThat(waitBehindBusyLine()).isEqualTo(TIMEOUT);
    }

    @Test
    void aBusyLineProlongsBackgroundWorkForAboutAMinute() {
        calls.add(1, TIMEOUT, true);

        assertThat(waitBehindBusyLine()).isBetween(Duration.ofSeconds(65), Duration.ofSeconds(70));
    }

    private Duration waitBehindBusyLine() {
        Duration waited = Duration.ZERO;
        while (calls.anyWaits() && waited.toMinutes() < 5) {
            calls.prolong();
            time.pass(SECOND);
            waited = waited.plus(SECOND);
        }
        return waited;
    }
}
