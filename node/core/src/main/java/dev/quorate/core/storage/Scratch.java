package dev.quorate.core.storage;

import dev.quorate.core.model.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A queue on the disk, for work in progress that would take too much memory. It ends with the process. Make one call at a time, on the event loop, where the
 * stages complete too.
 */
public interface Scratch {
    /** Of a storage without a disk. */
    Scratch NONE = new Scratch() {
        @Override
        public CompletionStage<Boolean> append(List<Bytes> entry) {
            return CompletableFuture.completedFuture(false);
        }

        @Override
        public CompletionStage<List<Bytes>> take() {
            return CompletableFuture.failedFuture(new IllegalStateException("nothing was appended"));
        }

        @Override
        public void discard() {}
    };

    /** Completes with false if the disk does not take the entry. The earlier entries stay readable. */
    CompletionStage<Boolean> append(List<Bytes> entry);

    /** Removes the oldest entry. Completes exceptionally unless it reads exactly what was appended. */
    CompletionStage<List<Bytes>> take();

    /** Frees the space. No call may follow. */
    void discard();
}
