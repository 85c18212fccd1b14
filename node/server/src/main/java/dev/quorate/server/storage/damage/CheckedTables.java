package dev.quorate.server.storage.damage;

import dev.quorate.core.storage.Table;
import dev.quorate.server.storage.LmdbFile;
import dev.quorate.server.storage.StorageConfig;
import dev.quorate.server.storage.lmdb.LmdbTables;
import dev.quorate.server.storage.lmdb.ReadAhead;
import dev.quorate.server.storage.runs.RunDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Opens the {@link LmdbTables} of a node once {@code data.mdb} has been checked, and repaired if necessary. LMDB trusts every page, so a damaged one
 * could crash the process or return wrong data.
 */
public final class CheckedTables {
    private CheckedTables() {}

    /**
     * The directory exists and is locked.
     *
     * @param reads decides, with the size of the repaired file, whether the system reads ahead
     */
    public static LmdbTables open(
            Path directory, long mapBytes, StorageConfig.ReadMode reads, RunDisk disk, Salvage salvage)
            throws IOException {
        Path file = LmdbFile.ofEnvironment(directory);
        Map<Table, Long> sums = new DataFileRepair(file, mapBytes).prepare(salvage.isWanted());
        boolean readAhead = ReadAhead.isWanted(reads, Files.exists(file) ? Files.size(file) : 0);
        return LmdbTables.open(directory, mapBytes, readAhead, sums, disk, salvage::makeReadable);
    }
}
