package dev.quorate.server.storage.runs;

import com.kenai.jffi.MemoryIO;
import java.nio.ByteBuffer;
import jnr.ffi.LibraryLoader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the system to read a part of a map with one request. Runs are mapped without read-ahead, so each page would otherwise be a request of its own. */
public final class Prefetch {
    private static final Logger LOG = LoggerFactory.getLogger(Prefetch.class);

    private static final int MADV_NORMAL = 0;
    private static final int MADV_RANDOM = 1;
    private static final int MADV_WILLNEED = 3;
    /** Linux reads no more for one call than the disk's read-ahead or largest request, which is rarely below this. */
    private static final long STEP_BYTES = 128 << 10;

    private static final @Nullable PrefetchCalls SYSTEM = bind();
    private static final long PAGE_BYTES = SYSTEM == null ? 1 : SYSTEM.getpagesize();

    /** Functions of the C library. Public, because JNR implements it in another class loader. */
    public interface PrefetchCalls {
        int madvise(long address, long length, int advice);

        int getpagesize();
    }

    private Prefetch() {}

    private static @Nullable PrefetchCalls bind() {
        try {
            return LibraryLoader.create(PrefetchCalls.class)
                    .failImmediately()
                    .load(jnr.ffi.Platform.getNativePlatform().getStandardCLibraryName());
        } catch (RuntimeException | LinkageError unavailable) {
            LOG.warn(
                    "merges and scans read the disk page by page, because madvise is unavailable: {}",
                    unavailable.toString());
            return null;
        }
    }

    /** Turns read-ahead off for a whole map. */
    static void onlyOnRequest(ByteBuffer mapped) {
        if (SYSTEM != null) {
            SYSTEM.madvise(MemoryIO.getInstance().getDirectBufferAddress(mapped), mapped.limit(), MADV_RANDOM);
        }
    }

    /** The bytes may reach beyond the buffer, and beyond its map: this is only advice. */
    public static void from(ByteBuffer mapped, long bytes) {
        from(mapped, 0, bytes);
    }

    static void from(ByteBuffer mapped, long offset, long bytes) {
        if (SYSTEM != null) {
            long start = MemoryIO.getInstance().getDirectBufferAddress(mapped) + offset;
            for (long at = start & -PAGE_BYTES; at < start + bytes; at += STEP_BYTES) {
                SYSTEM.madvise(at, Math.min(STEP_BYTES, start + bytes - at), MADV_WILLNEED);
            }
        }
    }

    /** Reads ahead for a caller that goes through a map and keeps no state: of all parts within one step, only the last asks for the next step. */
    static void after(ByteBuffer part) {
        if (SYSTEM != null) {
            long start = MemoryIO.getInstance().getDirectBufferAddress(part);
            if (start / STEP_BYTES != (start + part.limit() + PAGE_BYTES - 1) / STEP_BYTES) {
                from(part, part.limit() + STEP_BYTES);
            }
        }
    }

    /** Sets whether a fault in this map also reads the pages around it. Returns false if the system refuses. */
    public static boolean setReadAhead(long address, long bytes, boolean on) {
        return SYSTEM != null && SYSTEM.madvise(address, bytes, on ? MADV_NORMAL : MADV_RANDOM) == 0;
    }
}
