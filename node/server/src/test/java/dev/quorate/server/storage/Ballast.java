package dev.quorate.server.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;

/** A small file system in memory, with a file that fills it. Needs root; otherwise the test is skipped. */
public record Ballast(Path mount) implements AutoCloseable {
    public static Ballast onNewDisk(Path mount, int mib) throws IOException, InterruptedException {
        Files.createDirectory(mount);
        assumeThat(succeeds("mount", "-t", "tmpfs", "-o", "size=" + mib + "m,mode=700", "tmpfs", mount.toString()))
                .as("a tmpfs can be mounted (needs root); without it a full disk is not tested")
                .isTrue();
        return new Ballast(mount);
    }

    /** Grows or shrinks until so many bytes of the disk are free, or until it is empty. */
    public void leave(long freeBytes) throws IOException {
        try (RandomAccessFile file =
                new RandomAccessFile(mount.resolve("ballast").toFile(), "rw")) {
            file.setLength(Math.max(0, file.length() - Math.max(0, freeBytes - freeBytes())));
            file.seek(file.length());
            try {
                file.write(new byte[(int) Math.max(0, freeBytes() - freeBytes)]);
            } catch (IOException full) {
                assertThat(freeBytes)
                        .as("another writer took the rest: %s", full)
                        .isZero();
            }
        }
    }

    public void remove() throws IOException {
        Files.delete(mount.resolve("ballast"));
    }

    public long freeBytes() {
        return mount.toFile().getUsableSpace();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        assertThat(succeeds("umount", "-l", mount.toString())).isTrue();
    }

    private static boolean succeeds(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getInputStream().readAllBytes();
        return process.waitFor() == 0;
    }
}
