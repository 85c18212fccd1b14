package dev.quorate.files;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The largest size of one kind of file that is read whole. A larger regular file is refused unread. A pipe or a device tells no size and need not end, so it is
 * read up to the limit.
 *
 * @param kind as in a sentence, such as "a token file"
 * @param nextStep what the user does about a larger file
 */
public record FileLimit(String kind, int maxBytes, String nextStep) {
    private static final int CHUNK_BYTES = 64 << 10;

    /** @throws FileLimitException if it is larger */
    public byte[] read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            long bytes = Files.isRegularFile(file) ? Files.size(file) : 0;
            if (bytes > maxBytes) {
                throw exceeded(file.toString(), Long.toString(bytes));
            }
            return read(file.toString(), in, (int) bytes);
        }
    }

    /**
     * Reads to the end of the stream, and leaves it open.
     *
     * @throws FileLimitException if it is larger
     */
    public byte[] read(String name, InputStream in) throws IOException {
        return read(name, in, 0);
    }

    /** A file of the expected size is in memory once, and a refused one is never copied. Otherwise the largest limits would not fit into the heap of kvctl. */
    private byte[] read(String name, InputStream in, int expectedBytes) throws IOException {
        byte[] first = readUpTo(in, expectedBytes);
        List<byte[]> further = new ArrayList<>();
        int total = first.length;
        for (boolean ended = false; !ended; ) {
            int wanted = Math.min(CHUNK_BYTES, maxBytes - total + 1);
            byte[] chunk = readUpTo(in, wanted);
            total += chunk.length;
            if (total > maxBytes) {
                throw exceeded(name, "more than " + maxBytes);
            }
            further.add(chunk);
            ended = chunk.length < wanted;
        }
        if (total == first.length) {
            return first;
        }
        ByteBuffer all = ByteBuffer.allocate(total).put(first);
        further.forEach(all::put);
        return all.array();
    }

    private static byte[] readUpTo(InputStream in, int bytes) throws IOException {
        byte[] buffer = new byte[bytes];
        int length = in.readNBytes(buffer, 0, bytes);
        return length == bytes ? buffer : Arrays.copyOf(buffer, length);
    }

    private FileLimitException exceeded(String name, String bytes) {
        return new FileLimitException(
                name + " has " + bytes + " bytes, and " + kind + " has at most " + maxText(), nextStep);
    }

    private String maxText() {
        if (maxBytes % (1 << 20) == 0) {
            return (maxBytes >> 20) + " MiB";
        }
        return maxBytes % (1 << 10) == 0 ? (maxBytes >> 10) + " KiB" : maxBytes + " bytes";
    }
}
