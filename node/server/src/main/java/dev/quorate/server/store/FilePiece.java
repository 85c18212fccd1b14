package dev.quorate.server.store;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A stretch of a file as the body of a request. The SDK may read it several times, and does not always close it. */
final class FilePiece implements AutoCloseable {
    private static final int BUFFER_BYTES = 128 << 10;

    private final Path file;
    private final long offset;
    private final long bytes;
    private @Nullable FileChannel channel;

    FilePiece(Path file, long offset, long bytes) {
        this.file = file;
        this.offset = offset;
        this.bytes = bytes;
    }

    long bytes() {
        return bytes;
    }

    /** Ends the stream that it has returned before. */
    InputStream reopen() {
        try {
            close();
            channel = FileChannel.open(file).position(offset);
            return new ExactStream(
                    new BufferedInputStream(Channels.newInputStream(channel), BUFFER_BYTES), bytes, () -> {});
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    @Override
    public void close() throws IOException {
        if (channel != null) {
            channel.close();
        }
    }
}
