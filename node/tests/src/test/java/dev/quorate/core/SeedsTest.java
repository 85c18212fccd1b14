package dev.quorate.core;

import static dev.quorate.core.Seeds.forEachSeed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

/** With {@code -Dseed} there is only one seed, so this cannot be tested. */
@DisabledIfSystemProperty(named = "seed", matches = ".*")
class SeedsTest {
    @Test
    void runsEverySeed() {
        List<Long> seen = new ArrayList<>();

        forEachSeed(1_000, seen::add);

        assertThat(seen).startsWith(1L, 2L, 3L).hasSameSizeAs(Seeds.seeds(1_000));
    }

    @Test
    void aSmallFactorLeavesTheFirstSeedsAndAtLeastOne() {
        assertThat(Seeds.scaled(3, 1, 500)).containsExactly(1, 2, 3);
        assertThat(Seeds.scaled(10, 0.2, 500)).containsExactly(1, 2);
        assertThat(Seeds.scaled(3, 0.01, 500)).containsExactly(1);
        assertThatThrownBy(() -> Seeds.scaled(3, 0, 500)).hasMessageContaining("above 0");
    }

    @Test
    void aLargeFactorAddsFreshSeeds() {
        assertThat(Seeds.scaled(2, 2, 500)).containsExactly(1, 2, 503, 504);
    }

    @Test
    void aSimulationRunsOneSeedOrAllOfThem() {
        assertThat(Seeds.scaled(Seeds.simulatedCount(300, 0.9), 0.9, 500)).containsExactly(1);
        assertThat(Seeds.scaled(Seeds.simulatedCount(300, 1), 1, 500)).hasSize(300);
    }

    @Test
    void theReplayCommandOfASimulationNamesItsTest() {
        assertThatThrownBy(() ->
                        Seeds.forEachSimulatedSeed(300, seed -> assertThat(seed).isZero()))
                .hasMessageContaining("-Dtest=SeedsTest#");
    }

    @Test
    void namesTheSeedAndTheReplayCommand() {
        assertThatThrownBy(() -> forEachSeed(1_000, seed -> assertThat(seed).isLessThan(7)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("seed 7, ")
                .hasMessageContaining("-pl node/tests ")
                .hasMessageContaining("-Dtest=SeedsTest#")
                .hasMessageContaining("-Dseed=7");
    }
}
