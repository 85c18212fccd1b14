package dev.quorate.integration.power;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.integration.cluster.Cluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The disk on which an operator runs commands. Its power fails as soon as a command has reported success. */
final class Desk {
    private final Disks disks;
    private final Path mountPoint;
    private final Cluster cluster;

    Desk(Disks disks, Path mountPoint, Cluster cluster) throws IOException, InterruptedException {
        this.disks = disks;
        this.mountPoint = mountPoint;
        this.cluster = cluster;
        disks.format(mountPoint);
    }

    /**
     * Returns how the disk differs after the cut from what the command had left.
     *
     * @param variables of the command, each as {@code NAME=value}
     */
    List<String> changesByACutAfter(String line, List<String> variables) throws IOException, InterruptedException {
        List<String> before = DiskContents.of(disks, mountPoint);
        disks.stallAt(Disks.NO_FLUSH, List.of(mountPoint));
        List<String> launcher = Stream.concat(disks.launcher(mountPoint).stream(), variables.stream())
                .toList();
        try (Command command = new Command(line, launcher, cluster)) {
            command.awaitSuccess();
        }
        List<String> reported = DiskContents.of(disks, mountPoint);
        disks.cut(Loss.ALL);
        disks.restorePower();
        assertThat(reported).as("the files after %s", line).isNotEqualTo(before);
        List<String> found = DiskContents.of(disks, mountPoint);
        return Stream.concat(
                        reported.stream().filter(file -> !found.contains(file)).map(file -> line + ": lost " + file),
                        found.stream().filter(file -> !reported.contains(file)).map(file -> line + ": found " + file))
                .toList();
    }
}
