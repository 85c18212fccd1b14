package dev.quorate.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class AdviceTest {
    private static final String GENERAL = "wait" + Advice.fewerReplicas("-c one") + "\ncontinue with: kvctl export";

    @Test
    void aCommandIsAdvisedOnlyOfItsOwnOptions() {
        assertThat(Advice.forOptions(GENERAL, "-c"::equals)).isEqualTo(GENERAL);
        assertThat(Advice.forOptions(GENERAL, "--r"::equals)).isEqualTo("wait\ncontinue with: kvctl export");
    }

    @Test
    void thatAlsoHoldsOnceTheTypeOfTheBucketIsKnown() {
        assertThat(Advice.forOptions(Advice.forBucket(GENERAL, false), "--r"::equals))
                .isEqualTo("wait\ncontinue with: kvctl export");
    }
}
