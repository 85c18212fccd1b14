package dev.quorate.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurationConverterTest {
    @ParameterizedTest
    @CsvSource({"500ms, PT0.5S", "500MS, PT0.5S", "500Ms, PT0.5S", "30S, PT30S", "1m, PT1M", "2H, PT2H", "30D, P30D"})
    void aUnitWithOneMeaningIsReadInEitherCase(String text, Duration expected) {
        assertThat(DurationConverter.parse(text)).isEqualTo(expected);
    }

    @Test
    void aCapitalMIsRefusedWithBothMeanings() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> DurationConverter.parse("1M"))
                .withMessageContainingAll("'1M'", "30d for a month", "1m for a minute");
    }
}
