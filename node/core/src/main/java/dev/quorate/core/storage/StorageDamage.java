package dev.quorate.core.storage;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The spans of hashes in {@link Table#DATA} whose blocks cannot be read (rules.md R7). Until a span is erased, each get or scan that needs its block
 * fails, and no older record answers in its place. A restart forgets the spans until they are met again.
 *
 * <p>Only the first event loop uses this port, for the whole node.
 */
public interface StorageDamage {
    /** For a storage that has no blocks. */
    StorageDamage NONE = new StorageDamage() {
        @Override
        public void watch(Runnable listener) {}

        @Override
        public HashSpans found() {
            return HashSpans.NONE;
        }

        @Override
        public CompletionStage<Void> erase(HashSpans permitted) {
            return CompletableFuture.completedFuture(null);
        }
    };

    /** The listener runs as a task of the loop after {@link #found} has grown. */
    void watch(Runnable listener);

    /** The spans that any get, scan or merge has met, and that are not erased yet. */
    HashSpans found();

    /**
     * Durably removes the records of the damaged blocks within {@code permitted}, and all older records of their keys. Records that are older than such
     * a block and lie in its span may go too. Newer records stay, and no other table changes.
     *
     * <p>What cannot be erased now, as on a full disk, stays in {@link #found}.
     */
    CompletionStage<Void> erase(HashSpans permitted);
}
