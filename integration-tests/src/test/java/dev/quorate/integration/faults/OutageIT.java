package dev.quorate.integration.faults;

import dev.quorate.integration.Alone;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.load.Tolerance;
import dev.quorate.integration.load.Trial;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** One of three nodes is paused and later killed under load, and returns each time. {@code -Dseconds=120} leaves it dead for that long. */
@ExtendWith(NodeLogs.class)
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Alone
final class OutageIT {
    private static final int CLIENTS = 24;
    private static final Duration FAILURES_ALLOWED_FOR = Duration.ofSeconds(2);
    private static final Duration SHORTLY = Duration.ofSeconds(2);
    private static final Duration DEAD = Duration.ofSeconds(Long.getLong("seconds", 10));
    private static final Duration SOON = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    /** The paused node does not answer the others, and does not notice the pause itself. */
    @Test
    void aPausedOrKilledNodeFailsRequestsOnlyForAMomentAndGetsAllMissedWrites() throws Exception {
        Cluster cluster = Cluster.prepare(folder, ClusterPlan.of(3, Trial.SEED));
        try (Trial trial = Trial.start("OutageIT", cluster, CLIENTS)) {
            ClusterNode node = cluster.node(2);
            trial.goOn(SHORTLY);
            trial.phase("n2 paused", Tolerance.few(FAILURES_ALLOWED_FOR));
            node.pause();
            trial.serveThrough(Duration.ofSeconds(8));
            trial.phase("n2 resumed", Tolerance.few(FAILURES_ALLOWED_FOR));
            node.resume();
            cluster.awaitReady();
            trial.goOn(SHORTLY);

            trial.phase("n2 killed", Tolerance.few(FAILURES_ALLOWED_FOR));
            node.kill();
            trial.serveThrough(DEAD);
            trial.phase("n2 starts");
            node.start();
            cluster.awaitReady();
            trial.goOn(SHORTLY);
            trial.endLoad();
            trial.awaitEqual(SOON);
            trial.judge();
        }
    }
}
