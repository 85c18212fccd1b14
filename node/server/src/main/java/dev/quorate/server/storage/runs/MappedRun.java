package dev.quorate.server.storage.runs;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The bytes of a run's file, mapped without read-ahead. Each access checks its bounds, and throws {@link IndexOutOfBoundsException} beyond them. Any
 * thread may read, but none after {@link #close} (rules.md R6).
 */
final class MappedRun implements AutoCloseable {
    /** A buffer holds less than 2 GiB. One begins at each GiB, so each block lies wholly in the buffer of its start. */
    private static final int WINDOW_BITS = 30;

    private static final boolean SWAPS = ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN;

    private final List<ByteBuffer> windows = new ArrayList<>();
    private final long length;

    MappedRun(Path file, long length) throws IOException {
        this.length = length;
        try (FileChannel channel = FileChannel.open(file)) {
            for (long start = 0; start < length; start += 1L << WINDOW_BITS) {
                ByteBuffer window =
                        channel.map(FileChannel.MapMode.READ_ONLY, start, Math.min(length - start, Integer.MAX_VALUE));
                windows.add(window);
                Prefetch.onlyOnRequest(window);
            }
        } catch (IOException failure) {
            close();
            throw failure;
        }
    }

    long length() {
        return length;
    }

    private ByteBuffer window(long at) {
        return windows.get((int) (Objects.checkIndex(at, length) >>> WINDOW_BITS));
    }

    private static int offset(long at) {
        return (int) at & ((1 << WINDOW_BITS) - 1);
    }

    ByteBuffer slice(long at, int bytes) {
        return window(at).slice(offset(at), bytes);
    }

    /** Up to the end of the file, or at least a GiB. */
    ByteBuffer from(long at) {
        return slice(at, window(at).limit() - offset(at));
    }

    long bigEndianLong(long at) {
        return window(at).getLong(offset(at));
    }

    int bigEndianInt(long at) {
        return window(at).getInt(offset(at));
    }

    /** LMDB writes its own numbers in the byte order of the machine. */
    long nativeLong(long at) {
        return SWAPS ? Long.reverseBytes(bigEndianLong(at)) : bigEndianLong(at);
    }

    int nativeInt(long at) {
        return SWAPS ? Integer.reverseBytes(bigEndianInt(at)) : bigEndianInt(at);
    }

    /** Without a sign. */
    int nativeShort(long at) {
        char value = window(at).getChar(offset(at));
        return SWAPS ? Character.reverseBytes(value) : value;
    }

    /** A deleted file keeps its space while it is mapped, so this cannot wait for the garbage collector. Java 17 has no public way to unmap. */
    @Override
    public void close() {
        try {
            Class<?> unsafe = Class.forName("sun.misc.Unsafe");
            Field instance = unsafe.getDeclaredField("theUnsafe");
            instance.setAccessible(true);
            while (!windows.isEmpty()) {
                unsafe.getMethod("invokeCleaner", ByteBuffer.class)
                        .invoke(instance.get(null), windows.remove(windows.size() - 1));
            }
        } catch (ReflectiveOperationException unavailable) {
            throw new IllegalStateException("this Java runtime cannot unmap a file", unavailable);
        }
    }
}
