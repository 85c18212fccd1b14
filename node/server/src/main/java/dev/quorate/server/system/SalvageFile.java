package dev.quorate.server.system;

import dev.quorate.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The file by which an operator lets one start give up the data that cannot be read. A node does not decide that by itself, since a missing or unreadable file
 * may come back. Like the {@link RecoverFile}, it survives a failed start, and needs no change of a service's command line.
 */
public final class SalvageFile {
    public static final String NAME = "salvage";

    private final Path directory;
    private final Path file;

    public SalvageFile(Path directory) {
        this.directory = directory;
        this.file = directory.resolve(NAME);
    }

    public void create() throws IOException {
        if (!Files.exists(directory.resolve(IdentityFile.NAME))) {
            throw new IOException(directory
                    + " holds no data of a node, so the node was not started. Next: set storage.dir to the damaged"
                    + " directory, or leave out --salvage to start empty");
        }
        DurableFiles.replace(file, new byte[0]);
    }

    public boolean exists() {
        return Files.exists(file);
    }

    /** Call when the node has loaded its state, and has consumed the {@link RecoverFile}. */
    public void consume() throws IOException {
        Files.deleteIfExists(file);
    }
}
