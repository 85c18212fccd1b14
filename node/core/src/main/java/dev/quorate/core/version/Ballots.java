package dev.quorate.core.version;

import dev.quorate.core.model.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The ballots in the record of a linearizable key; 0 where it has none. Each is the sequence number of a sibling with a reserved actor, whose interval
 * covers all lower ballots. So the ordinary merge keeps the higher of each, and promises move with the data (consensus.md P1).
 */
public record Ballots(long promised, long accepted) {
    public static final Ballots NONE = new Ballots(0, 0);

    /** A term is a multiple of this, and its accepts use the numbers up to the next one. */
    public static final int TERM_LENGTH = 1024;

    static final Actor PROMISED = new Actor(0, Integer.MAX_VALUE, 0x11);
    static final Actor ACCEPTED = new Actor(0, Integer.MAX_VALUE, 0x12);

    public static Ballots of(@Nullable VersionedObject object) {
        return object == null
                ? NONE
                : new Ballots(
                        Math.max(0, object.context().highest(PROMISED)),
                        Math.max(0, object.context().highest(ACCEPTED)));
    }

    /** Whether the object is the record of a linearizable key. */
    public static boolean areIn(VersionedObject object) {
        Sibling[] siblings = object.siblingArray();
        return siblings.length > 0 && siblings[0].dot().actor().compareTo(PROMISED) == 0;
    }

    public static long termOf(long ballot) {
        return ballot - ballot % TERM_LENGTH;
    }

    /** The object of a prepare. It has no time, so the promises of two rivals for one term are equal. */
    public static VersionedObject promise(long term) {
        Sibling promise = new Sibling(new Dot(PROMISED, term), 0, Sibling.Content.TOMBSTONE, Bytes.EMPTY);
        return new VersionedObject(CausalContext.EMPTY.withInterval(PROMISED, 1, term, 0), new Sibling[] {promise});
    }

    /** Whether these ballots of an owner are a vote for the state with that ballot. Below a higher promise, the owner has only stored it (consensus.md P6). */
    public boolean confirm(long ballot) {
        return accepted == ballot && promised <= ballot;
    }

    public long highest() {
        return Math.max(promised, accepted);
    }
}
