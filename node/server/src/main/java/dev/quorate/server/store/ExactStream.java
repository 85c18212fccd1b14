package dev.quorate.server.store;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/** So many bytes of another stream. It fails if that one ends early, as the body of a broken HTTP answer does without an error. */
final class ExactStream extends InputStream {
    private final InputStream from;
    private final Runnable abort;
    private long leftBytes;

    /** @param abort runs if the stream is closed before its end */
    ExactStream(InputStream from, long bytes, Runnable abort) {
        this.from = from;
        this.leftBytes = bytes;
        this.abort = abort;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        if (leftBytes == 0) {
            return -1;
        }
        int bytes = from.read(buffer, offset, (int) Math.min(length, leftBytes));
        if (bytes < 0) {
            throw new EOFException("the last " + leftBytes + " bytes did not arrive");
        }
        leftBytes -= bytes;
        return bytes;
    }

    @Override
    public void close() throws IOException {
        if (leftBytes > 0) {
            abort.run();
        }
        from.close();
    }
}
