package dev.quorate.server.log;

import dev.quorate.core.model.Check;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.storage.Storage.Durable;
import dev.quorate.core.storage.StorageFailedException;
import dev.quorate.core.storage.WriteBatch;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The batches that one event loop appends to the {@link CommitLog}, until they are durable. Confined to that loop. */
public final class LogAppender {
    /** Batches of one pass of the loop that wake the log thread before the pass is over. */
    private static final int WAKING_BATCHES = 32;

    /** One appended batch, and the promise to its writer. */
    static final class Pending extends CompletableFuture<Durable> {
        final LogAppender appender;
        final WriteBatch batch;
        final long bytes;
        long lsn;

        Pending(LogAppender appender, WriteBatch batch) {
            this.appender = appender;
            this.batch = batch;
            this.bytes = Frames.encodedBytes(batch) + CommitLog.BATCH_SHARE_BYTES;
        }
    }

    /** @param counter the one appender that counts the group in its metrics */
    record SyncedGroup(long lastLsn, int batches, long nanos, LogAppender counter) {}

    /** A caller that waits for an LSN without having appended. */
    private record Barrier(long lsn, CompletableFuture<Durable> stage) {}

    private final CommitLog log;
    private final EventLoop loop;
    private final Metrics.Histogram syncNanos;
    private final Metrics.Histogram groupBatches;
    private final Metrics.Counter bytesSynced;
    private final Deque<Pending> unsynced = new ArrayDeque<>();
    private final Deque<Barrier> barriers = new ArrayDeque<>();
    private long appendedLsn;
    private long completedLsn;
    private long queuedBytes;
    private int unannounced;
    private boolean wakeScheduled;
    private @Nullable StorageFailedException failure;

    LogAppender(CommitLog log, EventLoop loop, Metrics metrics) {
        this.log = log;
        this.loop = loop;
        this.appendedLsn = log.syncedLsn();
        this.completedLsn = appendedLsn;
        this.syncNanos = metrics.histogram("log_sync_nanos", "Duration of one write and sync");
        this.groupBatches = metrics.histogram("log_group_batches", "Batches in one sync");
        this.bytesSynced = metrics.counter("log_bytes_total", "Bytes synced");
        metrics.gauge("log_queue_bytes", "Bytes not yet synced", () -> queuedBytes);
    }

    /** Completes when the batch is durable, or with a {@link StorageFailedException} if that cannot be known. */
    public CompletionStage<Durable> append(WriteBatch batch) {
        Pending pending = new Pending(this, batch);
        if (failure != null) {
            pending.completeExceptionally(failure);
            return pending;
        }
        log.enqueue(pending);
        appendedLsn = pending.lsn;
        queuedBytes += pending.bytes;
        unsynced.add(pending);
        if (log.sleeps()) {
            announce();
        }
        return pending;
    }

    /** Woken by the first batch of a pass, the thread would sync that one alone while all others wait for the next sync. */
    private void announce() {
        if (++unannounced == WAKING_BATCHES) {
            unannounced = 0;
            log.wake();
        } else if (!wakeScheduled) {
            wakeScheduled = true;
            loop.execute(this::passEnded);
        }
    }

    private void passEnded() {
        wakeScheduled = false;
        unannounced = 0;
        log.wake();
    }

    /** Completes when everything that this loop has appended so far is durable. */
    public CompletionStage<Durable> barrier() {
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        if (completedLsn >= appendedLsn) {
            return CompletableFuture.completedFuture(new Durable(completedLsn));
        }
        Barrier barrier = new Barrier(appendedLsn, new CompletableFuture<>());
        barriers.add(barrier);
        return barrier.stage();
    }

    /** Of this loop's last batch. */
    public long appendedLsn() {
        return appendedLsn;
    }

    /** From any thread. */
    void synced(SyncedGroup group) {
        loop.execute(() -> complete(group));
    }

    private void complete(SyncedGroup group) {
        Check.state(group.lastLsn > completedLsn, "a group of the log completed out of order");
        completedLsn = group.lastLsn;
        long bytes = 0;
        for (Pending pending : unsynced) {
            if (pending.lsn > completedLsn) {
                break;
            }
            bytes += pending.bytes;
        }
        queuedBytes -= bytes;
        Check.state((completedLsn >= appendedLsn) == (queuedBytes == 0), "the queue of the log and its size disagree");
        log.completed(bytes);
        bytesSynced.add(bytes);
        if (group.counter == this) {
            syncNanos.record(group.nanos);
            groupBatches.record(group.batches);
        }
        Durable durable = new Durable(completedLsn);
        while (!unsynced.isEmpty() && unsynced.getFirst().lsn <= completedLsn) {
            unsynced.removeFirst().complete(durable);
        }
        while (!barriers.isEmpty() && barriers.getFirst().lsn <= completedLsn) {
            barriers.removeFirst().stage.complete(durable);
        }
    }

    /** From any thread. */
    void failed(StorageFailedException cause) {
        loop.execute(() -> {
            failure = cause;
            unsynced.forEach(pending -> pending.completeExceptionally(cause));
            unsynced.clear();
            barriers.forEach(barrier -> barrier.stage.completeExceptionally(cause));
            barriers.clear();
        });
    }
}
