package dev.quorate.integration.power;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** Describes all files and folders of a disk, so that a test can compare them before and after a cut. */
final class DiskContents {
    /** They mean nothing once their process has ended. */
    private static final Set<String> LOCKS = Set.of("LOCK", "lock.mdb");

    private DiskContents() {}

    /** A line for each, with its path, mode, size and checksum. */
    static List<String> of(Disks disks, Path mountPoint) throws IOException {
        Path root = disks.fromOutside(mountPoint);
        List<String> lines = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.sorted().toList()) {
                if (!LOCKS.contains(file.getFileName().toString())) {
                    lines.add("/" + root.relativize(file) + " " + describe(file));
                }
            }
        }
        return lines;
    }

    private static String describe(Path file) throws IOException {
        String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
        if (Files.isDirectory(file)) {
            return mode + " folder";
        }
        byte[] content = Files.readAllBytes(file);
        CRC32C checksum = new CRC32C();
        checksum.update(content);
        return "%s %d bytes, checksum %08x".formatted(mode, content.length, checksum.getValue());
    }
}
