package dev.quorate.benchmarks.storage;

import dev.quorate.benchmarks.cluster.Programs;
import dev.quorate.cli.terminal.CommandFailure;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Shows and drops the pages of files that the system keeps in memory. Needs Linux, GNU dd, and fincore of util-linux. */
final class PageCache {
    private static final int CHUNK_BYTES = 1 << 20;

    private PageCache() {}

    /**
     * Asks the system to drop the pages of all files in a folder (posix_fadvise). It keeps pages that a process has mapped, and those that are not yet on disk.
     *
     * @return whether it could be asked
     */
    static boolean drop(Path folder) throws InterruptedException {
        for (Path file : files(folder)) {
            if (Programs.output(folder, "dd", "if=" + file, "iflag=nocache", "count=0", "status=none")
                            .isEmpty()
                    && Files.exists(file)) {
                return false;
            }
        }
        return true;
    }

    static void requireDrop(Path folder) throws InterruptedException {
        if (!drop(folder)) {
            throw CommandFailure.precondition(
                    "cannot drop " + folder + " from the page cache",
                    "this needs Linux and GNU's dd with iflag=nocache");
        }
    }

    /** Bytes of the files in a folder that are in memory; empty if unknown. */
    static Optional<Long> residentBytes(Path folder) throws InterruptedException {
        List<String> command = new ArrayList<>(List.of("fincore", "--noheadings", "--bytes", "--output", "RES"));
        files(folder).forEach(file -> command.add(file.toString()));
        return Programs.output(folder, command.toArray(String[]::new))
                .map(lines -> lines.lines()
                        .map(String::strip)
                        .mapToLong(Long::parseLong)
                        .sum());
    }

    /** Reads the files in a folder from beginning to end, which leaves them in memory if they fit. */
    static void fill(Path folder) throws IOException {
        ByteBuffer chunk = ByteBuffer.allocateDirect(CHUNK_BYTES);
        for (Path file : files(folder)) {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
                while (channel.read(chunk) >= 0) {
                    chunk.clear();
                }
            } catch (NoSuchFileException merged) {
                continue;
            }
        }
    }

    /** Unlike {@link Files#walk}, this bears files that a merge deletes meanwhile. */
    private static List<Path> files(Path path) {
        File[] children = path.toFile().listFiles();
        return children == null
                ? List.of(path.toAbsolutePath())
                : Arrays.stream(children)
                        .flatMap(child -> files(child.toPath()).stream())
                        .toList();
    }

    /** How much the system reads ahead on the disk of this file; empty if unknown. */
    static Optional<Long> readAheadKib(Path file) throws IOException {
        if (!Files.getFileStore(file).supportsFileAttributeView("unix")) {
            return Optional.empty();
        }
        String device = device((Long) Files.getAttribute(file, "unix:dev"));
        Path disk = Path.of("/sys/dev/block", device, "queue", "read_ahead_kb");
        Path diskOfPartition = Path.of("/sys/dev/block", device, "..", "queue", "read_ahead_kb");
        for (Path setting : List.of(disk, diskOfPartition)) {
            if (Files.isReadable(setting)) {
                return Optional.of(Long.parseLong(Files.readString(setting).strip()));
            }
        }
        return Optional.empty();
    }

    /** Major and minor number, as glibc packs them. */
    static String device(long number) {
        long major = number >>> 8 & 0xfff | number >>> 32 & 0xfffff000L;
        long minor = number & 0xff | number >>> 12 & 0xffffff00L;
        return major + ":" + minor;
    }
}
