package dev.quorate.core.consensus;

import dev.quorate.core.model.Key;
import dev.quorate.core.operation.TransactionStep;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.version.Intent;
import org.jspecify.annotations.Nullable;

/** What a client asks of a linearizable key. */
public sealed interface RegisterOperation {
    /**
     * @param touchMillis 0 for a plain read
     * @param passesIntent whether its caller judges the intent of the state itself
     */
    record ReadValue(long touchMillis, boolean passesIntent) implements RegisterOperation {
        public ReadValue(long touchMillis) {
            this(touchMillis, false);
        }

        @Override
        public boolean waitsFor(Intent intent) {
            return !passesIntent;
        }
    }

    /**
     * A put, delete or increment.
     *
     * @param writer identifies the write across its attempts, or is 0 without a request id
     * @param inDoubt whether an earlier attempt may have been applied
     */
    record WriteValue(WriteCommand command, long writer, boolean inDoubt) implements RegisterOperation {
        @Override
        public boolean addsValue() {
            return !command.isDelete();
        }
    }

    /** A step of a transaction, on this key. */
    record ApplyStep(Key key, TransactionStep step) implements RegisterOperation {
        @Override
        public boolean addsValue() {
            return step.addsValue();
        }

        @Override
        public boolean waitsFor(Intent intent) {
            return step instanceof TransactionStep.Lock lock && !lock.run().equals(intent.run());
        }
    }

    /**
     * Has the state accepted unchanged, for the sake of one index.
     *
     * @param staleEntry is deleted unless the chosen state has it; null for a build, which stores all entries of the state
     */
    record CorrectIndex(Key key, int indexId, @Nullable Key staleEntry) implements RegisterOperation {
        @Override
        public boolean waitsFor(Intent intent) {
            return false;
        }

        @Override
        public boolean addsValue() {
            return staleEntry == null;
        }
    }

    /** Whether it leaves a key with this intent as it is, and has to be submitted again when the intent has gone (transactions.md M3). */
    default boolean waitsFor(Intent intent) {
        return true;
    }

    /** Whether it only wants a term, for an operation that follows. */
    default boolean preparesAhead() {
        return this instanceof ApplyStep take && take.step instanceof TransactionStep.Prepare;
    }

    /** Whether a full disk refuses it. */
    default boolean addsValue() {
        return false;
    }
}
