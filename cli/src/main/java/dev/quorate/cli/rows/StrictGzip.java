package dev.quorate.cli.rows;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * Reads all members of a gzip stream, and fails unless the stream ends with the last one. The JDK's class alone ends without an error if a pipe pauses between
 * two members, or if the header of a later member is cut off or damaged.
 */
final class StrictGzip extends GZIPInputStream {
    private static final int BUFFER_BYTES = 1 << 16;

    StrictGzip(InputStream compressed) throws IOException {
        super(new Tail(compressed), BUFFER_BYTES);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        int count = super.read(bytes, offset, length);
        // A member ends with its uncompressed size.
        if (count < 0 && (in.read() >= 0 || ((Tail) in).lastFourBytes != (int) inf.getBytesWritten())) {
            throw new ZipException("other bytes follow the last whole member");
        }
        return count;
    }

    private static final class Tail extends FilterInputStream {
        /** Little-endian. */
        int lastFourBytes;

        Tail(InputStream in) {
            super(in);
        }

        /** Makes the JDK look for another member. */
        @Override
        public int available() {
            return 1;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int count = in.read(bytes, offset, length);
            for (int i = Math.max(0, count - Integer.BYTES); i < count; i++) {
                lastFourBytes = lastFourBytes >>> 8 | bytes[offset + i] << 24;
            }
            return count;
        }
    }
}
