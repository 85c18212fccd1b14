package dev.quorate.core.version;

import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import java.util.function.Predicate;

/**
 * The contents of a counter: all increments that a replica knows, and those of them that were deleted (rules.md N1). It is stored as one sibling with
 * a fixed dot, whose value is the two tallies. All else in that sibling follows from them, so equal states are equal siblings.
 */
public record CounterState(Tally added, Tally deleted) {
    public static final CounterState EMPTY = new CounterState(Tally.EMPTY, Tally.EMPTY);

    /** No node has this number. */
    static final Dot DOT = new Dot(new Actor(0, Integer.MAX_VALUE, 'c'), 1);

    /** The expiry of a counter without undeleted increments. It has passed on every clock. */
    static final int ENDED = 1;

    /** Expired shares count, so call {@link #at} first. */
    public long value() {
        return added.total() - deleted.total();
    }

    /** When the last undeleted increment expires. */
    public int endSeconds() {
        if (added.lastingCount() > deleted.lastingCount()) {
            return Sibling.NO_EXPIRY;
        }
        int end = ENDED;
        for (Tally.Share share : added.shares()) {
            if (share.expires() && share.expirySeconds() > end) {
                Tally.Share gone = deleted.share(share.name());
                end = gone != null && gone.count() >= share.count() ? end : share.expirySeconds();
            }
        }
        return end;
    }

    /** The state without the shares that have expired by then. */
    public CounterState at(int nowSeconds) {
        Predicate<Tally.Share> expired = share -> share.expirySeconds() <= nowSeconds;

        return new CounterState(added.without(expired), deleted.without(expired));
    }

    /** @param writtenSeconds the time of the latest write, on which a bucket's longest life relies (rules.md E5) */
    public VersionedObject toObject(int writtenSeconds) {
        ByteWriter out = new ByteWriter(
                32 * (1 + added.shares().size() + deleted.shares().size()));
        added.writeTo(out);
        deleted.writeTo(out);
        return VersionedObject.ofCounter(
                CausalContext.EMPTY.withInterval(DOT.actor(), 1, 1, writtenSeconds),
                new Sibling(DOT, 0, Sibling.Content.COUNTER, out.bytes(), endSeconds()),
                this);
    }

    /** @throws MalformedException unless {@link #toObject} wrote the bytes */
    static CounterState decode(Bytes bytes) {
        StrictReader reader = new StrictReader(bytes.unsafeArray(), 0, bytes.length());
        CounterState state = new CounterState(Tally.read(reader), Tally.read(reader));
        reader.end();
        return state;
    }
}
