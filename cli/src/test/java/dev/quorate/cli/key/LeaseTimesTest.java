package dev.quorate.cli.key;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.terminal.DurationConverter;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LeaseTimesTest {
    @ParameterizedTest
    @CsvSource({
        "   ,        , 30s,   5s,      5s",
        "6s ,        , 6s,    1s,      1s",
        "10m,        , 10m,   10s,     10s",
        "   , 2s     , 30s,   2s,      2s",
        "   , 1m     , 3m,    1m,      1m",
        "   , 10500ms, 32s,   10500ms, 10500ms",
        "6s , 1m     , 6s,    1m,      2s",
        "   , 3000d  , 3650d, 3000d,   29200h"
    })
    void eachDefaultFollowsTheOtherOption(String ttl, String grace, String usedTtl, String usedGrace, String notice) {
        LeaseTimes times = LeaseTimes.of(parse(ttl), parse(grace));

        assertThat(times).isEqualTo(new LeaseTimes(parse(usedTtl), parse(usedGrace)));
        assertThat(times.notice()).isEqualTo(parse(notice));
    }

    private static Duration parse(String text) {
        return text == null ? null : DurationConverter.parse(text);
    }
}
