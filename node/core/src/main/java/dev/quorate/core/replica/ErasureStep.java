package dev.quorate.core.replica;

/** The precautions around the erasure of a damaged span (rules.md R7). The simulation leaves out one at a time, and expects a wrong answer. */
public enum ErasureStep {
    /** Owned slots answer no reads until they have been exchanged with all other owners. */
    RECOVER_SLOTS,
    /** A slot that is being received recovers when its move ends, since its old owner may have asked for that already. */
    RECOVER_RECEIVED_SLOTS,
    /** Moves of the slots copy again. */
    RESTART_MOVES,
    /** The leaves no longer claim the erased records. */
    INVALIDATE_LEAVES,
    /** An exchange that began before the erasure ends no recovery. */
    DISCOUNT_EXCHANGES,
    /** Rounds of consensus and reads under way do not outlive their records. */
    END_ROUNDS,
    /** A collection under way does not take the keys for unchanged. */
    LOG_REMOVAL,
    /** Keys without another replica read as damaged. */
    NOTE_LOSS,
    /** All this is durable before storage erases anything. */
    SYNC_FIRST
}
