package dev.quorate.server.app;

import static dev.quorate.server.app.LocalNodes.awaitNodes;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clusters of bootstrap files reach the latest level by themselves, whatever the files say. */
class StartLevelTest {
    private static final String TOKEN = "a-token-of-this-test";

    @Test
    @Tag("full")
    void foundersRaiseTheLevelAndStillAcceptTheSetting(@TempDir Path folder) throws Exception {
        try (LocalNodes nodes = LocalNodes.start(folder, 2, "replicas: 2\njoinToken: " + TOKEN + "\n")) {
            awaitLatestLevel(nodes, 1);
            awaitLatestLevel(nodes, 2);
            nodes.stop(1);
            nodes.stop(2);
            nodes.startAll(number -> nodes.yaml(number).replace("cluster: {", "cluster: {startLevel: first, "));
            awaitLatestLevel(nodes, 1);
            awaitLatestLevel(nodes, 2);

            nodes.startJoining(3, TOKEN);

            awaitLatestLevel(nodes, 3);
            assertThat(nodes.fatal).isEmpty();
        }
    }

    private static void awaitLatestLevel(LocalNodes nodes, int number) {
        awaitNodes()
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(nodes.metric(number, "quorate_ring_levels_behind"))
                        .isZero());
    }
}
