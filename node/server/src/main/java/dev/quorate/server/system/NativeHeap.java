package dev.quorate.server.system;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import jnr.ffi.LibraryLoader;
import jnr.ffi.Platform;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns freed native memory to the system. The compilers, flushes and merges each need several MiB for a moment, which glibc would keep for each of their
 * threads. The JVM has an option for this, but early updates of Java 17 and 21 refuse to start with it.
 */
public final class NativeHeap {
    private static final Logger LOG = LoggerFactory.getLogger(NativeHeap.class);
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Public, because JNR implements it in another class loader. */
    public interface Allocator {
        int malloc_trim(long keptBytes);
    }

    private NativeHeap() {}

    /** Call once in a process. It does nothing with another C library. */
    public static void trimRegularly() {
        Daemons.thread("quorate-trim", NativeHeap::run).start();
    }

    private static void run() {
        // Binding generates code, which must not slow the start down.
        LockSupport.parkNanos(PERIOD_NANOS);
        try {
            Allocator allocator = LibraryLoader.create(Allocator.class)
                    .failImmediately()
                    .load(Platform.getNativePlatform().getStandardCLibraryName());
            while (!Thread.currentThread().isInterrupted()) {
                allocator.malloc_trim(0);
                LockSupport.parkNanos(PERIOD_NANOS);
            }
        } catch (RuntimeException | LinkageError unavailable) {
            LOG.debug("malloc_trim is unavailable: {}", unavailable.toString());
        }
    }
}
