package dev.quorate.server.storage.damage;

import dev.quorate.server.storage.StorageConfig;
import dev.quorate.server.storage.lmdb.LmdbTables;
import dev.quorate.server.storage.runs.RunDisk;
import java.io.IOException;
import java.nio.file.Path;

/** Opens the tables as an ordinary start does: with the check of {@code data.mdb}, and without salvage. */
public final class TestTables {
    private TestTables() {}

    public static LmdbTables open(Path directory, long mapBytes, StorageConfig.ReadMode reads) throws IOException {
        return open(directory, mapBytes, reads, RunDisk.REAL);
    }

    public static LmdbTables open(Path directory, long mapBytes, StorageConfig.ReadMode reads, RunDisk disk)
            throws IOException {
        return CheckedTables.open(directory, mapBytes, reads, disk, new Salvage(false));
    }
}
