package dev.quorate.cli.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class FirstVersionsTest {
    private final FirstVersions saved = new FirstVersions(5, 40);

    @Test
    void aCopyStaysAboveAMillionLaterChangesOfTheRing() {
        assertThat(saved.ofCopy(1)).isGreaterThan(5 + (1_000_040L << 32));
    }

    @Test
    void aSecondRestoreIntoOneClusterBeginsHigher() {
        assertThat(saved.ofCopy(9)).isGreaterThan(saved.ofCopy(7) + (1L << 32));
    }

    @Test
    void anInterruptedCopyGoesOnAfterTheRingHasChangedOrWasRecovered() {
        assertThat(new FirstVersions(5, 1L << 48 | 900).allows(saved.ofCopy(1))).isTrue();
        assertThat(saved.allows(5)).isFalse();
    }

    @Test
    void exhaustedVersionsAreRefused() {
        assertThatThrownBy(() -> new FirstVersions(Long.MAX_VALUE - 7, 1).ofCopy(1))
                .hasMessageContaining("no versions are left");
    }
}
