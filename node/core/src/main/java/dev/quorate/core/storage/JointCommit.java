package dev.quorate.core.storage;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.runtime.Watched;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Collects the batches of many records into one, so that a page costs one entry of the log. Until that is committed, storage does not show the records. So
 * it stays open only within one task of the loop, and is committed before any of them is read. Confined to the event loop.
 */
final class JointCommit {
    /** The log's queue does not count a batch before its commit, so it may exceed its limit for background work by this much. */
    private static final long MOST_BYTES = 512 << 10;

    /** More than the log needs to frame one change. */
    private static final int FRAMING_BYTES = 16;

    private final Storage storage;
    private final EventLoop loop;
    private WriteBatch joint = new WriteBatch();
    private CompletableFuture<Storage.Durable> durable = new CompletableFuture<>();
    private long bytes;
    // Null while the batch is empty.
    private @Nullable KeyHash highest;
    private boolean open;

    JointCommit(Storage storage, EventLoop loop) {
        this.storage = storage;
        this.loop = loop;
    }

    void during(Runnable changes) {
        boolean wasOpen = open;
        open = true;
        try {
            changes.run();
        } finally {
            open = wasOpen;
            flush();
        }
    }

    /** As {@link Storage#commit}, for the batch of one record. */
    CompletionStage<Storage.Durable> commit(KeyHash hash, WriteBatch batch) {
        if (!open) {
            return storage.commit(batch);
        }
        long added = bytesOf(batch);
        if (bytes + added > Math.min(MOST_BYTES, storage.largestBatchBytes() / 2)) {
            return commitAtOnce(batch);
        }
        joint.changes().addAll(batch.changes());
        bytes += added;
        highest = highest == null || highest.compareTo(hash) < 0 ? hash : highest;
        return durable;
    }

    /** The collected batches go first, since a later one may rely on an entry that they have written. */
    CompletionStage<Storage.Durable> commitAtOnce(WriteBatch batch) {
        flush();
        return storage.commit(batch);
    }

    /** Call before the record is read. The records of a page ascend, so reading the next one commits nothing. */
    void reveal(KeyHash hash) {
        if (highest != null && hash.compareTo(highest) <= 0) {
            flush();
        }
    }

    private void flush() {
        if (highest == null) {
            return;
        }
        WriteBatch full = joint;
        CompletableFuture<Storage.Durable> promised = durable;
        joint = new WriteBatch();
        durable = new CompletableFuture<>();
        bytes = 0;
        highest = null;
        Watched.whenComplete(storage.commit(full), loop, (done, failure) -> {
            if (failure != null) {
                promised.completeExceptionally(failure);
            } else if (done != null) {
                promised.complete(done);
            }
        });
    }

    private static long bytesOf(WriteBatch batch) {
        long sum = 0;
        for (WriteBatch.TableMutation change : batch.changes()) {
            Bytes value = change.value();
            sum += FRAMING_BYTES + change.key().length() + (value == null ? 0 : value.length());
        }
        return sum;
    }
}
