package dev.quorate.integration.power;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.NodeLogs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The files that a command has reported as written survive a power cut, with their names, modes and content. */
@ExtendWith(NodeLogs.class)
final class CutCommandsIT {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @EnumSource
    void reportedFilesAreOnTheDisk(FileSystemType type) throws Exception {
        try (Disks disks = new Disks(folder.resolve("disks"), type);
                Cluster cluster = Cluster.start(folder, Machines.plan(1).inThisJvm())) {
            cluster.administer("put", "order", "paid");
            cluster.administer("snapshot", "create", "friday");
            Files.write(
                    folder.resolve("values"),
                    IntStream.range(0, 5000)
                            .mapToObj("{\"user\": %d, \"city\": \"Oslo\"}"::formatted)
                            .toList());
            Desk desk = new Desk(disks, folder.resolve("desk"), cluster);

            List<String> changes = new ArrayList<>();
            try {
                for (String line : commands()) {
                    changes.addAll(desk.changesByACutAfter(line, List.of()));
                }
            } finally {
                // A lost file also fails the later commands that read it, and is then the failure to report.
                assertThat(String.join("\n", changes))
                        .as("what the cuts have changed")
                        .isEmpty();
            }
        }
    }

    /** They run in the folder {@code desk}. Later ones read the files of earlier ones. */
    private static List<String> commands() {
        String part = "../n1/data/snapshots/friday";
        return List.of(
                "kvctl cert ca --out ca.pem",
                "kvctl cert show --out ca.crt",
                "kvctl cert client program --out client.pem",
                "kvctl user add reader --read default --out token",
                "kvctl cluster family --out east.family",
                "kvctl cluster init --out new/conf --members 127.0.0.1:7400",
                "kvctl export all.jsonl --all-buckets",
                "kvctl backup create backups/of/friday --metrics-file backup.prom",
                "kvctl snapshot plan " + part + " --same-addresses --unsafe --out plan.json",
                "kvnode restore " + part + " --plan plan.json --dir restored/data",
                "kvnode config dictionary --out values.zdict --lines ../values",
                "kvnode config template --out kvnode.yaml",
                "kvctl cert ca --add-to ca.pem",
                "kvctl cert ca --remove-old ca.pem --yes");
    }
}
