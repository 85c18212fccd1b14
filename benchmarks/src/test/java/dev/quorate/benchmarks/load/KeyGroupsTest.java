package dev.quorate.benchmarks.load;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class KeyGroupsTest {
    @Test
    void keysAreDealtOutToTheGroupsInTurn() {
        KeyGroups groups = new KeyGroups(5, 10);
        byte[] numbered = BenchKey.of(422);

        assertThat(groups.key(numbered)).asString(US_ASCII).isEqualTo("k0000007/0000042");
        assertThat(groups.prefix(numbered)).asString(US_ASCII).isEqualTo("k0000007/");
        assertThat(groups.sortKey(numbered)).asString(US_ASCII).isEqualTo("0000042");
    }

    @Test
    void theLastKeyOfTheLastGroupFits() {
        byte[] numbered = BenchKey.of(KeyGroups.MOST * KeyGroups.MOST - 1);

        assertThat(KeyGroups.of(KeyGroups.MOST).key(numbered))
                .asString(US_ASCII)
                .isEqualTo("k9999999/9999999");
    }
}
