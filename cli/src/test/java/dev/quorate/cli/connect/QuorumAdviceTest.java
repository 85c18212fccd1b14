package dev.quorate.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class QuorumAdviceTest {
    @Test
    void aCommandIsAdvisedOnlyOfItsOwnOptions() {
        String nextStep = "wait" + QuorumAdvice.with("-c one") + "\ncontinue with: kvctl export";

        assertThat(QuorumAdvice.fitted(nextStep, "-c"::equals)).isEqualTo(nextStep);
        assertThat(QuorumAdvice.fitted(nextStep, "--r"::equals)).isEqualTo("wait\ncontinue with: kvctl export");
    }
}
