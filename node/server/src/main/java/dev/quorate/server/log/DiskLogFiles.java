package dev.quorate.server.log;

import com.sun.nio.file.ExtendedOpenOption;
import dev.quorate.files.DurableFiles;
import dev.quorate.server.system.DiskBlocks;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log's directory on a real disk. Files are readable by their owner only. If the file system allows it, writes bypass the system's cache:
 * only a starting node reads them, and syncs take less time.
 */
public final class DiskLogFiles implements LogFiles {
    private static final Logger LOG = LoggerFactory.getLogger(DiskLogFiles.class);

    private static final int ZEROS_BYTES = 1 << 20;

    /** More than a write that was cut short can have left free. */
    private static final int PROBE_BYTES = 8 << 20;

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Path directory;
    private final boolean direct;
    private volatile LongSupplier leftFreeBytes = () -> 0;
    private volatile @Nullable IOException blockedBecause;

    /** The directory exists. */
    public DiskLogFiles(Path directory) {
        this.directory = directory;
        this.direct = takesDirectWrites(directory);
    }

    /** Why a write waits; null while none waits. From any thread. */
    public @Nullable IOException blockedBecause() {
        return blockedBecause;
    }

    @Override
    public String location() {
        return directory.toString();
    }

    @Override
    public List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    @Override
    public LogFile open(String name) throws IOException {
        return new DiskLogFile(
                FileChannel.open(directory.resolve(name), StandardOpenOption.READ, StandardOpenOption.WRITE));
    }

    @Override
    public LogFile openToWrite(String name) throws IOException {
        return new DiskLogFile(channelToWrite(directory.resolve(name)));
    }

    private FileChannel channelToWrite(Path file) throws IOException {
        return direct
                ? FileChannel.open(file, StandardOpenOption.WRITE, ExtendedOpenOption.DIRECT)
                : FileChannel.open(file, StandardOpenOption.WRITE);
    }

    /** Tried, because some file systems only say at the first write that they cannot. */
    private static boolean takesDirectWrites(Path directory) {
        Path probe = directory.resolve("direct-writes");
        try {
            // Some have larger blocks than the log, and want those.
            if (LogFile.BLOCK_BYTES % Files.getFileStore(directory).getBlockSize() != 0) {
                return false;
            }
            try (FileChannel channel = FileChannel.open(
                    probe,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE,
                    ExtendedOpenOption.DIRECT)) {
                return channel.write(blocks(LogFile.BLOCK_BYTES).limit(LogFile.BLOCK_BYTES), 0) == LogFile.BLOCK_BYTES;
            }
        } catch (IOException | UnsupportedOperationException unsupported) {
            // The usual way works as well, or will say what is wrong.
            return false;
        }
    }

    /** New segments leave so many of the free bytes to others. */
    public void leaveFree(LongSupplier bytes) {
        leftFreeBytes = bytes;
    }

    @Override
    public LogFile create(String name, long bytes) throws IOException {
        Path path = directory.resolve(name);
        long room = roomBytes();
        if (room < bytes) {
            // An attempt would use up the space that other files can still use.
            throw new IOException(
                    "a log segment needs " + bytes + " bytes, and " + directory + " has " + room + " free");
        }
        // Zeros are written, not skipped: only blocks written once make a later fdatasync free of metadata. Through the
        // cache, which has them on the disk sooner than one write after the other.
        try (FileChannel channel = FileChannel.open(
                path,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
            writeZeros(channel, bytes);
        } catch (FileAlreadyExistsException failure) {
            throw failure;
        } catch (IOException failure) {
            try {
                Files.deleteIfExists(path);
            } catch (IOException alsoFailed) {
                failure.addSuppressed(alsoFailed);
            }
            throw failure;
        }
        return openToWrite(name);
    }

    private long roomBytes() {
        return Math.max(0, directory.toFile().getUsableSpace() - leftFreeBytes.getAsLong());
    }

    private static void writeZeros(FileChannel channel, long bytes) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocateDirect((int) Math.min(ZEROS_BYTES, bytes));
        for (long position = 0; position < bytes; position += zeros.capacity()) {
            zeros.clear().limit((int) Math.min(zeros.capacity(), bytes - position));
            writeAll(channel, zeros, position);
        }
        channel.force(true);
    }

    @Override
    public void fillHoles(String name) {
        Path path = directory.resolve(name);
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
            long missingBytes = channel.size() - DiskBlocks.allocatedBytes(path);
            if (missingBytes > 0 && missingBytes <= roomBytes()) {
                writeZeros(channel, channel.size());
            }
        } catch (IOException full) {
            LOG.debug("{} keeps its holes: {}", path, full.toString());
        }
    }

    /** Zeros for {@link LogFile#write}: that many bytes, and up to a block more. */
    static ByteBuffer blocks(long bytes) {
        return ByteBuffer.allocateDirect(Math.toIntExact(bytes + 2 * LogFile.BLOCK_BYTES - 1))
                .alignedSlice(LogFile.BLOCK_BYTES);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Files.move(directory.resolve(from), directory.resolve(to), StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void delete(String name) throws IOException {
        Files.delete(directory.resolve(name));
    }

    @Override
    public void syncDirectory() throws IOException {
        DurableFiles.sync(directory);
    }

    /**
     * How the disk refuses more data, or null if it does not. Free space does not tell that, since quotas do not show there, nor does an error's text,
     * which may be in any language.
     */
    public static @Nullable IOException refusedWrite(Path directory) {
        try (OutputStream probe = Files.newOutputStream(
                directory.resolve("probe"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE)) {
            probe.write(new byte[PROBE_BYTES]);
            return null;
        } catch (IOException full) {
            return full;
        }
    }

    private static void writeAll(FileChannel channel, ByteBuffer source, long position) throws IOException {
        long at = position;
        while (source.hasRemaining()) {
            at += channel.write(source, at);
        }
    }

    private final class DiskLogFile implements LogFile {
        private final FileChannel channel;

        DiskLogFile(FileChannel channel) {
            this.channel = channel;
        }

        /** The blocks are there, and yet some file systems need room to write to them: btrfs does under a quota. */
        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            long begin = position - source.position();
            int failures = 0;
            while (source.hasRemaining()) {
                try {
                    writeAll(channel, source, begin + source.position());
                } catch (IOException failure) {
                    // At the first failure, another program may have used all space for a moment.
                    if (failures++ > 0 && refusedWrite(directory) == null) {
                        throw failure;
                    }
                    if (failures == 2) {
                        LOG.warn(
                                "the commit log cannot be written; writes wait, and the node tries again until it succeeds: {}",
                                failure.toString());
                        blockedBecause = failure;
                    }
                    LockSupport.parkNanos(RETRY_NANOS);
                }
            }
            blockedBecause = null;
        }

        @Override
        public void force() throws IOException {
            channel.force(false);
        }

        @Override
        public void read(ByteBuffer target, long position) throws IOException {
            long at = position;
            while (target.hasRemaining()) {
                int count = channel.read(target, at);
                if (count < 0) {
                    return;
                }
                at += count;
            }
        }

        @Override
        public long length() throws IOException {
            return channel.size();
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
