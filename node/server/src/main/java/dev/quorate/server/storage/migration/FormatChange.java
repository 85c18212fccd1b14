package dev.quorate.server.storage.migration;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.Table;
import dev.quorate.server.storage.DataDirectory;
import dev.quorate.server.storage.LmdbFile;
import dev.quorate.server.storage.MigrationRefusedException;
import dev.quorate.server.storage.StorageConfig;
import dev.quorate.server.storage.damage.DataFileReader;
import dev.quorate.server.storage.lmdb.Fact;
import dev.quorate.server.storage.lmdb.LackOfRoom;
import dev.quorate.server.storage.lmdb.Manifest;
import dev.quorate.server.storage.lmdb.Manifest.ManifestLines;
import dev.quorate.server.storage.lmdb.StoredFormat;
import dev.quorate.server.storage.lmdb.TablesCopy;
import dev.quorate.server.storage.runs.MergePolicy;
import dev.quorate.server.storage.runs.RangeId;
import dev.quorate.server.storage.runs.RunDisk;
import dev.quorate.server.storage.runs.RunFolder;
import dev.quorate.server.storage.runs.RunInfo;
import dev.quorate.server.storage.runs.RunOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.LmdbException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The writes of a migration. Either way has one commit point, and before it the earlier release finds the directory as it has left it (rules.md U2). For
 * one thread and one attempt.
 */
final class FormatChange {
    private static final Logger LOG = LoggerFactory.getLogger(Migration.class);

    private static final long MIB = 1 << 20;
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** What a run takes beyond its records, however few those are. */
    private static final long FILE_BYTES = 64 << 10;

    /** Allows 65,536 runs. */
    private static final int DEEPEST = 8;

    private final StorageConfig config;
    private final Path file;
    private final Path lmdb;
    private final DataFileReader stored;
    private final RunDisk disk;
    private final RunFolder folder;

    private long lastId;
    private long neededBytes = MIB;
    private long migratedRecords;
    private long reportedNanos = System.nanoTime();

    FormatChange(StorageConfig config, DataFileReader stored, RunDisk disk) {
        this.config = config;
        this.file = LmdbFile.in(config.directory());
        this.lmdb = config.directory().resolve("lmdb");
        this.stored = stored;
        this.disk = disk;
        this.folder = new RunFolder(lmdb, disk);
    }

    /** For a sound file without records. One transaction is the commit point. */
    void inPlace(int format) throws IOException {
        try {
            StoredFormat.raise(lmdb, stored.sums(), format);
        } catch (IOException | LmdbException failure) {
            Exception full = new LackOfRoom(lmdb).behind(failure);
            if (full != null) {
                throw ranOutOfRoom(full);
            }
            throw failure;
        }
        disk.reached("raised the format");
    }

    /** Writes the records as runs, and then a new {@code data.mdb} that lists them. Its rename is the commit point. */
    void byCopy(int format) throws IOException {
        String findings = stored.check(true);
        Map<Bytes, Bytes> facts = stored.facts();
        Manifest manifest = new Manifest(file);
        ManifestLines lines = manifest.among(facts);
        List<RunInfo> kept = lines == null ? List.of() : lines.runs();
        List<RangeId> ranges = rangesOfTree(lines);
        Stream<RunInfo> listed =
                Stream.concat(kept.stream(), lines == null ? Stream.empty() : lines.treeRanges().stream());
        lastId = Stream.concat(folder.ids().stream(), listed.map(RunInfo::id)).reduce(0L, Math::max);
        deleteAllBut(kept);
        int depth = lines == null ? depthOfRuns() : 0;
        requireRoom(ranges, depth);
        Path next = TablesCopy.folderBeside(file);
        try {
            List<RunInfo> runs = new ArrayList<>(kept);
            for (RangeId range : ranges) {
                runs.addAll(writeRuns(range, Math.max(depth, range.depth())));
            }
            long expected = stored.tree(Table.DATA).entries();
            if (ranges.contains(RangeId.ROOT) && migratedRecords != expected) {
                throw stored.beyondRepair("it has " + migratedRecords + " of " + expected + " records");
            }
            manifest.putAmong(facts, runs);
            Fact.putFormatAmong(facts, format);
            disk.reached("wrote the runs");
            stored.copyTo(DataDirectory.create(next), 2 * tablesBytes() + 64 * MIB, facts);
            disk.reached("copied the tables");
        } catch (IOException | LmdbException failure) {
            // Once the files are deleted, the disk no longer shows whether it was full.
            Exception full = new LackOfRoom(lmdb).behind(failure);
            deleteAllBut(kept);
            throw full != null ? ranOutOfRoom(full) : failed(failure);
        } catch (RuntimeException failure) {
            deleteAllBut(kept);
            throw failure;
        }
        // From here on a failure deletes nothing: the next start sees from the manifest which runs count.
        Files.move(LmdbFile.ofEnvironment(next), file, StandardCopyOption.ATOMIC_MOVE);
        disk.syncDirectory(lmdb);
        TablesCopy.deleteBeside(file);
        if (!findings.isEmpty()) {
            LOG.warn(
                    "{} was damaged: {}. Its copy has the sound tables, and no record is lost. Next: check the disk",
                    file,
                    findings);
        }
    }

