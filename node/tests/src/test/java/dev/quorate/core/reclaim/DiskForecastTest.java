package dev.quorate.core.reclaim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.core.storage.Storage;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a disk of 100 GB needs a collection, which takes 25 minutes (rules.md Y5). */
class DiskForecastTest {
    @ParameterizedTest
    @CsvSource({
        "73, 73, false",
        "90, 90, false",
        "73, 75, false",
        "90, 80, false",
        "10, 69, false",
        "50, 72, true",
        "86, 92, true",
        "96, 96, true"
    })
    void theTrendOfAnHourDecides(int fromPercent, int toPercent, boolean fullSoon) {
        DiskForecast forecast = new DiskForecast(Duration.ofMinutes(25));
        for (int minute = 0; minute <= 60; minute++) {
            long usedBytes = (long) (1e9 * (fromPercent + (toPercent - fromPercent) * minute / 60.0));
            forecast.add(Duration.ofMinutes(minute).toNanos(), new Storage.Space(usedBytes, 100_000_000_000L));
        }
        assertThat(forecast.isFullSoon()).as("full soon").isEqualTo(fullSoon);
    }

    @Test
    @WithMistakes
    void anAlarmForADiskThatDoesNotGrowIsCaught() {
        assertThatThrownBy(
                        () -> Planted.during("Y5_THE_TREND_IS_IGNORED", () -> theTrendOfAnHourDecides(73, 73, false)))
                .hasMessageContaining("full soon");
    }
}
