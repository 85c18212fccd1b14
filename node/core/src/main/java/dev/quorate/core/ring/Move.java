package dev.quorate.core.ring;

import dev.quorate.core.model.Check;
import dev.quorate.core.model.NodeId;

/**
 * A planned or running transfer of one replica of a slot to another node.
 *
 * @param id unique in the ring, for ever
 * @param attempt grows whenever the transfer begins again, so that messages of an earlier attempt can be refused
 *     (rules.md A12)
 * @param position in the slot's row
 * @param sinceEpoch of the ring in which this attempt began
 * @param unsafe whether an operator accepted that a dead owner's successor counts although too few other owners are
 *     left to be sure that no acknowledged write is missed
 */
public record Move(
        long id,
        int attempt,
        MoveKind kind,
        int slot,
        int position,
        NodeId from,
        NodeId to,
        long sinceEpoch,
        boolean unsafe) {
    /** How the replica is transferred. */
    public enum MoveKind {
        /**
         * The old owner is alive and sends the data: it stays in the row until the new one has everything, and drives
         * the move (rules.md A12).
         */
        MOVE,
        /**
         * The old owner is dead. The new one is in the row from the beginning and takes writes, but answers no reads
         * until it has completed an exchange with every other owner (rules.md A18).
         */
        RECOVER,
        /**
         * The replicas are being raised. The new owner is in the row from the beginning, and copies from all old owners, of which {@code from} is
         * the first (rules.md H2).
         */
        GROW
    }

    /** A move that misses no acknowledged write. */
    public Move(long id, int attempt, MoveKind kind, int slot, int position, NodeId from, NodeId to, long sinceEpoch) {
        this(id, attempt, kind, slot, position, from, to, sinceEpoch, false);
    }

    public Move {
        Check.argument(!from.equals(to), "move %d from %s to itself", id, from);
    }

    /** The same move, begun again in the given epoch. */
    public Move again(long epoch) {
        return new Move(id, attempt + 1, kind, slot, position, from, to, epoch, unsafe);
    }
}
