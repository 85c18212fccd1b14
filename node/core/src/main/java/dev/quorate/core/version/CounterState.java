package dev.quorate.core.version;

import dev.quorate.core.model.ByteWriter;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Decimal;
import java.math.BigInteger;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a counter: all increments that a replica knows, those of them that were deleted, and the base (rules.md N1). It is stored as one
 * sibling with a fixed dot, whose value has these contents. All else in that sibling follows from them, so equal states are equal siblings.
 *
 * @param scheduled by second since 2020: increments without an expiry of their own, which count as deleted from then on (rules.md N8)
 * @param base null until a put or a delete has written one (rules.md N10)
 */
public record CounterState(
        Tally added,
        Tally deleted,
        SortedMap<Integer, Tally> scheduled,
        @Nullable CounterBase base) {
    public static final CounterState EMPTY = new CounterState(Tally.EMPTY, Tally.EMPTY);

    /** No node has this number. */
    static final Dot DOT = new Dot(new Actor(0, Integer.MAX_VALUE, 'c'), 1);

    /** The expiry of an empty base, and of a counter in which nothing counts. It has passed on every clock. */
    static final int ENDED = 1;

    /** Precedes the base, in place of the second of a scheduled delete. A release that knows no bases refuses it, and so shows no wrong value. */
    private static final int BASE_FOLLOWS = 0;

    public CounterState(Tally added, Tally deleted) {
        this(added, deleted, Collections.emptySortedMap(), null);
    }

    /** The sum of the undeleted increments. What has expired counts, so call {@link #at} first. */
    public long increments() {
        return added.total() - deleted.total();
    }

    /** The base plus the {@link #increments}. Concurrent increments can take it beyond 64 bits. */
    public BigInteger exactValue() {
        BigInteger increments = BigInteger.valueOf(increments());
        return base == null ? increments : increments.add(BigInteger.valueOf(base.number()));
    }

    /** The number of 64 bits that is nearest to the {@link #exactValue}. */
    public long value() {
        BigInteger exact = exactValue();
        if (Decimal.fits(exact)) {
            return exact.longValue();
        }
        return exact.signum() > 0 ? Long.MAX_VALUE : Long.MIN_VALUE;
    }

    /** When the base and the last undeleted increment have expired. */
    public int endSeconds() {
        return Math.max(incrementsEndSeconds(), base == null ? ENDED : base.expirySeconds());
    }

    private int incrementsEndSeconds() {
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

    /** The state as a read sees it then. Never store it: an empty base wins over its other copies, so one fast clock would end it for all nodes. */
    public CounterState at(int nowSeconds) {
        CounterState kept = keptAt(nowSeconds);
        return base != null && base.expirySeconds() <= nowSeconds ? kept.withBase(base.withExpiry(ENDED)) : kept;
    }

    /** The state without the shares that have expired by then, and with the deletes that were scheduled until then. An expired base stays. */
    CounterState keptAt(int nowSeconds) {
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

    /** The state with only these shares, such a base, and all deletes. A delete needs the increments that it cancels, so those stay. */
    public CounterState withOnly(Predicate<Tally.Share> kept, Predicate<CounterBase> keptBase) {
        Tally part = new Tally(added.shares().stream().filter(kept).toList(), List.of()).union(deleted);
        for (Tally later : scheduled.values()) {
            part = part.union(later);
        }
        return new CounterState(
                part.withoutFolded(), deleted, scheduled, base != null && keptBase.test(base) ? base : null);
    }

    CounterState withBase(@Nullable CounterBase other) {
        return new CounterState(added, deleted, scheduled, other);
    }

    /** With other tallies. What they have deleted does not stay scheduled, so a counter does not fill up with scheduled deletes. */
    CounterState with(Tally otherAdded, Tally otherDeleted) {
        if (scheduled.isEmpty()) {
            return new CounterState(otherAdded, otherDeleted, scheduled, base);
        }
        SortedMap<Integer, Tally> left = new TreeMap<>(scheduled);
        left.replaceAll((seconds, increments) -> increments.withoutFolded().beyond(otherDeleted));
        left.values().removeIf(Tally::isEmpty);
        return new CounterState(otherAdded, otherDeleted, left, base);
    }

    /** With these scheduled deletes too. */
    CounterState scheduling(Map<Integer, Tally> deletes) {
        if (deletes.isEmpty()) {
            return this;
        }
        SortedMap<Integer, Tally> all = new TreeMap<>(scheduled);
        deletes.forEach((seconds, increments) -> all.merge(seconds, increments, Tally::union));
        return new CounterState(added, deleted, all, base).with(added, deleted);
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
        if (base != null) {
            out.varint(BASE_FOLLOWS);
            base.writeTo(out);
        }
        return VersionedObject.ofCounter(
                CausalContext.EMPTY.withInterval(DOT.actor(), 1, 1, writtenSeconds),
                new Sibling(DOT, hybridTime(), Sibling.Content.COUNTER, out.bytes(), endSeconds()),
                this);
    }

    /** The time of the base, which is also that of the sibling, so that the hybrid clocks of replicas follow it; 0 without a base. */
    long hybridTime() {
        return base == null ? 0 : base.hybridTime();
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
        CounterBase base = null;
        while (base == null && reader.remaining() > 0) {
            int seconds = (int) reader.varintBetween(0, Sibling.NO_EXPIRY - 1, "second of a scheduled delete");
            if (seconds == BASE_FOLLOWS) {
                base = CounterBase.read(reader);
            } else if (seconds > (scheduled.isEmpty() ? ENDED : scheduled.lastKey())) {
                scheduled.put(seconds, Tally.read(reader));
            } else {
                throw reader.malformed("scheduled deletes out of order");
            }
        }
        reader.end();
        return new CounterState(added, deleted, scheduled, base);
    }
}
