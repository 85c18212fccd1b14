package dev.quorate.server.storage.engine;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.storage.StorageFailedException;
import dev.quorate.core.storage.Table;
import dev.quorate.server.log.FatalErrors;
import dev.quorate.server.storage.LmdbFile;
import dev.quorate.server.storage.PageCache;
import dev.quorate.server.storage.StorageConfig;
import dev.quorate.server.storage.lmdb.LmdbReader;
import dev.quorate.server.storage.lmdb.LmdbTables;
import dev.quorate.server.storage.lmdb.ReadAhead;
import dev.quorate.server.storage.lmdb.TableScan;
import dev.quorate.server.storage.runs.DamagedBlockException;
import dev.quorate.server.storage.space.MachineLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides on which thread the stored data is read. While it fits in memory, the event loop reads it, because handing a read of about a microsecond to
 * another thread costs more than the read. Otherwise a {@link ReadPool} does, since page faults would stall the loop.
 */
final class Reads {
    private static final Logger LOG = LoggerFactory.getLogger(Reads.class);

    /**
     * Limit for values that the pool has read and the loop has not processed. After that they count towards the memory limit of the node. While the loop is
     * busy, the pool waits here.
     */
    static final int UNTAKEN_BYTES = 4 << 20;

    private static final long SOON_WARM_BYTES = 32 << 20;

    private final StorageConfig.ReadMode mode;
    private final LmdbTables tables;
    private final FatalErrors fatalErrors;
    private final Queue<LmdbReader> loopReaders = new ConcurrentLinkedQueue<>();
    private final Queue<LmdbReader> idleReaders = new ConcurrentLinkedQueue<>();
    private final ReadPool pool;
    private final CacheWarmer warmer;
    private final ReadAhead readAhead;
    // Fair, or small reads would keep a large one waiting.
    private final Semaphore untaken = new Semaphore(UNTAKEN_BYTES, true);
    private volatile boolean onLoop;
    private volatile boolean filtersFit;
    private volatile boolean warmingUp;

    Reads(StorageConfig config, LmdbTables tables, FatalErrors fatalErrors) {
        this.mode = config.reads();
        this.tables = tables;
        this.fatalErrors = fatalErrors;
        this.warmer = new CacheWarmer(tables.runs(), SOON_WARM_BYTES);
        this.pool = new ReadPool(config.readThreads());
        this.readAhead = new ReadAhead(LmdbFile.in(config.directory()));
        this.onLoop = mode != StorageConfig.ReadMode.POOL;
        reconsider();
    }

    /** From any thread. */
    boolean onLoop() {
        return onLoop && !warmingUp;
    }

    /** Not on the loop, now and then: compares the data with the memory that could cache it. */
    void reconsider() {
        pool.shrinkIfAmple();
        boolean fits = mode != StorageConfig.ReadMode.POOL && PageCache.holds(tables.usedBytes());
        // A fixed mode leaves evictions to the system, so that it can be measured with a cold cache.
        long majorFaults = mode == StorageConfig.ReadMode.AUTO ? PageCache.majorFaults() : 0;
        boolean warm = warmer.isWarm(fits, majorFaults, System.nanoTime());
        filtersFit =
                fits || PageCache.holds(MachineLimits.indexBytes(tables.runs().root()));
        if (mode == StorageConfig.ReadMode.AUTO) {
            warmingUp = fits && !warm;
            follow(fits);
        }
    }

    /** @param fits whether the memory can hold the data */
    void follow(boolean fits) {
        readAhead.set(fits);
        if (fits != onLoop) {
            LOG.info(
                    "LMDB is now read {}: it has {} bytes of data, and the system has {} bytes of memory for them",
                    fits ? "on the event loop" : "in a pool",
                    tables.usedBytes(),
                    PageCache.bytes());
            onLoop = fits;
        }
    }

    ReadPool pool() {
        return pool;
    }

    OfLoop ofLoop(EventLoop loop) {
        LmdbReader reader = tables.newReader();
        loopReaders.add(reader);
        reader.expectMemory();
        return new OfLoop(loop, reader);
    }

    /** The reads of one event loop, where all its stages complete. */
    final class OfLoop {
        private final EventLoop loop;
        private final LmdbReader loopReader;

        private OfLoop(EventLoop loop, LmdbReader loopReader) {
            this.loop = loop;
            this.loopReader = loopReader;
        }

        /** Each put of a new key looks for its record first. The filters answer that without the way through the pool, while they stay in memory. */
        boolean isKnownAbsent(Table table, Bytes key) {
            return filtersFit && loopReader.isKnownAbsent(table, key);
        }

        CompletionStage<@Nullable Bytes> getNow(Table table, Bytes key) {
            return now(reader -> reader.get(table, key));
        }

        CompletionStage<@Nullable Bytes> getFromPool(Table table, Bytes key) {
            return fromPool(reader -> reader.get(table, key), value -> value == null ? 0 : value.length());
        }

        CompletionStage<LmdbReader.Found> scanNow(TableScan scan) {
            return now(reader -> reader.scan(scan));
        }

        CompletionStage<LmdbReader.Found> scanFromPool(TableScan scan) {
            return fromPool(reader -> reader.scan(scan), LmdbReader.Found::bytes);
        }

        private <T extends @Nullable Object> CompletionStage<T> now(Function<LmdbReader, T> read) {
            try {
                return CompletableFuture.completedFuture(read.apply(loopReader));
            } catch (RuntimeException | Error failure) {
                return CompletableFuture.failedFuture(failed(failure));
            }
        }

        private <T extends @Nullable Object> CompletionStage<T> fromPool(
                Function<LmdbReader, T> read, ToLongFunction<T> size) {
            CompletableFuture<T> stage = new CompletableFuture<>();
            try {
                pool.execute(() -> {
                    try {
                        LmdbReader idle = idleReaders.poll();
                        LmdbReader reader = idle == null ? tables.newReader() : idle;
                        long beganNanos = System.nanoTime();
                        T value;
                        try {
                            value = read.apply(reader);
                        } finally {
                            idleReaders.add(reader);
                        }
                        pool.readTook(System.nanoTime() - beganNanos);
                        int bytes = (int) Math.min(UNTAKEN_BYTES, size.applyAsLong(value));
                        untaken.acquireUninterruptibly(bytes);
                        loop.execute(() -> {
                            untaken.release(bytes);
                            stage.complete(value);
                        });
                    } catch (RuntimeException | Error failure) {
                        StorageFailedException failed = failed(failure);
                        loop.execute(() -> stage.completeExceptionally(failed));
                    }
                });
            } catch (RejectedExecutionException full) {
                return now(read);
            }
            return stage;
        }
    }

    /** From any thread. */
    long untakenBytes() {
        return (long) UNTAKEN_BYTES - untaken.availablePermits();
    }

    private StorageFailedException failed(Throwable cause) {
        StorageFailedException failed = new StorageFailedException("LMDB cannot be read: " + cause.getMessage(), cause);
        // A damaged block fails only the reads that need it (rules.md R7).
        if (!tables.isClosing() && !(cause instanceof DamagedBlockException)) {
            fatalErrors.stopProcess("read of LMDB", failed);
        }
        return failed;
    }

    /** Ends the pool and returns all readers, so that the caller can close their transactions. */
    List<LmdbReader> close() throws InterruptedException {
        warmer.stop();
        if (!pool.close()) {
            LOG.warn("the storage is closed while reads of LMDB are still under way");
        }
        List<LmdbReader> readers = new ArrayList<>(idleReaders);
        readers.addAll(loopReaders);
        return readers;
    }
}
