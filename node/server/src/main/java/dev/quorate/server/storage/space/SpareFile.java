package dev.quorate.server.storage.space;

import dev.quorate.server.system.DiskBlocks;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.ThreadLocalRandom;
import jnr.ffi.LibraryLoader;
import jnr.ffi.Platform;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that only takes space. A deletion needs a flush and a merge before it frees anything, and on a full disk they get the room of this file. Its
 * content means nothing, so it is never synced. Any thread may call.
 */
final class SpareFile {
    static final String NAME = "spare";

    private static final Logger LOG = LoggerFactory.getLogger(SpareFile.class);

    /** A smaller file is written, which is quicker than binding the C library. */
    private static final long LEAST_PREALLOCATED_BYTES = 2 << 20;

    private static final int CHUNK_BYTES = 64 << 10;
    private static final int O_WRONLY = 1;

    /** Public, because JNR implements it in another class loader. */
    public interface Preallocation {
        int open(String path, int flags);

        int fallocate(int descriptor, int mode, long offset, long length);

        int close(int descriptor);
    }

    private static final class BoundPreallocation {
        static final Preallocation CALLS = LibraryLoader.create(Preallocation.class)
                .load(Platform.getNativePlatform().getStandardCLibraryName());
    }

    private final Path file;
    private volatile long bytes;

    // Guarded by this.
    private boolean looked;
    private boolean canPreallocate = System.getProperty("os.name").equals("Linux");

    SpareFile(Path dataDirectory) {
        this.file = dataDirectory.resolve(NAME);
        this.bytes = file.toFile().length();
    }

    long bytes() {
        return bytes;
    }

    /** Notices if an operator has deleted the file. The first call deletes one with holes, as a copy may leave it, so that it is made anew. */
    synchronized void measure() {
        if (!looked) {
            looked = true;
            deleteIfSparse();
        }
        bytes = file.toFile().length();
    }

    private void deleteIfSparse() {
        try {
            if (Files.exists(file) && DiskBlocks.allocatedBytes(file) < Files.size(file)) {
                Files.delete(file);
            }
        } catch (IOException failure) {
            LOG.warn("cannot check that {} holds room for deletes on a full disk: {}", file, failure.toString());
        }
    }

    /** @throws IOException if there is no room; then the file keeps its size */
    synchronized void resize(long wantedBytes) throws IOException {
        if (wantedBytes == 0) {
            Files.deleteIfExists(file);
            bytes = 0;
            return;
        }
        if (!Files.exists(file)) {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            bytes = open.length();
            try {
                if (wantedBytes > bytes && !preallocate(wantedBytes)) {
                    write(open, wantedBytes);
                }
                bytes = wantedBytes;
            } finally {
                open.setLength(bytes);
            }
        }
    }

    /** Returns false for every failure: writing either works, or says what is wrong. */
    private boolean preallocate(long wantedBytes) {
        if (!canPreallocate || wantedBytes < LEAST_PREALLOCATED_BYTES) {
            return false;
        }
        try {
            Preallocation calls = BoundPreallocation.CALLS;
            int descriptor = calls.open(file.toString(), O_WRONLY);
            if (descriptor < 0) {
                return false;
            }
            try {
                if (calls.fallocate(descriptor, 0, bytes, wantedBytes - bytes) != 0) {
                    return false;
                }
                // ZFS accepts the call, and reserves nothing.
                canPreallocate = DiskBlocks.allocatedBytes(file) >= wantedBytes;
                return canPreallocate;
            } finally {
                calls.close(descriptor);
            }
        } catch (IOException | LinkageError unavailable) {
            canPreallocate = false;
            return false;
        }
    }

    private void write(RandomAccessFile open, long wantedBytes) throws IOException {
        byte[] chunk = new byte[CHUNK_BYTES];
        open.seek(bytes);
        for (long left = wantedBytes - bytes; left > 0; left -= CHUNK_BYTES) {
            // Zeros would take no space on a file system that compresses.
            ThreadLocalRandom.current().nextBytes(chunk);
            open.write(chunk, 0, (int) Math.min(left, CHUNK_BYTES));
        }
    }
}
