package dev.quorate.integration.upgrade;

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
import org.opentest4j.TestAbortedException;

/** {@link RollingUpgradeIT} fails if nodes refuse a third of the keys while a peer has another release. Only nodes in this JVM have the mistakes. */
@Alone
@DisabledIfSystemProperty(named = "budgets", matches = "false", disabledReason = "the budgets are lifted")
final class PlantedRefusalsIT {
    /** An SDK goes on to another node, so only a client of that one node notices it. */
    @Test
    @WithMistakes
    void aNodeThatRefusesItsClientsFailsTheUpgrade(@TempDir Path folder) {
        assertThat(failureWith("REFUSES_CLIENTS_BESIDE_ANOTHER_RELEASE", folder))
                .hasMessageContaining("another release");
    }

    /** As soon as a second node is down or new, the former one finds no quorum for these keys. */
    @Test
    @WithMistakes
    void nodesThatRefuseTheirPeersFailTheUpgrade(@TempDir Path folder) {
        assertThat(failureWith("REFUSES_PEERS_BESIDE_ANOTHER_RELEASE", folder))
                .hasMessageFindingMatch("replicas|no result within");
    }

    private static Throwable failureWith(String mistake, Path folder) {
        Throwable failure = Planted.with(
                mistake,
                () -> catchThrowable(() -> new RollingUpgradeIT(folder).nodesGoForwardAndBackUntilTheLevelIsRaised()));
        if (failure instanceof TestAbortedException noHistory) {
            throw noHistory;
        }
        System.out.println(mistake + ": " + failure);
        assertThat(failure).isInstanceOf(Budget.Exceeded.class);
        return failure;
    }
}
