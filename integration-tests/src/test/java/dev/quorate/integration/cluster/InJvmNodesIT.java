package dev.quorate.integration.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests that look for the absence of a line in a log would pass without notice if the logs of nodes in this JVM were empty. */
@ExtendWith({NodeLogs.class, SharedCluster.Extension.class})
final class InJvmNodesIT {
    @Test
    void aNodeHasItsOwnLogOverItsRestartsAndRefusesSignals(@TempDir Path folder) throws Exception {
        try (Cluster cluster = Cluster.start(folder, ClusterPlan.of(3, 1).inThisJvm())) {
            ClusterNode joined = cluster.join(1);
            assertThat(joined.stop()).isZero();
            joined.start();
            cluster.awaitReady();
            assertThat(joined.stop()).isZero();

            assertThat(joined.logText().lines().filter(line -> line.contains(" ready client=")))
                    .hasSize(2)
                    .allMatch(line -> line.contains("kvnode n4 ready"));
            assertThat(joined.logText()).as("lines of its event loop").contains("RingLog");
            assertThatIllegalStateException()
                    .isThrownBy(cluster.node(1)::kill)
                    .withMessageContaining("needs a process");
        }
    }

    @Test
    void eachTestGetsABucketOfItsOwn(SharedCluster shared) {
        assertThat(shared.newBucket("set")).isNotEqualTo(shared.newBucket("set"));
    }
}
