package dev.quorate.core.scaling;

/**
 * A condition that keeps nodes from leaving.
 *
 * @param holdsJoins whether it keeps nodes from joining too
 * @param because in words for operators
 */
public record Hold(HoldReason reason, boolean holdsJoins, String because) {
    /** The published reasons. */
    public enum HoldReason {
        OFF,
        CHANGES_STAGED,
        TRANSFERS_PAUSED,
        VOTERS_DOWN,
        WORK_UNKNOWN,
        NODE_DOWN,
        RECOVERING,
        HINTS_WAIT,
        PLACEMENT,
        DISK
    }
}
