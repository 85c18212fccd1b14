package dev.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Seeds;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Gossip in rings of some size. {@code kvctl sim gossip} makes the long and large runs. */
class GossipSimulationTest {
    private static GossipSimulation.Report run(long seed, int nodes, double loss, int seconds) {
        return GossipSimulation.run(new GossipSimulation.Scenario(seed, nodes, loss, Duration.ofSeconds(seconds)));
    }

    @Test
    @Tag("full")
    void aHundredNodesKnowEachOtherWithinAFewRounds() {
        GossipSimulation.Report report = run(1, 100, 0, 60);
        assertThat(report.falseDowns()).isZero();
        assertThat(report.accusations())
                .as("by the first nodes that noticed the failure, not by all")
                .isLessThan(50);
        assertThat(report.behind().p99()).isLessThanOrEqualTo(4);
        assertThat(report.behind().max()).isLessThanOrEqualTo(8);
        assertThat(report.bytesPerNodeSecond())
                .as("twelve bytes for each member and exchange, in both directions, and as much for frames")
                .isLessThan(20_000);
        assertThat(report.allKnewSeconds()).isLessThanOrEqualTo(15);
    }

    @Test
    @Tag("full")
    void losingAFifthOfTheMessagesMakesNoNodeDownAndHidesNoFailure() {
        for (int nodes : new int[] {3, 10, 60}) {
            GossipSimulation.Report report = run(7, nodes, 0.2, Seeds.rounds(300));
            assertThat(report.falseDowns()).isZero();
            assertThat(report.ages().max()).isLessThan(8_000);
            assertThat(report.allKnewSeconds()).isLessThanOrEqualTo(15);
        }
    }

    @Test
    void theSameSeedIsTheSameRun() {
        assertThat(run(3, 20, 0.1, 30)).isEqualTo(run(3, 20, 0.1, 30));
    }
}
