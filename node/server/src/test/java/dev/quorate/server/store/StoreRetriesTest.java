package dev.quorate.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreRetriesTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final StoreRetries retries = new StoreRetries(TIMEOUT);

    private Duration timeUntilItGivesUp(Duration eachAttempt, boolean outlastsOutages, double random) {
        Duration elapsed = Duration.ZERO;
        for (int attempt = 1; ; attempt++) {
            elapsed = elapsed.plus(eachAttempt);
            Optional<Duration> pause = retries.pauseAfter(attempt, elapsed, outlastsOutages, random);
            if (pause.isEmpty()) {
                return elapsed;
            }
            elapsed = elapsed.plus(pause.get());
        }
    }

    @ParameterizedTest
    @ValueSource(doubles = {0, 1})
    void aLongJobOutlastsARestartOfTheStoreAndOthersEndSoon(double random) {
        assertThat(timeUntilItGivesUp(Duration.ZERO, true, random))
                .isBetween(Duration.ofMinutes(4), Duration.ofSeconds(255));
        assertThat(timeUntilItGivesUp(Duration.ZERO, false, random))
                .isBetween(Duration.ofSeconds(7), Duration.ofSeconds(15));
    }

    @Test
    void allAttemptsAndACleanUpEndBeforeTheyCountAsAStall() {
        for (int seconds = 0; seconds <= TIMEOUT.toSeconds(); seconds++) {
            assertThat(timeUntilItGivesUp(Duration.ofSeconds(seconds), true, 0).plus(TIMEOUT))
                    .isLessThan(retries.stallLimit());
        }
    }

    @Test
    void jitterShortensAPauseByUpToHalf() {
        assertThat(retries.pauseAfter(3, Duration.ZERO, false, 0)).contains(Duration.ofSeconds(4));
        assertThat(retries.pauseAfter(3, Duration.ZERO, false, 1)).contains(Duration.ofSeconds(2));
    }
}
