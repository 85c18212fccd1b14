package dev.quorate.cli.rows;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class ExpiriesTest {
    @Test
    void aTtlThatMayMeanMonthsRejectsItsRow() {
        assertThatThrownBy(() -> Expiries.of("6M", "", Instant.EPOCH))
                .isInstanceOf(BadRowException.class)
                .hasMessageContainingAll("the TTL '6M' could mean months or minutes", "30d");
    }
}
