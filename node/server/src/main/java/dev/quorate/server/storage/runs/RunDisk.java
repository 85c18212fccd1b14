package dev.quorate.server.storage.runs;

import dev.quorate.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The operations that decide what a loss of power leaves of the runs. Crash tests observe them. Any thread may call. */
public interface RunDisk {
    RunDisk REAL = new RunDisk() {};

    /** @param sync syncs the file through the descriptor that wrote it */
    default void syncFile(Path file, Runnable sync) {
        sync.run();
    }

    default void syncDirectory(Path directory) throws IOException {
        DurableFiles.sync(directory);
    }

    default void delete(Path file) throws IOException {
        Files.deleteIfExists(file);
    }

    /** Names a moment at which the files have changed in another way. */
    default void reached(String step) {}
}
