package dev.quorate.integration.power;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A snapshot that was reported as taken or stored survives a power cut of the node and of its store, and an interrupted restore can be finished. */
@ExtendWith(NodeLogs.class)
final class CutSnapshotsIT {
    private static final String WAIT = " --wait " + Patience.LIMIT.toSeconds() + "s";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @EnumSource
    void snapshotsAreKeptAndRestoreEveryWrite(FileSystemType type) throws Exception {
        Path store = folder.resolve("store");
        ClusterPlan plan = Machines.plan(1).withSettings("snapshots: {store: '" + store + "'}\n");
        try (Machines machines = Machines.prepare(folder, type, plan)) {
            Cluster cluster = machines.cluster;
            machines.addDisk(store);
            machines.bootstrap();
            try (Writers writers = machines.startWriters()) {
                writers.awaitWritesOfEachType(50);
            }

            machines.cutDuring("kvctl snapshot create local", Disks.NO_FLUSH);
            machines.recover();
            assertThat(cluster.kvctl("snapshot", "ls").out()).containsPattern("local .* finished");
            assertIsIntact(machines, Machines.diskOf(cluster.node(1)).resolve("data/snapshots/local"));

            int flushes = machines.cutDuring("kvctl snapshot create stored --upload", Disks.NO_FLUSH)
                    .flushes();
            machines.recover();
            Machines.Interruption upload = machines.cutDuring(
                    "kvctl snapshot create interrupted --upload", 1 + machines.random.nextInt(flushes));
            machines.recover();
            cluster.administer("snapshot", "verify", "stored");
            if (upload.wasReportedDone() || hasMarker(cluster, "interrupted")) {
                cluster.administer("snapshot", "verify", "interrupted");
            }

            flushes = cutRestore(machines, Disks.NO_FLUSH);
            cutRestore(machines, 1 + machines.random.nextInt(flushes));
        }
    }

    /** The state in the list says nothing about the runs and tables of a part. A restore verifies every byte of them. */
    private static void assertIsIntact(Machines machines, Path part) throws IOException {
        machines.run("kvctl snapshot plan " + part + " --same-addresses --out plan.json");
        machines.run("kvnode restore " + part + " --plan plan.json --dir restored");
    }

    /** True also for a snapshot that is listed as damaged. */
    private static boolean hasMarker(Cluster cluster, String name) {
        return cluster.operator()
                .succeeds(cluster.seeds(), "snapshot", "ls", "--stored")
                .out()
                .lines()
                .anyMatch(line -> line.startsWith(name + " ") && !line.contains(" incomplete "));
    }

    /** Returns the number of flushes before the cut. */
    private static int cutRestore(Machines machines, int flush) throws Exception {
        String restore = "cluster init --from-snapshot stored" + WAIT;
        machines.replaceDisks();
        machines.startWaitingNodes();
        Machines.Interruption interruption = machines.cutDuring("kvctl " + restore, flush);
        machines.startNodes();
        if (!interruption.wasReportedDone()) {
            machines.cluster.administer(restore.split(" "));
        }
        machines.recover();
        return interruption.flushes();
    }
}
