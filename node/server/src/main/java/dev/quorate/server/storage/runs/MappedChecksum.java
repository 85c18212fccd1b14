package dev.quorate.server.storage.runs;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Adds bytes of a mapped file to a checksum by way of a copy. If the system cannot deliver their page, the copy throws an {@link InternalError}, whereas the
 * machine code of the checksum would crash the JVM without advice.
 */
final class MappedChecksum {
    private static final ThreadLocal<byte[]> COPY = ThreadLocal.withInitial(() -> new byte[4 << 10]);

    private MappedChecksum() {}

    static void update(CRC32C crc, ByteBuffer mapped, int offset, int length) {
        byte[] copy = COPY.get();
        for (int done = 0; done < length; done += copy.length) {
            int bytes = Math.min(copy.length, length - done);
            mapped.get(offset + done, copy, 0, bytes);
            crc.update(copy, 0, bytes);
        }
    }
}
