package dev.quorate.core.consensus;

import dev.quorate.core.operation.WriteCommand;

/** What a client asks of a linearizable key. */
public sealed interface RegisterOperation {
    /** @param touchMillis 0 for a plain read */
    record ReadValue(long touchMillis) implements RegisterOperation {}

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

    /** Whether a full disk refuses it. */
    default boolean addsValue() {
        return false;
    }
}
