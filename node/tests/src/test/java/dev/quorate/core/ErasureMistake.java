package dev.quorate.core;

/** Each leaves out one precaution around the erasure of a damaged span (rules.md R7). */
public enum ErasureMistake {
    R7_OWNED_SLOTS_DO_NOT_RECOVER,
    R7_RECEIVED_SLOTS_DO_NOT_RECOVER,
    R7_MOVES_GO_ON,
    R7_LEAVES_STAY_VALID,
    R7_AN_EARLIER_EXCHANGE_COUNTS,
    R7_ROUNDS_GO_ON,
    R7_THE_REMOVAL_IS_NOT_LOGGED,
    R7_THE_LOSS_IS_NOT_NOTED,
    R7_THE_ERASURE_DOES_NOT_WAIT_FOR_THE_SYNC
}
