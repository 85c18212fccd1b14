package dev.quorate.integration.dev;

import static dev.quorate.integration.process.Complaints.assertComplains;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.local.ProcessIdentity;
import dev.quorate.integration.cluster.Polls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The faults of {@code kvctl dev}, with real nodes and a real proxy. */
final class DevFaultsIT {

    @TempDir
    private Path folder;

    private DevFolder project;

    @BeforeEach
    void createProject() throws IOException {
        project = DevFolder.create(folder);
    }

    @AfterEach
    void nothingIsLeftRunning() {
        project.close();
    }

    @Test
    void aClusterIsPartitionedHealedWipedAndLeavesNothingBehind() throws Exception {
        project.succeeds("dev up --proxied --bucket carts");
        // When 'dev up' returns, the cluster can be used at once.
        project.succeeds("put hello world --w 3");
        project.succeeds("put alice book --bucket carts");

        project.succeeds("dev partition 1,2 3");
        Polls.sparingly("n3 has noticed")
                .untilAsserted(
                        () -> assertThat(project.kvctl("cluster status -o json").exitCode())
                                .isEqualTo(5));
        project.succeeds("get hello --r 2");
        assertThat(project.kvctl("get hello --r 3 --timeout 30s").exitCode()).isEqualTo(5);

        project.succeeds("dev heal");
        Polls.sparingly("all three answer")
                .until(() -> project.kvctl("get hello --r 3").exitCode() == 0);

        project.succeeds("dev disk 2 --stall");
        project.succeeds("dev pause 3 --for 100ms --every 1s");
        assertThat(project.kvctl("put stalled v --w 3 --timeout 1s").exitCode())
                .as("a write that needs the stalled disk")
                .isNotZero();
        assertThat(project.kvctl("dev status").err()).contains("n2 has a stalled disk", "n3 has pauses of 100 ms");
        project.succeeds("dev heal");
        Polls.sparingly("all three sync")
                .until(() -> project.kvctl("put healed v --w 3").exitCode() == 0);

        project.succeeds("dev wipe 2");
        assertThat(project.cluster().resolve("n2/data")).doesNotExist();
        project.succeeds("dev start 2");
        project.succeeds("get hello --r 2");

        List<Long> processes =
                new ArrayList<>(List.of(project.status().get("proxyPid").getAsLong()));
        project.status()
                .getAsJsonArray("nodes")
                .forEach(node -> processes.add(node.getAsJsonObject().get("pid").getAsLong()));
        assertThat(processes).hasSize(4);
        project.succeeds("dev disk 1 --stall");
        project.kvctl("put waits v --w 3 --timeout 500ms");
        assertThat(project.kvctl("dev down").err()).startsWith("3 nodes stopped");
        // Without a process that reaps orphans, ended processes keep an entry.
        assertThat(processes).noneMatch(pid -> ProcessIdentity.of(pid).isPresent());
        project.succeeds("dev down --wipe");
        assertThat(project.cluster()).doesNotExist();
        assertComplains(project.kvctl("dev heal"), 4, "no cluster in");
    }
}
