package dev.quorate.server.storage.lmdb;

import dev.quorate.core.storage.WriteBatch.TableMutation;
import dev.quorate.server.storage.memtable.MemoryTable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.List;

/**
 * Extends {@code data.mdb}, sparsely, beyond what the next transaction can use. LMDB does not write pages that a transaction allocated and freed
 * again, so the last page in use may lie beyond the end of the file; then a sound file would look truncated.
 */
final class FileGrowth {
    /** The file grows in steps of this many bytes, without using disk for them. */
    private static final long GROWTH_BYTES = 64L << 20;

    private final Path file;
    private final long mapBytes;
    private final TableSizes sizes;

    FileGrowth(Path file, long mapBytes, TableSizes sizes) {
        this.file = file;
        this.mapBytes = mapBytes;
        this.sizes = sizes;
    }

    /** For a transaction that changes only a few facts. */
    void makeRoom(MainEnvironment main) throws IOException {
        makeRoom(main, 0, 0);
    }

    void makeRoom(MainEnvironment main, List<TableMutation> changes) throws IOException {
        long scattered = 0;
        long bytes = 0;
        for (TableMutation change : changes) {
            // Leaves are small and few: all of them fill fewer pages than are added in any case.
            scattered += change.table().combining() ? 0 : 1;
            bytes += MemoryTable.payloadBytes(change);
        }
        makeRoom(main, scattered, bytes);
    }

    void makeRoom(MainEnvironment main, long scattered, long bytes) throws IOException {
        long pages = 4 * scattered + 2 * (bytes / sizes.pageBytes()) + 2048;
        long needed = Math.min(sizes.extentBytes() + pages * sizes.pageBytes(), mapBytes);
        if (main.attributesAt(file).size() < needed) {
            long grown = Math.min((needed / GROWTH_BYTES + 1) * GROWTH_BYTES, mapBytes);
            try (RandomAccessFile extended = new RandomAccessFile(file.toFile(), "rw")) {
                extended.setLength(grown);
            } catch (IOException full) {
                throw new CannotGrowException("cannot extend " + file + " to " + grown + " bytes: " + full, full);
            }
        }
    }

    /** Even an empty stretch of the file was too much for the file system. */
    static final class CannotGrowException extends IOException {
        private static final long serialVersionUID = 1L;

        CannotGrowException(String message, Throwable cause) {
            super(message, cause);
        }
    }
}
