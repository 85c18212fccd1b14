package dev.quorate.dynamodb.items;

import static dev.quorate.dynamodb.Examples.item;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ItemExpiryTest {
    private static final Instant NOW = Instant.ofEpochSecond(1_800_000_000);

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'N':'1800000060'}    | 1800000060
            {'N':'1800000060.01'} | 1800000061
            {'N':'1642233600'}    | 1642233600
            {'N':'1642233599'}    |
            {'N':'2115360000'}    | 2115360000
            {'N':'2115360001'}    |
            {'N':'1800000060000'} |
            {'N':'0'}             |
            {'S':'1800000060'}    |
            {'NS':['1800000060']} |
            """)
    void onlyANumberFromFiveYearsAgoToTenAheadCounts(String ttl, @Nullable Long seconds) {
        assertThat(ItemExpiry.of(item("{'ttl':" + ttl + "}"), "ttl", NOW))
                .isEqualTo(seconds == null ? null : Instant.ofEpochSecond(seconds));
        assertThat(ItemExpiry.of(item("{'TTL':" + ttl + "}"), "ttl", NOW)).isNull();
    }
}
