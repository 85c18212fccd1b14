package dev.quorate.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quorate.core.mistakes.Planted;
import dev.quorate.core.mistakes.WithMistakes;
import dev.quorate.integration.Alone;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.load.Budget;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.load.TypedWrites;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The pause of {@link FaultsUnderLoadIT} fails if the SDK keeps waiting for a frozen owner. */
@Alone
@DisabledIfSystemProperty(named = "budgets", matches = "false", disabledReason = "the budgets are lifted")
final class PlantedWaitIT {
    @Test
    @WithMistakes
    void anSdkThatWaitsForAFrozenOwnerFailsTheTrial(@TempDir Path folder) throws Exception {
        try (Cluster cluster =
                Cluster.start(folder, ClusterPlan.of(3, Trial.SEED).inThisJvmExcept(2))) {
            TypedWrites.createBuckets(cluster);
            try (Trial trial = FaultsUnderLoadIT.trialOn(cluster, "planted wait")) {
                // The same steps pass without the mistake.
                FaultsUnderLoadIT.pauseAndResume(trial, cluster.node(2));

                Throwable failure = Planted.with(
                        "WAITS_FOR_A_FROZEN_OWNER",
                        () -> catchThrowable(() -> FaultsUnderLoadIT.pauseAndResume(trial, cluster.node(2))));

                System.out.println("with the mistake: " + failure);
                assertThat(failure).isInstanceOf(Budget.Exceeded.class).hasMessageContaining("first owner is n2");
            }
        }
    }
}
