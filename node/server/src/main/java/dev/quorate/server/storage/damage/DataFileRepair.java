package dev.quorate.server.storage.damage;

import dev.quorate.core.storage.Table;
import dev.quorate.files.DurableFiles;
import dev.quorate.server.log.CorruptStorageException;
import dev.quorate.server.storage.DataDirectory;
import dev.quorate.server.storage.LmdbFile;
import dev.quorate.server.storage.lmdb.TableSums;
import dev.quorate.server.storage.lmdb.TablesCopy;
import dev.quorate.server.system.DamageAdvice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.lmdbjava.LmdbException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a damaged {@code data.mdb} by a copy of its sound tables, before LMDB opens it. The copy names the tables that it lacks, which core then fills
 * from the records (rules.md R9). For one thread and one start.
 */
public final class DataFileRepair {
    private static final Logger LOG = LoggerFactory.getLogger(DataFileRepair.class);

    /** An empty file beside {@code data.mdb}, which makes the next start read all tables in full. */
    private static final String CHECK_ALL = "check";

    private final Path file;
    private final long mapBytes;

    DataFileRepair(Path file, long mapBytes) {
        this.file = file;
        this.mapBytes = mapBytes;
    }

    /** For a process that has to end because LMDB has met a damaged page. Returns the error with the next step. */
    public static CorruptStorageException askOfNextStart(Path file, Throwable finding) {
        try {
            DurableFiles.replace(file.resolveSibling(CHECK_ALL), new byte[0]);
        } catch (IOException unwritable) {
            finding.addSuppressed(unwritable);
        }
        return new CorruptStorageException(
                file + " is damaged (LMDB: " + finding.getMessage() + "). Next: check the disk, and start the node"
                        + " again, which then rebuilds the damaged table. If it ends like this again, "
                        + DamageAdvice.SALVAGE,
                finding);
    }

    /**
     * Returns the sums of the tables, as far as they are known, when the file is absent, sound or repaired. Throws {@link CorruptStorageException} otherwise.
     *
     * @param thorough whether to read large tables too, even if no process has asked for that
     */
    Map<Table, Long> prepare(boolean thorough) throws IOException {
        if (LmdbFile.isAbsentOrEmpty(file)) {
            return TableSums.ofEmptyTables();
        }
        Path asked = file.resolveSibling(CHECK_ALL);
        try (DataFileReader stored = new DataFileReader(file)) {
            String findings = stored.check(thorough || Files.exists(asked));
            if (!findings.isEmpty()) {
                replace(stored, findings);
            }
            Files.deleteIfExists(asked);
            return stored.sums();
        }
    }

    private void replace(DataFileReader stored, String findings) throws IOException {
        if (stored.holdsRecords() || stored.isOfLaterRelease()) {
            throw stored.beyondRepair(findings);
        }
        Path folder = TablesCopy.folderBeside(file);
        TablesCopy.deleteBeside(file);
        try {
            stored.copyTo(DataDirectory.create(folder), mapBytes, stored.facts());
            DurableFiles.rename(LmdbFile.ofEnvironment(folder), file);
        } catch (IOException | LmdbException failure) {
            throw new IOException(
                    file + " is damaged (" + findings + "), and its sound tables cannot be copied: "
                            + failure.getMessage() + ". Nothing was changed. Next: free space or enlarge storage.map,"
                            + " and start the node again. If the disk is broken, " + DamageAdvice.START_EMPTY,
                    failure);
        } finally {
            TablesCopy.deleteBeside(file);
        }
        LOG.warn(
                "{} was damaged: {}. The node has replaced it by a copy of its sound tables, and no record is lost. Next: check the disk",
                file,
                findings);
    }
}
