package dev.quorate.integration.power;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A node whose very first start is interrupted by a power cut starts again without an operator. A start has dozens of flushes, so the test lets it
 * finish, and keeps the images that a cut at each flush would leave.
 */
@ExtendWith(NodeLogs.class)
final class CutFirstStartIT {
    private record Cut(int flush, Loss loss, Path image) {}

    @TempDir
    private Path folder;

    /** A commit of ext4's journal has all files as they are at that moment, so what a cut leaves there differs from start to start. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({"EXT4, 4", "XFS, 1", "BTRFS, 1"})
    void theNodeStartsAfterACutAtEachFlush(FileSystemType type, int starts) throws Exception {
        try (Machines machines = Machines.prepare(folder, type, Machines.plan(1));
                Cluster copy = Cluster.prepare(
                        folder.resolve("copy"), machines.cluster.plan().inThisJvm())) {
            Path disk = Machines.diskOf(machines.cluster.node(1));
            List<Cut> cuts = new ArrayList<>();
            for (int start = 0; start < starts; start++) {
                machines.replaceDisks();
                cuts.addAll(cutsOfAFirstStart(machines, type));
            }

            Set<List<String>> outcomes = new HashSet<>();
            for (Cut cut : cuts) {
                machines.disks.insert(cut.image, disk);
                // Many cuts leave the same files.
                if (outcomes.add(DiskContents.of(machines.disks, disk))) {
                    System.out.println("Cut in the first start, at flush " + cut.flush + ": " + cut.loss);
                    assertStartsOnACopy(machines.disks.fromOutside(disk), copy.node(1));
                }
            }

            assertThat(outcomes.size())
                    .as("different outcomes of %d cuts", cuts.size())
                    .isGreaterThan(3);
        }
    }

    /** A node in this JVM starts in a tenth of the time of a process, but does not see the mounts. */
    private static void assertStartsOnACopy(Path disk, ClusterNode node) throws Exception {
        String script = "rm -rf \"$1\" && cp -a \"$0\" \"$1\"";
        Ended copied = Programs.run(
                List.of(
                        "sh",
                        "-c",
                        script,
                        disk.toString(),
                        Machines.diskOf(node).toString()),
                Map.of());
        assertThat(copied.exitCode()).as("%s", copied).isZero();

        LogLine started = LogLine.ofNextStart(node, LogLine.WAITS_FOR_A_CLUSTER);
        await("the second start").until(started::hasCome);
        Alarms.assertNone(node, started.logOfThisStart());
        node.abandon();
        node.awaitEnd();
    }

    /** Each flush gets a cut that loses the whole cache, and one that the seed chooses. The last two come after the start. */
    private static List<Cut> cutsOfAFirstStart(Machines machines, FileSystemType type) throws Exception {
        ClusterNode node = machines.cluster.node(1);
        List<Cut> cuts = new ArrayList<>();
        machines.stallAt(1);
        LogLine started = LogLine.ofNextStart(node, LogLine.WAITS_FOR_A_CLUSTER);
        boolean isStarting = true;
        for (int flush = 1; isStarting; flush++) {
            isStarting = machines.awaitStallOr(started::hasCome);
            for (Loss loss : List.of(Loss.ALL, Loss.partial(type, machines.random))) {
                cuts.add(new Cut(flush, loss, machines.disks.imageAfterCut(Machines.diskOf(node), loss)));
            }
            machines.disks.goOnToTheNextFlush();
        }
        machines.cut("after the first start");
        return cuts;
    }
}
