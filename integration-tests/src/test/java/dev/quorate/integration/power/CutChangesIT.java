package dev.quorate.integration.power;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Changes;
import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.testing.Patience;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A change of the cluster survives a power cut once it is reported as done. One that is interrupted goes on by itself, or can be repeated. */
@ExtendWith(NodeLogs.class)
final class CutChangesIT {
    private static final String WAIT = " --wait " + Patience.LIMIT.toSeconds() + "s";
    private static final int ALREADY_DONE = 6;
    private static final int MAX_FLUSH_OF_A_MOVE = 200;

    @TempDir
    private Path folder;

    @ParameterizedTest
    @EnumSource
    void aBootstrapIsKeptOrCanBeRepeated(FileSystemType type) throws Exception {
        try (Machines machines = Machines.prepare(folder, type, Machines.plan(3))) {
            int flushes = cutBootstrap(machines, Disks.NO_FLUSH);
            machines.replaceDisks();
            cutBootstrap(machines, 1 + machines.random.nextInt(flushes));
        }
    }

    /** Returns the number of flushes before the cut. */
    private static int cutBootstrap(Machines machines, int flush) throws Exception {
        String init = "cluster init --nodes 3 --slots 16" + WAIT;
        machines.startWaitingNodes();
        Machines.Interruption interruption = machines.cutDuring("kvctl " + init, flush);
        machines.startNodes();
        if (!interruption.wasReportedDone()) {
            Ended repeated = machines.cluster.kvctl(init.split(" "));
            assertThat(repeated.exitCode()).as("%s", repeated).isIn(0, ALREADY_DONE);
        }
        machines.awaitReady();
        machines.cluster.administer("put", "order", "paid", "--w", "3");
        machines.assertNoAlarms();
        return interruption.flushes();
    }

    @ParameterizedTest
    @EnumSource
    void bucketsAndUsersAreKept(FileSystemType type) throws Exception {
        try (Machines machines = Machines.prepare(folder, type, Machines.plan(1))) {
            machines.cluster.start();
            int flushes = cutChange(machines, "bucket create orders", Disks.NO_FLUSH, true);
            cutChange(machines, "user add orders --read orders", 1 + machines.random.nextInt(flushes), true);
            cutChange(machines, "user rm orders --yes", Disks.NO_FLUSH, false);
            cutChange(machines, "bucket drop orders --yes", 1 + machines.random.nextInt(flushes), false);
        }
    }

    /** Returns the number of flushes before the cut. */
    private static int cutChange(Machines machines, String change, int flush, boolean adds) throws Exception {
        Machines.Interruption interruption = machines.cutDuring("kvctl " + change, flush);
        machines.recover();
        String[] words = change.split(" ");
        if (!interruption.wasReportedDone() && isListed(machines.cluster, words[0], words[2]) != adds) {
            machines.cluster.administer(words);
        }
        assertThat(isListed(machines.cluster, words[0], words[2]))
                .as("%s is listed after %s", words[2], change)
                .isEqualTo(adds);
        return interruption.flushes();
    }

    private static boolean isListed(Cluster cluster, String kind, String name) {
        return cluster.operator()
                .succeeds(cluster.seeds(), kind, "ls")
                .out()
                .lines()
                .anyMatch(line -> line.startsWith(name + " "));
    }

    /** Each key has one replica, so no other copy hides a slot that its former owner has purged too early. */
    @ParameterizedTest
    @EnumSource
    void slotsThatMoveKeepTheirKeys(FileSystemType type) throws Exception {
        ClusterPlan plan = Machines.plan(2).withReplicas(1).withSettings("transfer: {purgeDelay: 0ms}\n");
        try (Machines machines = Machines.prepare(folder, type, plan)) {
            machines.bootstrap();
            Changes changes = new Changes("a move", machines.cluster);
            for (int gaining = 1; gaining <= 2; gaining++) {
                try (Writers writers = machines.startWriters()) {
                    writers.awaitWritesOfEachType(50);
                    changes.commitBesideCollection(
                            List.of(
                                    Changes.weight(machines.cluster.node(gaining), 7),
                                    Changes.weight(machines.cluster.node(3 - gaining), 1)),
                            Patience.LIMIT);
                    machines.stallAt(machines.random.nextInt(1, MAX_FLUSH_OF_A_MOVE));
                    machines.awaitStall();
                    machines.cut("while slots move to n" + gaining);
                }
                machines.startNodes();
                machines.awaitReady();
                changes.awaitDone(Patience.LIMIT);
                machines.verify();
                assertThat(Changes.ring(machines.cluster.node(1)).rows())
                        .filteredOn(Set.of("n" + gaining)::equals)
                        .hasSize(14);
            }
        }
    }
}