    /** Once a conversion has begun, the runs are newer than the tree, and only the ranges that the manifest lists are still whole. */
    private List<RangeId> rangesOfTree(@Nullable ManifestLines lines) {
        if (lines == null) {
            return stored.holdsRecords() ? List.of(RangeId.ROOT) : List.of();
        }
        return lines.treeRanges().stream().map(RunInfo::range).toList();
    }

    /** Merges would divide larger runs anyway, and the spare file would have to hold the largest. The root stays free for flushes. */
    private int depthOfRuns() {
        long diskBytes = config.directory().toFile().getTotalSpace();
        MergePolicy policy = MergePolicy.of(
                config.memoryTableBytes(),
                config.mapBytes() == 0 ? diskBytes : Math.min(diskBytes, config.mapBytes()),
                0);
        int depth = 1;
        while (depth < DEEPEST && stored.bytesOf(Table.DATA) >> (2 * depth) > policy.limit(depth)) {
            depth++;
        }
        return depth;
    }

    /** The size of the tree is an upper bound. The records are measured only if the disk lacks that much, since this reads them once more. */
    private void requireRoom(List<RangeId> ranges, int depth) throws MigrationRefusedException {
        long otherBytes = tablesBytes() + ((long) ranges.size() << (2 * depth)) * FILE_BYTES + MIB;
        neededBytes = otherBytes + (ranges.isEmpty() ? 0 : fileBytes(stored.bytesOf(Table.DATA)));
        if (freeBytes() < neededBytes) {
            LOG.info("measuring the records, to see whether the disk has room for a second copy");
            neededBytes = otherBytes
                    + fileBytes(ranges.stream()
                            .mapToLong(range -> new RecordTree(stored, range).measure())
                            .sum());
        }
        if (freeBytes() < neededBytes) {
            throw new MigrationRefusedException(
                    need() + ". Nothing was changed. Next: free or add space there, and start the node again");
        }
    }

    /** Allows for filters, indexes and the ends of blocks. */
    private static long fileBytes(long recordBytes) {
        return recordBytes + recordBytes / 3;
    }

    private long tablesBytes() {
        return Stream.of(Table.values())
                .filter(table -> table != Table.DATA)
                .mapToLong(stored::bytesOf)
                .sum();
    }

    private long freeBytes() {
        return config.directory().toFile().getUsableSpace();
    }

    /** The runs get LSN 0, since everything else is newer. */
    private List<RunInfo> writeRuns(RangeId range, int depth) throws IOException {
        RecordTree records = new RecordTree(stored, range);
        List<RunInfo> runs = new RunOutput(folder, () -> ++lastId, records, () -> report(records.count()))
                .write(depth, 0, nothingOlder -> true);
        migratedRecords += records.count();
        report(0);
        return runs;
    }

    private void report(long ofPresentRange) {
        if (System.nanoTime() - reportedNanos >= PROGRESS_NANOS) {
            reportedNanos = System.nanoTime();
            LOG.info(
                    "migrated {} of {} records",
                    migratedRecords + ofPresentRange,
                    stored.tree(Table.DATA).entries());
        }
    }

    /** Deletes what this attempt or an earlier one has written. */
    private void deleteAllBut(List<RunInfo> listed) throws IOException {
        TablesCopy.deleteBeside(file);
        Set<Long> kept = listed.stream().map(RunInfo::id).collect(Collectors.toSet());
        for (long id : folder.ids()) {
            if (!kept.contains(id)) {
                folder.delete(id);
            }
        }
    }

    private String need() {
        return "the migration needs " + (neededBytes + MIB - 1) / MIB + " MiB of free space in " + config.directory()
                + ", which has " + freeBytes() / MIB + " MiB";
    }

    /** The disk had reported enough, so another program or a quota is the cause. */
    private MigrationRefusedException ranOutOfRoom(Exception full) {
        return new MigrationRefusedException(
                need() + ", and a write found no room (" + full.getMessage()
                        + "). Nothing was changed. Next: free or add space there, or raise the quota, and start the node again");
    }

    private IOException failed(Exception failure) {
        return new IOException(
                "the migration of " + config.directory() + " has failed: " + failure.getMessage()
                        + ". Nothing was changed. Next: check the disk and its free space, and start the node again",
                failure);
    }
}
