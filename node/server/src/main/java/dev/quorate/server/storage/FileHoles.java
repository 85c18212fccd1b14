package dev.quorate.server.storage;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import jnr.ffi.LastError;
import jnr.ffi.LibraryLoader;
import jnr.ffi.Platform;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Returns parts of a file to the file system, on Linux. The file keeps its length, and reads as zeros there. */
public final class FileHoles implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FileHoles.class);
    private static final int WRITE_ONLY_CLOSE_ON_EXEC = 0x80001;
    private static final int PUNCH_HOLE_KEEP_SIZE = 3;
    private static final int SEEK_HOLE = 4;

    private static final @Nullable HoleCalls SYSTEM = bind();

    /** Functions of the C library. Public, because JNR implements it in another class loader. */
    public interface HoleCalls {
        int open(String path, int flags);

        int fallocate(int descriptor, int mode, long offset, long length);

        long lseek(int descriptor, long offset, int whence);

        int close(int descriptor);
    }

    private final Path file;
    private final HoleCalls system;
    private final int descriptor;

    public FileHoles(Path file) throws IOException {
        if (SYSTEM == null) {
            throw new IOException("this system cannot punch holes into files");
        }
        this.file = file;
        this.system = SYSTEM;
        this.descriptor = system.open(file.toString(), WRITE_ONLY_CLOSE_ON_EXEC);
        if (descriptor < 0) {
            throw failure();
        }
    }

    private static @Nullable HoleCalls bind() {
        try {
            Platform platform = Platform.getNativePlatform();
            return platform.getOS() == Platform.OS.LINUX
                    ? LibraryLoader.create(HoleCalls.class).failImmediately().load(platform.getStandardCLibraryName())
                    : null;
        } catch (RuntimeException | LinkageError unavailable) {
            LOG.debug("fallocate is unavailable: {}", unavailable.toString());
            return null;
        }
    }

    /** Tries it on a small file. A file system with blocks larger than a page accepts the call and frees nothing. False on a full disk. */
    public static boolean workIn(Path directory, int pageBytes) throws IOException {
        Path probe = directory.resolve("hole-probe");
        byte[] pages = new byte[3 * pageBytes];
        ThreadLocalRandom.current().nextBytes(pages);
        try (FileOutputStream out = new FileOutputStream(probe.toFile());
                FileHoles holes = new FileHoles(probe)) {
            out.write(pages);
            out.getFD().sync();
            holes.punch(pageBytes, pageBytes);
            return holes.system.lseek(holes.descriptor, 0, SEEK_HOLE) == pageBytes;
        } catch (IOException refused) {
            LOG.debug("cannot punch holes in {}: {}", directory, refused.toString());
            return false;
        } finally {
            Files.deleteIfExists(probe);
        }
    }

    public void punch(long offset, long bytes) throws IOException {
        if (system.fallocate(descriptor, PUNCH_HOLE_KEEP_SIZE, offset, bytes) != 0) {
            throw failure();
        }
    }

    private IOException failure() {
        int errno = LastError.getLastError(jnr.ffi.Runtime.getSystemRuntime());
        return new IOException("cannot punch a hole into " + file + ": errno " + errno);
    }

    @Override
    public void close() {
        system.close(descriptor);
    }
}
