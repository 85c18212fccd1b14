package dev.quorate.redis.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.gateway.Allocations;
import dev.quorate.redis.protocol.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GlobTest {
    @ParameterizedTest
    @CsvSource({
        "*, a, true",
        "*, '', true",
        "**, '', false",
        "a*, a, true",
        "a?, a, false",
        "*ab, aab, true",
        "a*b*c, abxbc, true",
        "a*b, abc, false",
        "[a-c]x, bx, true",
        "[c-a], b, true",
        "[^a], a, false",
        "[^a], b, true",
        "\\*, *, true",
        "\\*, a, false",
        "[\\]], ], true",
        "[ab, b, true",
        "[], a, false",
        "a\\, a\\, true",
        "'', a, false"
    })
    void matchesAsRedisDoes(String pattern, String key, boolean matches) {
        assertThat(new Glob(Bytes.utf8(pattern)).matcher().test(Bytes.utf8(key)))
                .isEqualTo(matches);
    }

    @ParameterizedTest
    @CsvSource({"page:*, page:", "a?b*, a", "a[bc], a", "a\\*b, a", "*a, ''", "a]\u00e4, a]\u00e4", "'', ''"})
    void thePrefixEndsBeforeTheFirstSpecialByte(String pattern, String prefix) {
        assertThat(new Glob(Bytes.utf8(pattern)).prefix()).isEqualTo(Bytes.utf8(prefix));
    }

    @Test
    void thePrefixIsNoLongerThanAKey() {
        assertThat(new Glob(Bytes.utf8("a".repeat(3000))).prefix().length()).isEqualTo(2048);
    }

    /** A matcher that tried each star again would never end. */
    @Test
    void manyStarsDoNotBacktrack() {
        assertThat(new Glob(Bytes.utf8("a*".repeat(1000) + "b")).matcher().test(Bytes.utf8("a".repeat(2048))))
                .isFalse();
    }

    @Test
    void aPatternHasALimit() {
        assertThatThrownBy(() -> new Glob(Bytes.utf8("?".repeat(8193))))
                .hasMessageContaining("8193 bytes, more than the limit of 8192");
    }

    /** A connection can have a thousand scans waiting, for which only their requests are counted. */
    @Test
    void aPatternThatWaitsTakesNoMoreThanItsRequest() {
        Bytes pattern = Bytes.utf8("?".repeat(8192));

        assertThat(Allocations.bytesOf(() -> new Glob(pattern))).isLessThan(8192);
    }
}
