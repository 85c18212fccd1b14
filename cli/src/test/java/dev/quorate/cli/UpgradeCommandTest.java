package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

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
        cluster.level = 1;
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Run kvctl(String line) {
        return Run.of(folder, Map.of("KVCTL_ENDPOINTS", cluster.endpoint()), "", line.split(" "));
    }

    @ParameterizedTest
    @CsvSource({"y, 0, 2", "YES, 0, 2", "n, 6, 1", "'', 6, 1"})
    void asksOnATerminal(String typed, int exitCode, int level) {
        Run run = Run.of(folder, Map.of(), typed, true, "cluster", "upgrade", "-e", cluster.endpoint());
        assertThat(run.err()).contains("It enables: links.", "Continue? [y/N]");
        assertThat(run.exitCode()).isEqualTo(exitCode);
        assertThat(cluster.level).isEqualTo(level);
    }

    @Test
    void needsYesInAScriptUnlessThereIsNothingToDo() {
        assertThat(kvctl("cluster upgrade").exitCode()).isEqualTo(2);
        assertThat(cluster.level).isEqualTo(1);
        assertThat(kvctl("cluster upgrade --yes -o json").out())
                .isEqualTo("{\"formerLevel\":1,\"level\":2,\"features\":[\"links\"],\"ringVersion\":3}\n");
        assertThat(kvctl("cluster upgrade")).isEqualTo(new Run(0, "", "the cluster has level 2 already\n"));
    }

    /** Nodes of the releases up to that level would ignore the field of the setting. */
    @ParameterizedTest
    @ValueSource(strings = {"autoscale set --replace-after 1h", "cluster vacate n2"})
    void dealingWithDeadNodesNeedsLevel9(String line) {
        cluster.level = 8;
        Run run = kvctl(line);
        assertThat(run.exitCode()).isOne();
        assertThat(run.err()).contains("needs cluster level 9", "kvctl cluster upgrade");
    }

    @Test
    void statusRemindsOnlyWhileAnUpgradeIsUnfinished() {
        cluster.supported.putAll(Map.of("n1", 1, "n2", 1));
        assertThat(kvctl("cluster status").err()).contains("level 1").doesNotContain("upgrade");
        cluster.supported.put("n2", 2);
        assertThat(kvctl("cluster status").err()).contains("level 2 waits for n1 (");
        cluster.supported.put("n1", 2);
        assertThat(kvctl("cluster status").err()).contains("all nodes support level 2", "kvctl cluster upgrade");
        cluster.level = 2;
        assertThat(kvctl("cluster status").err()).contains("level 2").doesNotContain("upgrade");
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster upgrade --yes", "link add west --at w1", "link remove west"})
    void namesANodeOfAnEarlierRelease(String line) {
        cluster.supported.put("n1", 1);
        Run run = kvctl(line);
        assertThat(run.exitCode()).isEqualTo(6);
        assertThat(run.err()).contains("n1 runs an earlier release");
        assertThat(cluster.changes).isEmpty();
    }
}
