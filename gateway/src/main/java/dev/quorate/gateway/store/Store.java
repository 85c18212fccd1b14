package dev.quorate.gateway.store;

import dev.quorate.sdk.Absence;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What steps need of the cluster. Futures may complete on any thread. They fail with the SDK's exceptions or with refusals, and no call throws. */
public interface Store {
    /** What a linearizable read has found. */
    interface Read {
        /** Null if the key is absent. */
        @Nullable
        Value value();

        /** It grows with each write, and is 0 for an absent key. */
        long version();

        /** Null if the key is present, and in a cluster below level 12. */
        @Nullable
        Absence absence();

        /** By the clock of the node that decided the read. */
        long timeMillis();

        /**
         * Writes on the condition that the key was not written since it was read.
         *
         * @param next null to delete the key, which then was present
         */
        CompletableFuture<Written> replace(@Nullable Value next, Duration timeout);
    }

    /**
     * What a transaction does to one key. It has a condition, a change, or both.
     *
     * @param read the key must still be as it was read, and must not even have come and gone since; null for no condition
     * @param next if it changes the key: null to delete it
     */
    record Action(
            Key key,
            @Nullable Read read,
            boolean changes,
            @Nullable Value next) {}

    /** The answers to a write that say for certain what became of it, and that a step can act on. */
    sealed interface Written {}

    enum Decided implements Written {
        STORED,
        /** Another write came first, or the level of the cluster is rising. This one will never be applied. */
        CONFLICT
    }

    /** Nothing was written, because a key and its value together exceed this limit. */
    record TooLarge(int recordLimitBytes) implements Written {}

    CompletableFuture<Read> read(Key key, Duration timeout);

    /** What different keys held at one moment, in their order. */
    CompletableFuture<List<Read>> readAtomically(List<Key> keys, Duration timeout);

    /** Applies all actions at one moment, or none. Each has another key. */
    CompletableFuture<Written> commit(List<Action> actions, Duration timeout);

    /** Whether any node answers. A refusal counts too, unless that node is starting or stopping. */
    CompletableFuture<Boolean> probe(Duration timeout);
}
