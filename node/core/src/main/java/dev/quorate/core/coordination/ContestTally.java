package dev.quorate.core.coordination;

import dev.quorate.core.operation.Contest;
import org.jspecify.annotations.Nullable;

/** What the owners say about one conditional write, by position in the row. Confined to the coordinator's event loop. */
final class ContestTally {
    private final int owners;
    private final int required;
    // One bit for each position.
    private int heard;
    private int alone;
    private boolean contested;
    // The others compare with what the coordinator sent, and a wiped owner gets the write back from it. So its own word
    // is needed.
    private @Nullable Contest coordinator;

    ContestTally(int owners, int required) {
        this.owners = owners;
        this.required = required;
    }

    /** @param contest UNKNOWN also if the owner did not store the write */
    void add(int position, Contest contest, boolean ofCoordinator) {
        coordinator = ofCoordinator ? contest : coordinator;
        heard |= 1 << position;
        alone |= contest == Contest.ALONE ? 1 << position : 0;
        contested |= contest == Contest.CONTESTED;
    }

    Contest outcome() {
        if (contested) {
            return Contest.CONTESTED;
        }
        return coordinator == Contest.ALONE && Integer.bitCount(alone) >= required ? Contest.ALONE : Contest.UNKNOWN;
    }

    /** Whether further answers could still make the write alone. */
    boolean isOpen() {
        return outcome() == Contest.UNKNOWN
                && coordinator != Contest.UNKNOWN
                && Integer.bitCount(alone) + owners - Integer.bitCount(heard) >= required;
    }
}
