package dev.quorate.server.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Allows one process, and one storage in it, for each directory. LMDB does not check this, and its locks break if one JVM opens a directory twice. The
 * operating system releases the lock whenever the process ends.
 */
public final class DirectoryLock implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryLock.class);

    static final String FILE = "LOCK";

    /** File locks belong to the process, so they do not exclude a second storage in the same process. */
    private static final Set<Path> LOCKED_HERE = ConcurrentHashMap.newKeySet();

    private final Path directory;
    private final FileChannel channel;

    private DirectoryLock(Path directory, FileChannel channel) {
        this.directory = directory;
        this.channel = channel;
    }

    /** The directory must exist. */
    public static DirectoryLock acquire(Path directory) throws IOException {
        Path real = directory.toRealPath();
        if (!LOCKED_HERE.add(real)) {
            throw new DirectoryInUseException(directory + " is in use by another storage of this process");
        }
        FileChannel channel = null;
        try {
            channel = FileChannel.open(
                    real.resolve(FILE),
                    Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            @Nullable FileLock lock = channel.tryLock();
            if (lock == null) {
                String owner = readOwner(channel);
                throw new DirectoryInUseException(directory + " is in use by process " + owner
                        + "; one node at a time can run on a data directory");
            }
            sign(channel);
            return new DirectoryLock(real, channel);
        } catch (IOException | RuntimeException failure) {
            LOCKED_HERE.remove(real);
            if (channel != null) {
                channel.close();
            }
            throw failure;
        }
    }

    /**
     * Writes in place, which a full disk allows, and a whole block, since btrfs stores smaller files elsewhere. If it fails, the lock is still
     * valid.
     */
    private static void sign(FileChannel channel) {
        String pid = "%-4095d\n".formatted(ProcessHandle.current().pid());
        try {
            channel.write(StandardCharsets.US_ASCII.encode(pid), 0);
        } catch (IOException full) {
            LOG.warn("cannot write the process number to {}: {}", FILE, full.toString());
        }
    }

    private static String readOwner(FileChannel channel) throws IOException {
        ByteBuffer text = ByteBuffer.allocate(32);
        channel.read(text, 0);
        String pid = StandardCharsets.US_ASCII.decode(text.flip()).toString().strip();
        return pid.matches("[0-9]+") ? pid : "unknown";
    }

    @Override
    public void close() throws IOException {
        channel.close();
        LOCKED_HERE.remove(directory);
    }
}
