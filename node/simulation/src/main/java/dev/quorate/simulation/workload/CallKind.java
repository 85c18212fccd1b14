package dev.quorate.simulation.workload;

/** The rows of the table that says when a client may send a call a second time (limping.md K6). */
public enum CallKind {
    READ,
    /** A linearizable write whose context names a version. That version never returns, so at most one attempt is applied. */
    CONDITIONAL,
    /** Any other linearizable write. Another owner can only confirm it. */
    LINEARIZABLE,
    /** A write of the types latest and set. Each attempt has a window of time, so none can undo the caller's next write (rules.md T5, N9). */
    WINDOWED,
    /** A write of the types siblings and counter. Only the process that got the first attempt recognises a second one. */
    BOUND_TO_BOOT
}
