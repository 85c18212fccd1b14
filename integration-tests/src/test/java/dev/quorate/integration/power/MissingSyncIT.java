package dev.quorate.integration.power;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.Programs.Ended;
import dev.quorate.integration.process.ThisRelease;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The checks of this package notice a missing sync. A preloaded library plants it, since the programs here run in processes of their own. */
@ExtendWith(NodeLogs.class)
final class MissingSyncIT {
    /** The kernel may write a file by itself, or for the {@code sync} of another program, and so hide the mistake from one cut. */
    private static final int MAX_CUTS = 10;

    @TempDir
    private Path folder;

    @ParameterizedTest
    @EnumSource
    void aNodeThatDoesNotSyncItsCommitLogLosesWrites(FileSystemType type) throws Exception {
        try (Machines machines = Machines.prepare(folder, type, Machines.plan(1))) {
            machines.setEnvironment(skippingSyncsOf("*/log/log-*"));
            machines.bootstrap();

            assertThatThrownBy(() -> {
                        for (int cut = 0; cut < MAX_CUTS; cut++) {
                            cutUnderLoad(machines);
                            machines.recover();
                        }
                    })
                    .hasMessageContaining(Ledger.WRONG_KEYS);
        }
    }

    private static void cutUnderLoad(Machines machines) throws Exception {
        try (Writers writers = machines.startWriters()) {
            writers.awaitWritesOfEachType(20);
            machines.stallAt(1);
            machines.awaitStall();
            machines.cut("of a node that skips syncs", Loss.ALL);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aCommandThatDoesNotSyncLosesItsFile(FileSystemType type) throws Exception {
        try (Disks disks = new Disks(folder.resolve("disks"), type);
                Cluster cluster = Cluster.prepare(folder, Machines.plan(1))) {
            Desk desk = new Desk(disks, folder.resolve("desk"), cluster);
            List<String> mistake = skippingSyncsOf("*");

            List<String> changes = List.of();
            for (int cut = 0; cut < MAX_CUTS && changes.isEmpty(); cut++) {
                changes = desk.changesByACutAfter("kvctl cert ca --out ca-" + cut + ".pem", mistake);
            }

            assertThat(changes).anyMatch(change -> change.contains("lost /ca-"));
        }
    }

    /** The variables for a process that skips the syncs of the paths with this shell pattern. */
    private List<String> skippingSyncsOf(String pattern) throws IOException, InterruptedException {
        Path source = ThisRelease.CHECKOUT.resolve("integration-tests/src/test/c/skipped-syncs.c");
        Path library = folder.resolve("skipped-syncs.so");
        Ended ended = Programs.run(
                List.of("env", "cc", "-shared", "-fPIC", "-o", library.toString(), source.toString()), Map.of());
        assumeTrue(ended.exitCode() != 127, "the planted mistake needs a C compiler");
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        return List.of("LD_PRELOAD=" + library, "SKIPPED_SYNCS=" + pattern);
    }
}
