package dev.quorate.core.ring;

import dev.quorate.core.model.Bytes;

/** A committed state, as it is sent to a node that lacks it. */
public sealed interface RingUpdate {
    RingVersion version();

    /** The whole state. */
    record Full(RingState state) implements RingUpdate {
        @Override
        public RingVersion version() {
            return state.version();
        }
    }

    /** The difference to a former state that the node has. */
    record Incremental(RingDelta delta) implements RingUpdate {
        @Override
        public RingVersion version() {
            return delta.version();
        }
    }

    /** A whole state whose level is below {@link Feature#OLDEST_LEVEL}. Only earlier releases send it, and no node of this one adopts it (rules.md U7). */
    record BelowOldestLevel(RingVersion version, int level) implements RingUpdate {}

    /** The update that a peer has sent as a whole ring. */
    static RingUpdate whole(Bytes ring) {
        int level = RingCodec.levelIn(ring);
        return level < Feature.OLDEST_LEVEL
                ? new BelowOldestLevel(RingCodec.decodeStored(ring).version(), level)
                : new Full(RingCodec.decode(ring));
    }

    /**
     * The difference from one state of the ring to a later one: a few rows, nodes and moves instead of all of them. See
     * {@link RingCodec}.
     *
     * @param base the state to which it can be applied
     * @param version the resulting state
     */
    record RingDelta(RingVersion base, RingVersion version, Bytes changes) {}
}
