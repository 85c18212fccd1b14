package dev.quorate.server.storage.runs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The directory with the files of the runs. It is created with the first of them. */
public final class RunFolder {
    public static final String NAME = "runs";

    private static final String SUFFIX = ".run";
    private static final Pattern FILE_NAME = Pattern.compile("[0-9]{10,18}\\.run");

    private final Path parent;
    private final Path directory;
    private final RunDisk disk;
    // Threads that race only sync once more.
    private boolean created;

    public RunFolder(Path parent, RunDisk disk) {
        this.parent = parent;
        this.directory = parent.resolve(NAME);
        this.disk = disk;
    }

    public Path file(long id) {
        return directory.resolve(String.format(Locale.ROOT, "%010d", id) + SUFFIX);
    }

    RunDisk disk() {
        return disk;
    }

    /** Of the files that exist, listed in the manifest or not. */
    public List<Long> ids() throws IOException {
        if (Files.notExists(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(FILE_NAME.asMatchPredicate())
                    .map(name -> Long.parseLong(name.replace(SUFFIX, "")))
                    .toList();
        }
    }

    RunWriter newWriter(long id, int bitsPerKey) throws IOException {
        if (!created) {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            disk.syncDirectory(parent);
            created = true;
        }
        return new RunWriter(file(id), id, bitsPerKey, disk);
    }

    void sync() throws IOException {
        disk.syncDirectory(directory);
    }

    /** Needs no sync: a start deletes a file that comes back. */
    public void delete(long id) throws IOException {
        disk.delete(file(id));
    }
}
