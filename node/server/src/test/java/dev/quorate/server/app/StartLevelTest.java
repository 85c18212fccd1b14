package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clusters from founding files reach the latest level by themselves if the files say so, and then all their nodes use runs. */
class StartLevelTest {
    private static final String TOKEN = "a-token-of-this-test";

    @Test
    @Tag("full")
    void foundersRaiseTheLevelAndAJoiningNodeUsesRunsFromTheStart(@TempDir Path folder) throws Exception {
        try (LocalNodes nodes = LocalNodes.start(folder, 2, "replicas: 2\njoinToken: " + TOKEN + "\n")) {
            assertThat(nodes.metric(1, "quorate_ring_levels_behind")).isPositive();
            nodes.stop(1);
            nodes.stop(2);
            nodes.startAll(number -> nodes.yaml(number).replace("cluster: {", "cluster: {startLevel: latest, "));
            awaitRuns(nodes, 1);
            awaitRuns(nodes, 2);

            nodes.startJoining(3, TOKEN);

            awaitRuns(nodes, 3);
            assertThat(nodes.fatal).isEmpty();
        }
    }

    private static void awaitRuns(LocalNodes nodes, int number) {
        awaitNodes().ignoreExceptions().untilAsserted(() -> {
            assertThat(nodes.metric(number, "quorate_ring_levels_behind")).isZero();
            assertThat(nodes.metric(number, "quorate_storage_only_runs")).isOne();
        });
    }
}
