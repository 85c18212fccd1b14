package dev.quorate.server.system;

import dev.quorate.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The file by which an operator declares a data directory an older copy. It is a file so that it holds for one recovery, survives a failed start, and
 * needs no change of a service's command line.
 */
public final class RecoverFile {
    public static final String NAME = "recover";

    private final Path directory;
    private final Path file;

    public RecoverFile(Path directory) {
        this.directory = directory;
        this.file = directory.resolve(NAME);
    }

    public void create() throws IOException {
        if (!Files.exists(directory.resolve(IdentityFile.NAME))) {
            throw new IOException(directory
                    + " holds no data of a node, so the node was not started. Next: set storage.dir to the copy, or"
                    + " leave out --recover to start empty");
        }
        declareOldCopy();
    }

    /** For a storage that is about to give up the end of its commit log, which makes the directory an older copy of itself. */
    public void declareOldCopy() throws IOException {
        DurableFiles.replace(file, new byte[0]);
    }

    public boolean exists() {
        return Files.exists(file);
    }

    /**
     * Call when the storage has durably marked its slots as recovering.
     *
     * @param replicas of the ring in the copy
     * @throws IdentityException if the copy knows no other replica, and no {@link SalvageFile} accepts the loss. The file then stays, so that a service's next start is refused too
     */
    public void consume(int replicas) throws IOException, IdentityException {
        if (replicas == 1 && !new SalvageFile(directory).exists()) {
            throw new IdentityException(
                    directory
                            + " is from a cluster with 1 replica, so the node has no other replica to recover from, and"
                            + " was not started. Next: to serve the copy without the later writes, delete " + file
                            + " and start without --recover. If the replicas were raised since, start with an empty storage.dir instead");
        }
        Files.delete(file);
    }
}
