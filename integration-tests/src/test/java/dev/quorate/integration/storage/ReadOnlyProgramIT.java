package dev.quorate.integration.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.cluster.Cluster;
import dev.quorate.integration.cluster.ClusterPlan;
import dev.quorate.integration.cluster.NodeLogs;
import dev.quorate.integration.process.Programs;
import dev.quorate.integration.process.SmallDisk;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * A container with a read-only program folder and a {@code /tmp} without execute permission. Needs root, for mounts that only the node sees.
 */
@ExtendWith(NodeLogs.class)
final class ReadOnlyProgramIT {
    private static final Pattern PID = Pattern.compile(" pid=(\\d+)");

    @TempDir
    private Path folder;

    @Test
    void nativeLibrariesAreLoadedFromTheDataDirectory() throws Exception {
        URI program = Class.forName(Programs.KVNODE)
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI();
        Path beside = Files.createDirectories(Path.of(program).resolveSibling("native"));
        // The data has its own mount, which the bind mount of /tmp does not change.
        try (SmallDisk disk = SmallDisk.mount(folder.resolve("disk"))) {
            Path data = disk.folder().resolve("data");
            ClusterPlan plan = ClusterPlan.plaintext(1, 54);
            try (Cluster cluster = Cluster.prepare(
                    folder, plan.withStorage(data, plan.storage().settings()))) {
                cluster.node(1)
                        .launchedBy(
                                "unshare",
                                "--mount",
                                "sh",
                                "-c",
                                "mount -t tmpfs -o ro tmpfs " + beside
                                        + " && mount --rbind /tmp /tmp && mount -o remount,bind,noexec /tmp && exec \"$@\"",
                                "sh");
                cluster.start();
                await().until(() -> PID.matcher(cluster.node(1).logText()).find());
                Matcher ready = PID.matcher(cluster.node(1).logText());
                assertThat(ready.find()).isTrue();
                String mapped = Files.readString(Path.of("/proc", ready.group(1), "maps"));
                assertThat(mapped.lines().filter(line -> line.contains(data + "/native/")))
                        .anyMatch(line -> line.contains("/lmdb.so"))
                        .anyMatch(line -> line.contains("netty_transport_native_epoll"));
            }
        }
    }
}
