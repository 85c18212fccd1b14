package dev.quorate.server.system;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.PooledByteBufAllocator;
import io.grpc.netty.shaded.io.netty.util.internal.PlatformDependent;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Buffers for the sockets of a node, in direct memory. If that is used up, the JVM does not end, but each attempt to get more blocks the event loop for half a
 * second: the process lives and answers no calls. So a callback ends the process, as the JVM does when the heap is used up.
 */
public final class SocketBuffers extends PooledByteBufAllocator {
    /** How much of the direct memory the buffers in use take, on all event loops together. */
    public enum Pressure {
        NONE,
        /** More than half. */
        HIGH,
        /** More than three quarters. */
        SEVERE,
        /** More than seven eighths. */
        CRITICAL;

        public boolean isAtLeast(Pressure other) {
            return compareTo(other) >= 0;
        }
    }

    /** A measurement looks at each chunk, so it is repeated only after this part of the memory was allocated. */
    private static final int MEASUREMENTS_PER_MEMORY = 64;

    /** A page shifted by it is a chunk of 2 MiB, what is taken from the system at once; netty's own 4 MiB are much for a loop. */
    private static final int CHUNK_ORDER = 8;

    private final long directBytes;
    private final Consumer<OutOfMemoryError> exhausted;
    private final AtomicLong unmeasuredBytes = new AtomicLong();
    private volatile Pressure pressure = Pressure.NONE;

    /** @param exhausted called on the thread that got no memory, perhaps more than once */
    public SocketBuffers(Consumer<OutOfMemoryError> exhausted) {
        this(PlatformDependent.maxDirectMemory(), exhausted);
    }

    public SocketBuffers(long directBytes, Consumer<OutOfMemoryError> exhausted) {
        super(
                true,
                defaultNumHeapArena(),
                defaultNumDirectArena(),
                defaultPageSize(),
                CHUNK_ORDER,
                defaultSmallCacheSize(),
                defaultNormalCacheSize(),
                defaultUseCacheForAllThreads());
        this.directBytes = directBytes;
        this.exhausted = exhausted;
    }

    /** As of the last measurement, which is never much too low. Cheap enough for each read. */
    public Pressure pressure() {
        return pressure;
    }

    public Pressure measure() {
        unmeasuredBytes.set(0);
        long freeBytes = directBytes - pinnedDirectMemory();
        Pressure now = freeBytes >= directBytes / 2
                ? Pressure.NONE
                : freeBytes >= directBytes / 4
                        ? Pressure.HIGH
                        : freeBytes >= directBytes / 8 ? Pressure.SEVERE : Pressure.CRITICAL;
        pressure = now;
        return now;
    }

    /** The limit of the direct memory. */
    public long directBytes() {
        return directBytes;
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
        if (unmeasuredBytes.addAndGet(initialCapacity) > directBytes / MEASUREMENTS_PER_MEMORY) {
            measure();
        }
        try {
            return super.newDirectBuffer(initialCapacity, maxCapacity);
        } catch (OutOfMemoryError none) {
            exhausted.accept(none);
            throw none;
        }
    }
}
