package dev.quorate.benchmarks.scaling;

import dev.quorate.cli.local.ClusterFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Copies of the parts of a snapshot, as if they were fetched from elsewhere. A node's own part shares its runs with the node, so only a copy may be made
 * read-only.
 */
final class PartCopies implements AutoCloseable {
    private static final int BUFFER_BYTES = 1 << 20;

    private final List<Path> folders;

    /** @param folders one for each part; they must not exist */
    PartCopies(List<Path> folders) {
        this.folders = List.copyOf(folders);
    }

    List<Path> folders() {
        return folders;
    }

    /** The least that any restore must do: reads, sums, writes and syncs each file. The parts are copied side by side. */
    void copyAndSum(List<Path> parts) throws IOException, InterruptedException {
        List<Callable<Long>> tasks = new ArrayList<>();
        for (int i = 0; i < parts.size(); i++) {
            Path part = parts.get(i);
            Path folder = folders.get(i);
            tasks.add(() -> copyAndSum(part, folder));
        }
        SideBySide.all(tasks);
    }

    private static long copyAndSum(Path part, Path folder) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
        CRC32C sum = new CRC32C();
        for (Path source : filesIn(part)) {
            Path target = folder.resolve(part.relativize(source));
            Files.createDirectories(Objects.requireNonNull(target.getParent()));
            try (FileChannel from = FileChannel.open(source);
                    FileChannel to =
                            FileChannel.open(target, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
                while (from.read(buffer.clear()) > 0) {
                    sum.update(buffer.flip());
                    buffer.rewind();
                    while (buffer.hasRemaining()) {
                        to.write(buffer);
                    }
                }
                to.force(true);
            }
        }
        return sum.getValue();
    }

    /** A restore links only files that it owns and may write. Root may write all files, so they then go to another user. */
    void forbidLinks() throws IOException {
        for (Path file : files()) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--------"));
            if (Files.isWritable(file)) {
                Files.setOwner(
                        file,
                        file.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
            }
        }
    }

    /** The files that have a second name. */
    long linked() throws IOException {
        long linked = 0;
        for (Path file : files()) {
            linked += (Integer) Files.getAttribute(file, "unix:nlink") > 1 ? 1 : 0;
        }
        return linked;
    }

    long bytes() throws IOException {
        long bytes = 0;
        for (Path file : files()) {
            bytes += Files.size(file);
        }
        return bytes;
    }

    private List<Path> files() throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path folder : folders) {
            files.addAll(filesIn(folder));
        }
        return files;
    }

    private static List<Path> filesIn(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    @Override
    public void close() throws IOException {
        for (Path folder : folders) {
            new ClusterFolder(folder).removeAll();
        }
    }
}
