package dev.quorate.integration.power;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.integration.process.Orphans;
import dev.quorate.integration.process.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The simulated disks keep what was synced, and leave nothing behind. */
final class DisksIT {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @EnumSource
    void aCutKeepsASyncedFileAndLosesOneWhoseFlushHasStalled(FileSystemType type) throws Exception {
        Path disk = folder.resolve("disk");
        try (Disks disks = new Disks(folder, type)) {
            disks.format(disk);
            assertThat(writeAndSync(disks, disk, "synced").waitFor()).isZero();
            List<String> synced = DiskContents.of(disks, disk);

            disks.stallAt(1, List.of(disk));
            Process stalled = writeAndSync(disks, disk, "stalled");
            await().until(disks::haveStalled);
            disks.cut(Loss.ALL);
            assertThat(stalled.waitFor()).isNotZero();
            disks.restorePower();

            assertThat(DiskContents.of(disks, disk))
                    .isEqualTo(synced)
                    .anyMatch(file -> file.matches("/synced .* 5 bytes.*"));
        }
    }

    /** As when a test fails in the middle of a cut. */
    @ParameterizedTest
    @EnumSource
    void closingStalledDisksFreesTheirProcessesAndLoopDevices(FileSystemType type) throws Exception {
        Path disk = folder.resolve("disk");
        Process stalled;
        String file;
        try (Disks disks = new Disks(folder, type)) {
            disks.format(disk);
            file = disks.fileOf(disk).getFileName().toString();
            assertThat(filesOfLoopDevices()).contains(file);
            disks.stallAt(1, List.of(disk));
            stalled = writeAndSync(disks, disk, "stalled");
            await().until(disks::haveStalled);
        }

        await().until(() -> !stalled.isAlive() && !filesOfLoopDevices().contains(file));
        assertThat(disk).isEmptyDirectory();
    }

    private static Process writeAndSync(Disks disks, Path disk, String name) throws IOException {
        List<String> command = new ArrayList<>(disks.launcher(disk));
        command.addAll(List.of("sh", "-c", "echo text >$0 && exec sync $0 .", name));
        Process process = new ProcessBuilder(command).start();
        Orphans.started(process);
        return process;
    }

    private static String filesOfLoopDevices() throws IOException, InterruptedException {
        return Programs.run(List.of("losetup", "--list", "--output", "BACK-FILE"), Map.of())
                .out();
    }
}
