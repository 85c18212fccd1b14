package dev.quorate.core.peer;

import dev.quorate.core.model.NodeId;

/** A node's report about a transfer, or about itself, for a voter to commit. */
public sealed interface MoveReport {
    /** The attempt is complete. */
    record Finished(int slot, long moveId, int attempt) implements MoveReport {}

    /** The attempt failed: the transfer has to begin again. */
    record Again(int slot, long moveId, int attempt) implements MoveReport {}

    /** A draining node has no data left. */
    record Left(NodeId node) implements MoveReport {}

    /** A collection waits for a floor above this packed version. The voter only takes note of it. */
    record FloorWanted(long above) implements MoveReport {}

    /** The result of a report. */
    enum ReportOutcome {
        /** The change is committed. */
        DONE,
        /** The attempt is not under way, or no longer. */
        NOT_UNDER_WAY,
        /** The node still owns slots, receives some, or votes. */
        NOT_DRAINED,
        /** Too many reports wait. Nothing was done. */
        OVERLOADED,
        /** Too few voters answered. Nothing was changed. */
        NO_VOTER_MAJORITY,
        /** Too few voters answered, and the change may have been made all the same. */
        UNKNOWN
    }
}
