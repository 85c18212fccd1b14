package dev.quorate.server.storage.lmdb;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.storage.Table;
import dev.quorate.files.DurableFiles;
import dev.quorate.server.log.CorruptStorageException;
import dev.quorate.server.storage.DataDirectory;
import dev.quorate.server.storage.LmdbFile;
import dev.quorate.server.system.DamageAdvice;
import dev.quorate.server.system.NativeLibraries;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.Txn;

/** One open {@code data.mdb}, with a database for each {@link Table} and one for the facts of the storage. Any thread may call. */
final class MainEnvironment {
    /** The name of the database with the facts. */
    static final String FACTS = "storage";

    private static final int MAX_READERS = 512;
    private static final int FILE_MODE = 0b110_000_000;
    private static final EnvFlags[] READ_AHEAD = {EnvFlags.MDB_NOTLS};
    private static final EnvFlags[] NO_READ_AHEAD = {EnvFlags.MDB_NOTLS, EnvFlags.MDB_NORDAHEAD};

    static {
        NativeLibraries.prepare();
    }

    final Env<ByteBuffer> env;
    final Dbi<ByteBuffer> facts;
    final TableSums sums = new TableSums();

    private final @Nullable Object fileKey;
    private final Map<Table, Dbi<ByteBuffer>> databases = new EnumMap<>(Table.class);
    private final Queue<Txn<ByteBuffer>> reusedTransactions = new ConcurrentLinkedQueue<>();

    /** Creates the file and its databases if they are absent. */
    @SuppressWarnings("try")
    MainEnvironment(Path directory, long mapBytes, boolean readAhead) throws IOException {
        try (ReaderTable readers = ReaderTable.prepare(directory, MAX_READERS)) {
            this.env = Env.builder()
                    .mapSize(mapBytes)
                    .maxDbs(Table.values().length + 1)
                    .maxReaders(MAX_READERS)
                    .filePermissions(FILE_MODE)
                    .flags(readAhead ? READ_AHEAD : NO_READ_AHEAD)
                    .open(directory);
        }
        try {
            this.fileKey = Files.readAttributes(LmdbFile.ofEnvironment(directory), BasicFileAttributes.class)
                    .fileKey();
            for (Table table : Table.values()) {
                databases.put(
                        table,
                        env.dbiBuilder()
                                .name(nameOf(table))
                                .defaultComparator()
                                .flags(DbiFlags.MDB_CREATE)
                                .open());
            }
            this.facts = env.dbiBuilder()
                    .name(FACTS)
                    .defaultComparator()
                    .flags(DbiFlags.MDB_CREATE)
                    .open();
        } catch (IOException | RuntimeException failure) {
            env.close();
            throw failure;
        }
    }

    /**
     * Creates a file with empty databases, which has its name only when it is whole. LMDB does not sync the meta pages of a new file, so after a loss of power
     * it could have its size without them, and would look damaged at every later start.
     */
    static void create(Path file, long mapBytes) throws IOException {
        TablesCopy.deleteBeside(file);
        try {
            Path folder = DataDirectory.create(TablesCopy.folderBeside(file));
            MainEnvironment empty = new MainEnvironment(folder, mapBytes, false);
            try {
                empty.extendAndSync(LmdbFile.ofEnvironment(folder));
            } finally {
                empty.close();
            }
            DurableFiles.rename(LmdbFile.ofEnvironment(folder), file);
        } finally {
            TablesCopy.deleteBeside(file);
        }
    }

    static String nameOf(Table table) {
        return table.name().toLowerCase(Locale.ROOT);
    }

    /** A copy outside the heap, as LMDB needs it. */
    static ByteBuffer direct(Bytes bytes) {
        ByteBuffer buffer = ByteBuffer.allocateDirect(bytes.length());
        bytes.putInto(buffer);
        return buffer.flip();
    }

    Dbi<ByteBuffer> database(Table table) {
        return Objects.requireNonNull(databases.get(table));
    }

    /** Fails if the open file is no longer at this path, since all further writes would be lost when the process ends. */
    BasicFileAttributes attributesAt(Path file) throws IOException {
        try {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            if (Objects.equals(attributes.fileKey(), fileKey)) {
                return attributes;
            }
        } catch (NoSuchFileException gone) {
            // The same as another file in its place.
        }
        throw new CorruptStorageException(file
                + " was moved, deleted or replaced while the node ran. Next: if it was moved, put it back and start the"
                + " node. Otherwise " + DamageAdvice.START_EMPTY);
    }

    /** A read transaction that is reset. The caller renews and resets it for each read, and it is closed with the environment. */
    Txn<ByteBuffer> newReusedTransaction() {
        Txn<ByteBuffer> txn = env.txnRead();
        txn.reset();
        reusedTransactions.add(txn);
        return txn;
    }

    /** For a copy that is to take the place of a file. LMDB does not write pages that it has freed again, and a file that lacks them would look truncated. */
    void extendAndSync(Path file) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.setLength((env.info().lastPageNumber + 1) * env.stat().pageSize);
            open.getFD().sync();
        }
    }

    /** Call after the last read and write. */
    void close() {
        reusedTransactions.forEach(Txn::close);
        env.close();
    }
}
