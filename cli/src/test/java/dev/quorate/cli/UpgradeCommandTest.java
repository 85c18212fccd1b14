package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.connect.Levels;
import dev.quorate.core.ring.Feature;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UpgradeCommandTest {
    @TempDir
    Path folder;

    private FakeLinkedCluster cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = new FakeLinkedCluster();
        cluster.level = 11;
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Run kvctl(String line) {
        return Run.of(folder, Map.of("KVCTL_ENDPOINTS", cluster.endpoint()), "", line.split(" "));
    }

    @ParameterizedTest
    @CsvSource({"y, 0, 12", "YES, 0, 12", "n, 6, 11", "'', 6, 11"})
    void asksOnATerminal(String typed, int exitCode, int level) {
        Run run = Run.of(folder, Map.of(), typed, true, "cluster", "upgrade", "-e", cluster.endpoint());
        assertThat(run.err()).contains("It enables: offers.", "Continue? [y/N]");
        assertThat(run.exitCode()).isEqualTo(exitCode);
        assertThat(cluster.level).isEqualTo(level);
    }

    @Test
    void needsYesInAScriptUnlessThereIsNothingToDo() {
        assertThat(kvctl("cluster upgrade").exitCode()).isEqualTo(2);
        assertThat(cluster.level).isEqualTo(11);
        assertThat(kvctl("cluster upgrade --yes -o json").out())
                .isEqualTo("{\"formerLevel\":11,\"level\":12,\"features\":[\"offers\"],\"ringVersion\":3}\n");
        assertThat(kvctl("cluster upgrade")).isEqualTo(new Run(0, "", "the cluster has level 12 already\n"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"autoscale set --replace-after 1h", "cluster vacate n2", "link add west --at w1", "user ls"})
    void otherCommandsNeedTheOldestLevel(String line) {
        cluster.level = Feature.OLDEST_LEVEL - 1;
        Run run = kvctl(line);
        assertThat(run.exitCode()).isOne();
        assertThat(run.err())
                .contains("has level " + cluster.level, "needs level " + Feature.OLDEST_LEVEL, "kvctl cluster upgrade");
        assertThat(cluster.changes).isEmpty();
    }

    @Test
    void theLatestLevelIsThatOfTheNodes() {
        assertThat(Levels.LATEST_LEVEL).isEqualTo(Feature.LATEST_LEVEL);
    }

    @Test
    void statusAndUpgradeWorkBelowIt() {
        cluster.level = 10;
        cluster.supported.putAll(Map.of("n1", 10, "n2", 10));
        assertThat(kvctl("cluster status").err())
                .contains("slots, level 10", "need level 11; install Quorate 1.4.0 on all nodes");
        cluster.supported.putAll(Map.of("n1", 11, "n2", 11));
        assertThat(kvctl("cluster status").err())
                .contains("all nodes support level 11")
                .doesNotContain("install");
        assertThat(kvctl("cluster upgrade --yes").exitCode()).isZero();
    }

    @Test
    void statusRemindsOnlyWhileAnUpgradeIsUnfinished() {
        cluster.supported.putAll(Map.of("n1", 11, "n2", 11));
        assertThat(kvctl("cluster status").err()).contains("level 11").doesNotContain("upgrade");
        cluster.supported.put("n2", 12);
        assertThat(kvctl("cluster status").err()).contains("level 12 waits for n1 (");
        cluster.supported.put("n1", 12);
        assertThat(kvctl("cluster status").err()).contains("all nodes support level 12", "kvctl cluster upgrade");
        cluster.level = 12;
        assertThat(kvctl("cluster status").err()).contains("level 12").doesNotContain("upgrade");
    }
}
