package dev.quorate.core.version;

import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The contents of a counter: all increments that a replica knows, and those of them that were deleted (rules.md N1). It is stored as one sibling with
 * a fixed dot, whose value is the tallies. All else in that sibling follows from them, so equal states are equal siblings.
 *
 * @param scheduled by second since 2020: increments without an expiry of their own, which count as deleted from then on (rules.md N8)
 */
public record CounterState(Tally added, Tally deleted, SortedMap<Integer, Tally> scheduled) {
    public static final CounterState EMPTY = new CounterState(Tally.EMPTY, Tally.EMPTY);

    /** No node has this number. */
    static final Dot DOT = new Dot(new Actor(0, Integer.MAX_VALUE, 'c'), 1);

    /** The expiry of a counter without undeleted increments. It has passed on every clock. */
    static final int ENDED = 1;

    public CounterState(Tally added, Tally deleted) {
        this(added, deleted, Collections.emptySortedMap());
    }

    /** Expired shares count, so call {@link #at} first. */
    public long value() {
        return added.total() - deleted.total();
    }

    /** When the last undeleted increment expires. */
    public int endSeconds() {
        int end = ENDED;
        Tally gone = deleted;
        for (Map.Entry<Integer, Tally> delete : scheduled.entrySet()) {
            Tally more = gone.union(delete.getValue()).withoutFolded();
            end = more.lastingCount() > gone.lastingCount() ? delete.getKey() : end;
            gone = more;
        }
        if (added.lastingCount() > gone.lastingCount()) {
            return Sibling.NO_EXPIRY;
        }
        for (Tally.Share share : added.shares()) {
            if (share.expires() && share.expirySeconds() > end && !deleted.contains(share)) {
                end = share.expirySeconds();
            }
        }
        return end;
    }

    /** The state without the shares that have expired by then, and with the deletes that were scheduled until then. */
    public CounterState at(int nowSeconds) {
        Predicate<Tally.Share> expired = share -> share.expirySeconds() <= nowSeconds;
        Tally gone = deleted.without(expired);
        for (Map.Entry<Integer, Tally> delete : scheduled.entrySet()) {
            gone = delete.getKey() <= nowSeconds ? gone.union(delete.getValue()).withoutFolded() : gone;
        }
        return with(added.without(expired), gone);
    }

    /** Whether it has each undeleted share of the other state in full. A sum proves nothing about a disk that was not asked before the folding. */
    public boolean hasSharesOf(CounterState other) {
        return added.hasSharesOf(other.added.beyond(other.deleted));
    }

    /** The state with only these shares, and all deletes. A delete needs the increments that it cancels, so those stay. */
    public CounterState withOnly(Predicate<Tally.Share> kept) {
        Tally part = new Tally(added.shares().stream().filter(kept).toList(), List.of()).union(deleted);
        for (Tally later : scheduled.values()) {
            part = part.union(later);
        }
        return new CounterState(part.withoutFolded(), deleted, scheduled);
    }

    /** With other tallies. What they have deleted does not stay scheduled, so a counter does not fill up with scheduled deletes. */
    CounterState with(Tally otherAdded, Tally otherDeleted) {
        if (scheduled.isEmpty()) {
            return new CounterState(otherAdded, otherDeleted);
        }
        SortedMap<Integer, Tally> left = new TreeMap<>(scheduled);
        left.replaceAll((seconds, increments) -> increments.withoutFolded().beyond(otherDeleted));
        left.values().removeIf(Tally::isEmpty);
        return new CounterState(otherAdded, otherDeleted, left);
    }

    /** With these scheduled deletes too. */
    CounterState scheduling(Map<Integer, Tally> deletes) {
        if (deletes.isEmpty()) {
            return this;
        }
        SortedMap<Integer, Tally> all = new TreeMap<>(scheduled);
        deletes.forEach((seconds, increments) -> all.merge(seconds, increments, Tally::union));
        return new CounterState(added, deleted, all).with(added, deleted);
    }

    /** @param writtenSeconds the time of the latest write, on which a bucket's longest life relies (rules.md E5) */
    public VersionedObject toObject(int writtenSeconds) {
        ByteWriter out = new ByteWriter(
                32 * (1 + added.shares().size() + deleted.shares().size()));
        added.writeTo(out);
        deleted.writeTo(out);
        scheduled.forEach((seconds, increments) -> {
            out.varint(seconds);
            increments.writeTo(out);
        });
        return VersionedObject.ofCounter(
                CausalContext.EMPTY.withInterval(DOT.actor(), 1, 1, writtenSeconds),
                new Sibling(DOT, 0, Sibling.Content.COUNTER, out.bytes(), endSeconds()),
                this);
    }

    /** @throws MalformedException unless {@link #toObject} wrote the bytes */
    static CounterState decode(Bytes bytes) {
        StrictReader reader = new StrictReader(bytes);
        Tally added = Tally.read(reader);
        Tally deleted = Tally.read(reader);
        if (reader.remaining() == 0) {
            return new CounterState(added, deleted);
        }
        SortedMap<Integer, Tally> scheduled = new TreeMap<>();
        for (int seconds = ENDED; reader.remaining() > 0; ) {
            seconds = (int) reader.varintBetween(seconds + 1L, Sibling.NO_EXPIRY - 1, "second of a scheduled delete");
            scheduled.put(seconds, Tally.read(reader));
        }
        return new CounterState(added, deleted, scheduled);
    }
}
