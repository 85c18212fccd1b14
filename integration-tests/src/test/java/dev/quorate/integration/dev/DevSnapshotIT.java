package dev.quorate.integration.dev;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.cluster.Polls;
import dev.quorate.integration.load.Trial;
import dev.quorate.integration.process.PassingFailures;
import dev.quorate.integration.process.Programs.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** {@code kvctl dev up --from-snapshot}, for a secured cluster whose members are n1 and n3. */
@ExtendWith(NodeLogs.class)
final class DevSnapshotIT {
    @TempDir
    private Path folder;

    @Test
    void restoresWithoutADamagedPartAtTheSecondAttempt() throws Exception {
        takeSnapshot();
        try (Stream<Path> files = Files.list(folder.resolve("n3/data/snapshots/friday"))) {
            Path tables = files.filter(file -> file.toString().endsWith(".mdb"))
                    .findFirst()
                    .orElseThrow();
            Files.writeString(tables, "damaged");
        }
        try (DevFolder project = DevFolder.create(folder.resolve("project"))) {
            Ended failed = project.kvctl("dev up --from-snapshot ../n1 ../n3");
            assertThat(failed.err()).contains("n3: kvnode: ", ".mdb", "the restore of n3 has failed");

            assertThat(project.succeeds("dev up --from-snapshot ../n1").err())
                    .contains("n3 starts empty", "beginning again", "ca.crt");
            Polls.sparingly("n3 has recovered")
                    .until(() -> project.kvctl("get owner").out().equals("shop\n"));
            assertThat(PassingFailures.statusOfAllNodes(() -> project.kvctl("dev status"))
                            .out())
                    .contains("n1", "n3")
                    .doesNotContain("\nn2");
            assertThat(project.succeeds("user ls").out()).contains("program", "dev");
            assertThat(project.succeeds("dev up --from-snapshot ../n1").err()).contains("already");
        }
    }

    private void takeSnapshot() throws IOException {
        try (Cluster cluster = Cluster.start(
                folder,
                ClusterPlan.of(3, Trial.SEED).withReplicas(2).withSlots(16).inThisJvm())) {
            cluster.administer("put", "owner", "shop");
            cluster.administer("cluster", "leave", "n2");
            cluster.administer("cluster", "commit", "--wait");
            cluster.operator().succeeds(cluster.seeds(List.of(1)), "snapshot", "create", "friday");
        }
    }
}
