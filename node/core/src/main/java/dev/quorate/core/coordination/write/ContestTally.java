package dev.quorate.core.coordination.write;

import dev.quorate.core.coordination.quorum.WriteQuorum;
import dev.quorate.core.operation.Contest;
import org.jspecify.annotations.Nullable;

/**
 * Counts the owners that say whether they hold a rival of one conditional or plain write, by position in the key's row.
 * A write that is alone on a majority has missed no write that a majority had acknowledged. Confined to the
 * coordinator's event loop.
 */
final class ContestTally {
    private final int owners;
    private final int required;
    // One bit for each position.
    private final int indispensable;
    private int heard;
    private int alone;
    private boolean contested;
    private @Nullable WriteQuorum quorum;

    private ContestTally(int owners, int required, int indispensable) {
        this.owners = owners;
        this.required = required;
        this.indispensable = indispensable;
    }

    /** The others compare with what the coordinator sent, and a wiped owner gets the write back from it. So its own word is needed. */
    static ContestTally ofConditional(int owners, int required, int coordinatorPosition) {
        return new ContestTally(owners, required, 1 << coordinatorPosition);
    }

    /** A plain write is sent without siblings, so any majority can tell, and the answer need not wait for a slow disk of the coordinator. */
    static ContestTally ofPlain(int owners, int required) {
        return new ContestTally(owners, required, 0);
    }

    /** A joint write is alone only if a majority of the old owners says so too, and if it stays within one phase (rules.md H1). */
    ContestTally within(WriteQuorum ofWrite) {
        quorum = ofWrite;
        return this;
    }

    private boolean sufficeInPhase(int positions) {
        // The whole row judges a condition, also for a local quorum.
        return quorum == null || !quorum.isSuperseded() && quorum.includeOldMajority(positions, indispensable != 0);
    }

    /** @param contest UNKNOWN also if the owner did not store the write */
    void add(int position, Contest contest) {
        heard |= 1 << position;
        alone |= contest == Contest.ALONE ? 1 << position : 0;
        contested |= contest == Contest.CONTESTED;
    }

    Contest outcome() {
        if (contested) {
            return Contest.CONTESTED;
        }
        return (indispensable & ~alone) == 0 && Integer.bitCount(alone) >= required && sufficeInPhase(alone)
                ? Contest.ALONE
                : Contest.UNKNOWN;
    }

    /** Whether further answers could still make the write alone. */
    boolean isOpen() {
        return outcome() == Contest.UNKNOWN
                && (indispensable & heard & ~alone) == 0
                && Integer.bitCount(alone) + owners - Integer.bitCount(heard) >= required
                && sufficeInPhase(alone | ~heard);
    }
}
