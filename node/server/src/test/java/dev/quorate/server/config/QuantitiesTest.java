package dev.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class QuantitiesTest {
    @Test
    void daysAreReadAndWrittenBackAsHours() {
        assertThat(Quantities.duration("7d")).isEqualTo(Duration.ofDays(7));
        assertThat(Quantities.write(Duration.ofDays(7))).isEqualTo("168h");
    }

    @Test
    void anUnknownUnitIsRefusedWithTheKnownOnes() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Quantities.duration("1w"))
                .withMessageContaining("units: ms, s, m, h, d");
    }

    @Test
    void aCapitalMIsRefusedAndOtherCapitalsAreRead() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Quantities.duration("1M"))
                .withMessageContainingAll("30d for a month", "1m for a minute");
        assertThat(Quantities.duration("2H")).isEqualTo(Duration.ofHours(2));
    }

    @Test
    void tooManyDaysDoNotOverflow() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Quantities.duration("200000d"))
                .withMessage("'200000d' is too large");
    }
}
