package dev.quorate.core.transfer;

import dev.quorate.core.model.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The transfer of one slot as this node sees it, for operators.
 *
 * @param moveId 0 for a purge
 * @param from the old owner; null for a purge
 * @param to the new owner; null for a purge
 * @param keys records sent so far by the old owner; stored so far by the new one; left of a purge
 * @param bytes sent so far by the old owner; fetched so far by an added one
 * @param keysLeft records that may still have to be sent, as far as known
 * @param millisLeft estimated from the pace so far; -1 if unknown
 * @param problem why it does not go on; empty if it does
 */
public record TransferStatus(
        int slot,
        long moveId,
        int attempt,
        @Nullable NodeId from,
        @Nullable NodeId to,
        State state,
        long keys,
        long bytes,
        long keysLeft,
        long millisLeft,
        String problem) {
    /** The step of the transfer. */
    public enum State {
        /** It has to wait for its turn, or for the reason in {@code problem}. */
        WAITING,
        /** The old owner copies the slot, and serves it alone. */
        SCAN,
        /** The old owner also forwards changes, and compares once more. */
        SYNC,
        /** The receiver may become the owner at any moment. */
        FLIPPING,
        /** This node receives the slot. */
        RECEIVING,
        /** The slot has another owner; its data stays here for a while. */
        GONE,
        /** The remaining data of the slot is being deleted here. */
        PURGING
    }
}
