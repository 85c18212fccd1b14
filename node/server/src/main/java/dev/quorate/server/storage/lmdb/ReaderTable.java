package dev.quorate.server.storage.lmdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * LMDB's file {@code lock.mdb}: its mutex and its table of readers, which it maps and writes as memory. Where a page of it lacks disk space at that
 * moment, the system ends the process with SIGBUS: on a full disk for pages never written before, and where the file system copies on write for all.
 *
 * <p>So it is kept in memory: LMDB opens it by way of a link, and the file has no name any more once it is open. No other process needs it, because a
 * directory belongs to one process ({@code DirectoryLock}). On a system without {@code /dev/shm}, it is a file whose disk space is written in advance.
 */
final class ReaderTable implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReaderTable.class);

    private static final String NAME = "lock.mdb";
    private static final Path MEMORY = Path.of("/dev/shm");
    private static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    /** A reader has a cache line, and before them are two pages at most for the mutex, even where pages are large. */
    private static final int BYTES_OF_READER = 64;

    private static final int OTHER_BYTES = 128 << 10;

    private final Path link;
    private final @Nullable Path inMemory;

    private ReaderTable(Path link, @Nullable Path inMemory) {
        this.link = link;
        this.inMemory = inMemory;
    }

    /** Call with the directory locked, before LMDB opens it; {@link #close} once it has, or has failed to. */
    static ReaderTable prepare(Path directory, int readers) {
        Path link = directory.resolve(NAME);
        byte[] empty = new byte[readers * BYTES_OF_READER + OTHER_BYTES];
        @Nullable Path inMemory = null;
        try {
            if (Files.isDirectory(MEMORY)) {
                inMemory = Files.createTempFile(MEMORY, "quorate-", ".lock", OWNER_ONLY);
                take(inMemory, empty);
                Files.deleteIfExists(link);
                Files.createSymbolicLink(link, inMemory);
                return new ReaderTable(link, inMemory);
            }
        } catch (IOException | UnsupportedOperationException failure) {
            LOG.debug("cannot keep {} in memory: {}", link, failure.toString());
            delete(inMemory);
        }
        try {
            take(link, empty);
        } catch (IOException full) {
            LOG.warn("no disk space for {}; the node may end while the disk is full: {}", link, full.toString());
        }
        return new ReaderTable(link, null);
    }

    /** Writes zeros, because some file systems reserve no space without data. */
    private static void take(Path file, byte[] empty) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            ByteBuffer zeros = ByteBuffer.wrap(empty);
            while (zeros.hasRemaining()) {
                channel.write(zeros, zeros.position());
            }
            channel.force(true);
        }
    }

    private static void delete(@Nullable Path file) {
        try {
            if (file != null) {
                Files.deleteIfExists(file);
            }
        } catch (IOException failure) {
            LOG.warn("cannot delete {}: {}", file, failure.toString());
        }
    }

    /** What LMDB has open stays until it closes it. */
    @Override
    public void close() {
        if (inMemory != null) {
            delete(inMemory);
            delete(link);
            keepPlace();
        }
    }

    /** For the next link, which takes an inode: there may be none left by then. */
    private void keepPlace() {
        try {
            Files.createFile(link, OWNER_ONLY);
        } catch (IOException full) {
            LOG.debug("no place for {}: {}", link, full.toString());
        }
    }
}
