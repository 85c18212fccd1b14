package dev.quorate.server.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import jnr.ffi.LibraryLoader;
import jnr.ffi.Platform;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells how much of the disk a file takes, on Linux. That is less than its length if it has holes. */
public final class DiskBlocks {
    private static final Logger LOG = LoggerFactory.getLogger(DiskBlocks.class);
    private static final int AT_FDCWD = -100;
    private static final int STATX_BLOCKS = 0x400;
    private static final int STATX_WORDS = 32;
    private static final int BLOCKS_WORD = 6;
    private static final int BLOCK_BYTES = 512;
    private static final @Nullable StatusCall SYSTEM = bind();

    /** The function of the C library. Public, because JNR implements it in another class loader. */
    public interface StatusCall {
        int statx(int directory, String path, int flags, int mask, long[] result);
    }

    private DiskBlocks() {}

    private static @Nullable StatusCall bind() {
        try {
            Platform platform = Platform.getNativePlatform();
            return platform.getOS() == Platform.OS.LINUX
                    ? LibraryLoader.create(StatusCall.class).failImmediately().load(platform.getStandardCLibraryName())
                    : null;
        } catch (RuntimeException | LinkageError unavailable) {
            LOG.debug("statx is unavailable: {}", unavailable.toString());
            return null;
        }
    }

    /** The length of the file where the system does not tell. */
    public static long allocatedBytes(Path file) throws IOException {
        long[] result = new long[STATX_WORDS];
        try {
            if (SYSTEM != null && SYSTEM.statx(AT_FDCWD, file.toString(), 0, STATX_BLOCKS, result) == 0) {
                return result[BLOCKS_WORD] * BLOCK_BYTES;
            }
        } catch (LinkageError oldLibrary) {
            LOG.debug("statx is unavailable: {}", oldLibrary.toString());
        }
        return Files.size(file);
    }
}
