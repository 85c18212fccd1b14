package dev.quorate.integration.power;

import dev.quorate.integration.cluster.ClusterNode;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.cluster.Polls;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** No power cut loses an acknowledged write of any bucket type, and the nodes start again by themselves. */
@ExtendWith(NodeLogs.class)
final class CutWritesIT {
    /** Under load, so many flushes of a disk include those of a memory table and of a merge. */
    private static final int MAX_FLUSH = 150;

    private static final int MAX_FLUSH_OF_A_START = 20;
    private static final int MAX_FLUSH_OF_A_STOP = 8;

    @TempDir
    private Path folder;

    @ParameterizedTest(name = "{0} with {1} loops")
    @CsvSource({"EXT4, 1", "EXT4, 4", "XFS, 1", "XFS, 4", "BTRFS, 1", "BTRFS, 4"})
    void aSingleNodeKeepsItsWrites(FileSystemType type, int loops) throws Exception {
        try (Machines machines = Machines.prepare(folder, type, Machines.plan(1))) {
            // Otherwise both runs on a file system would be cut at the same flushes.
            machines.random.setSeed(machines.random.nextLong() + loops);
            machines.setEnvironment(List.of("QUORATE_LOOPS=" + loops));
            machines.bootstrap();
            try (Writers writers = machines.startWriters()) {
                Polls.sparingly("runs are merged").until(() -> machines.cluster.sum("storage_merges_total") > 0);
                cutUnderLoad(machines, writers);
            }
            cutInTheRecovery(machines);
            machines.recover();

            cutSoonAfterAKill(machines);
            machines.recover();

            cutInAnOrderlyStop(machines);
            machines.recover();
        }
    }

    @ParameterizedTest
    @EnumSource
    void threeNodesKeepTheirWritesWhenOneAndThenAllLoseTheirPower(FileSystemType type) throws Exception {
        try (Machines machines = Machines.prepare(folder, type, Machines.plan(3))) {
            machines.bootstrap();
            try (Writers writers = machines.startWriters()) {
                writers.awaitWritesOfEachType(20);
                ClusterNode one = machines.cluster.node(machines.random.nextInt(1, 4));
                machines.stallAt(machines.random.nextInt(1, MAX_FLUSH), List.of(one));
                machines.awaitStall();
                machines.cut("of " + one.id());
                writers.awaitWritesOfEachType(10);
            }
            machines.recover();

            try (Writers writers = machines.startWriters()) {
                cutUnderLoad(machines, writers);
            }
            machines.recover();
        }
    }

    private static void cutUnderLoad(Machines machines, Writers writers) throws Exception {
        writers.awaitWritesOfEachType(20);
        machines.stallAt(machines.random.nextInt(1, MAX_FLUSH));
        machines.awaitStall();
        machines.cut("under load");
    }

    private static void cutInTheRecovery(Machines machines) throws Exception {
        ClusterNode node = machines.cluster.node(1);
        machines.stallAt(machines.random.nextInt(1, MAX_FLUSH_OF_A_START));
        machines.awaitStallOr(LogLine.ofNextStart(node, LogLine.READY)::hasCome);
        machines.cut("in the recovery");
    }

    /** The node recovers from the page cache, so it must sync what it has found there before it builds on it. */
    private static void cutSoonAfterAKill(Machines machines) throws Exception {
        try (Writers writers = machines.startWriters()) {
            writers.awaitWritesOfEachType(20);
            machines.cluster.node(1).kill();
        }
        machines.startNodes();
        machines.awaitReady();
        try (Writers writers = machines.startWriters()) {
            writers.awaitWritesOfEachType(1);
            machines.stallAt(1);
            machines.awaitStall();
            machines.cut("soon after a kill");
        }
    }

    private static void cutInAnOrderlyStop(Machines machines) throws Exception {
        try (Writers writers = machines.startWriters()) {
            writers.awaitWritesOfEachType(20);
        }
        machines.stallAt(machines.random.nextInt(1, MAX_FLUSH_OF_A_STOP));
        FutureTask<Integer> stop = new FutureTask<>(machines.cluster.node(1)::stop);
        new Thread(stop, "stop").start();
        machines.awaitStallOr(stop::isDone);
        machines.cut("in an orderly stop");
        stop.get();
    }
}
