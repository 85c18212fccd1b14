package dev.quorate.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.integration.Alone;
import dev.quorate.integration.load.Budget;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** {@link WipedNodeIT} fails if a failover takes nine seconds. The clients of its load wait ten, so none of their calls fails. */
@Alone
@DisabledIfSystemProperty(named = "budgets", matches = "false", disabledReason = "the budgets are lifted")
final class PlantedFailoverIT {
    @Test
    @WithMistakes
    void aFailoverOfNineSecondsFailsTheTrial(@TempDir Path folder) {
        Throwable failure = Planted.with(
                "FAILS_OVER_AFTER_NINE_SECONDS",
                () -> catchThrowable(
                        () -> new WipedNodeIT(folder).aNodeThatLostItsDiskIsRestoredWhileStrictReadsMissNothing()));

        System.out.println("with the mistake: " + failure);
        assertThat(failure)
                .isInstanceOf(Budget.Exceeded.class)
                .hasMessageContainingAll("n2 killed and wiped", "has waited", "first owner is n2");
    }
}
