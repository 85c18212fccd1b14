package dev.quorate.core.version;

import dev.quorate.core.model.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Changes, merges and folds counters (rules.md N1 to N5, N8, N10, N11). It has no state. */
public final class CounterRules {
    /** A counter with this many shares gets no further one until collection has folded some. */
    public static final int MAX_SHARES = 1024;

    /** No coordinator takes the sum of the increments further from zero, so sixteen that know nothing of each other stay within 64 bits (rules.md N11). */
    public static final long MAX_INCREMENTS_SUM = 1L << 58;

    /** An expired share is stored this much longer, so that a delete also removes it for nodes whose clocks are behind (rules.md N5). */
    private static final int GRACE_SECONDS = 5;

    /**
     * One write to the shares of a counter. Below the level of bases, a put both deletes and adds.
     *
     * @param dot newly minted; it names the share if the write opens one
     * @param epoch the packed version of the coordinator's ring
     * @param expirySeconds applies only if the counter is absent; {@link Sibling#NO_EXPIRY} for none
     * @param ensuresExpiry whether it also applies to a counter that has no expiry
     */
    public record CounterWrite(
            boolean deletes, OptionalLong amount, Dot dot, long epoch, int expirySeconds, boolean ensuresExpiry) {}

    /** The state in a record, as a read sees it. */
    public static CounterState stateOf(@Nullable StoredRecord record, int nowSeconds) {
        CounterState state = record == null ? null : record.object().counter();
        return state == null ? CounterState.EMPTY : state.at(nowSeconds);
    }

    private static CounterState keptOf(@Nullable StoredRecord record, int droppableSeconds) {
        CounterState state = record == null ? null : record.object().counter();
        return state == null ? CounterState.EMPTY : state.keptAt(droppableSeconds - GRACE_SECONDS);
    }

    /** Whether an increment moves the sum of the increments towards zero, or keeps it within {@link #MAX_INCREMENTS_SUM}. */
    public boolean hasRoom(CounterState state, long amount) {
        long sum = state.increments();
        return amount == 0 || (amount > 0 ? sum <= MAX_INCREMENTS_SUM - amount : sum >= -MAX_INCREMENTS_SUM - amount);
    }

    /**
     * The record after a put or a delete, which deletes the known increments and replaces the base (rules.md N10).
     *
     * @param base with a newly minted dot, and the time from {@link LatestRules#timeOfWrite}
     * @param baseSeconds that time since 2020, so that a longest life outlasts every base that this one beats
     */
    public StoredRecord reset(
            @Nullable StoredRecord held, Key key, CounterBase base, int baseSeconds, int droppableSeconds) {
        CounterState next = delete(keptOf(held, droppableSeconds)).withBase(base);
        return recordOf(held, key, next, ownAfter(held, base.dot()), baseSeconds);
    }

    /** A write of a base opens no share, so only the own interval shows to its retry that the record was held since. Later writes keep that interval. */
    private StoredRecord.OwnInterval ownAfter(@Nullable StoredRecord held, Dot dot) {
        StoredRecord.OwnInterval own = held == null ? null : held.own();
        return own != null && own.boot() == dot.actor().boot() ? own : intervalFrom(dot);
    }

    private static StoredRecord.OwnInterval intervalFrom(Dot first) {
        return new StoredRecord.OwnInterval(first.actor().boot(), first.sequence());
    }

    private static StoredRecord recordOf(
            @Nullable StoredRecord held, Key key, CounterState state, StoredRecord.OwnInterval own, int seconds) {
        return new StoredRecord(
                key,
                state.toObject(held == null ? seconds : Math.max(seconds, writtenSeconds(held.object()))),
                own,
                held == null ? List.of() : held.hints());
    }

    /**
     * The record after a client's write to the shares. The caller checks the limits.
     *
     * @param droppableSeconds shares that expire later are kept; at most {@code nowSeconds}
     */
    public StoredRecord write(
            @Nullable StoredRecord held, Key key, CounterWrite write, int nowSeconds, int droppableSeconds) {
        CounterState state = keptOf(held, droppableSeconds);
        Dot name = write.dot();
        List<Tally.Share> open = openShares(state, held == null ? null : held.own(), name.actor());
        if (write.deletes()) {
            state = delete(state);
        }
        if (write.amount().isPresent()) {
            if (write.ensuresExpiry() && state.endSeconds() == Sibling.NO_EXPIRY) {
                state = expire(state, write);
            }
            int end = state.endSeconds();
            int expiry = end <= Math.max(nowSeconds, CounterState.ENDED) ? write.expirySeconds() : end;
            Tally.Share before = shareFor(expiry, open, state.deleted());
            state = add(state, before == null ? new Tally.Share(name, 0, 0, 0, expiry) : before, write, expiry);
        }
        Dot oldest = open.isEmpty() ? name : open.get(0).name();
        return recordOf(
                held, key, state, state.base() == null ? intervalFrom(oldest) : ownAfter(held, name), nowSeconds);
    }

    /** Of the shares that can be reused, it takes the one that expires last, and leaves the others for shorter lives. Null if a share must be opened. */
    private Tally.@Nullable Share shareFor(int expirySeconds, List<Tally.Share> open, Tally deleted) {
        Tally.Share best = null;
        for (Tally.Share share : open) {
            if (mayContinue(share, expirySeconds)) {
                return share;
            }
            if (mayReuse(share, deleted.contains(share), expirySeconds)
                    && (best == null || share.expirySeconds() > best.expirySeconds())) {
                best = share;
            }
        }
        return best;
    }

    private CounterState add(CounterState state, Tally.Share before, CounterWrite write, int expirySeconds) {
        // A merge would drop a share below the cut.
        long epoch =
                Math.max(write.epoch(), state.added().cutOf(before.cluster()).epoch());
        Tally.Share after = new Tally.Share(
                before.name(),
                before.count() + 1,
                before.total() + write.amount().getAsLong(),
                epoch,
                expirySeconds);
        boolean reused =
                before.expirySeconds() != expirySeconds && state.deleted().contains(before);
        return state.with(
                state.added().with(after), reused ? extend(state.deleted(), before, expirySeconds) : state.deleted());
    }

    /** The shares to which this process may add, oldest first: those that it has opened while it held the record without interruption. */
    public List<Tally.Share> openShares(CounterState state, StoredRecord.@Nullable OwnInterval own, Actor self) {
        Tally.Share first = openShare(state, own, self);
        return first == null ? List.of() : sharesFrom(first.name(), state);
    }

    /** The oldest share to which this process may add. Of any earlier one, a replica may have a later copy than this record (rules.md N2). */
    private Tally.@Nullable Share openShare(CounterState state, StoredRecord.@Nullable OwnInterval own, Actor self) {
        if (own == null || own.boot() != self.boot()) {
            return null;
        }
        List<Tally.Share> open = sharesFrom(new Dot(self, own.from()), state);
        return open.isEmpty() ? null : open.get(0);
    }

    /** The shares of that dot's actor, from its sequence number on. */
    private static List<Tally.Share> sharesFrom(Dot first, CounterState state) {
        List<Tally.Share> found = new ArrayList<>(1);
        for (Tally.Share share : state.added().shares()) {
            if (share.name().actor().equals(first.actor()) && share.name().sequence() >= first.sequence()) {
                found.add(share);
            }
        }
        return found;
    }

    /** Whether an increment with that expiry fits the open share. An increment that counts never changes its expiry (rules.md N5). */
    private boolean mayContinue(Tally.Share open, int expirySeconds) {
        return open.expirySeconds() == expirySeconds;
    }

    /**
     * Whether an open share may take an increment with another expiry, so that a counter does not fill up with its resets. All its increments must be
     * deleted. And it must not end before an older copy, which could then return without its delete (rules.md N5).
     */
    private boolean mayReuse(Tally.Share open, boolean deleted, int expirySeconds) {
        return deleted && open.expirySeconds() < expirySeconds && expirySeconds != Sibling.NO_EXPIRY;
    }

    /** The deleted copy of a reused share stays as long as the share, or its increments would count again (rules.md N5). */
    private Tally extend(Tally deleted, Tally.Share reused, int expirySeconds) {
        return deleted.with(reused.withExpiry(expirySeconds));
    }

    /**
     * Schedules a delete of the increments that have no expiry, and gives the base one. Adding them again with an expiry would count them twice if two
     * nodes did it (rules.md N8).
     */
    private CounterState expire(CounterState state, CounterWrite write) {
        SortedMap<Integer, Tally> delete = new TreeMap<>();
        delete.put(write.expirySeconds(), state.added().without(Tally.Share::expires));
        CounterBase base = state.base();
        return state.scheduling(delete)
                .withBase(base == null || base.expires() ? base : base.withExpiry(write.expirySeconds()));
    }

    /** Marks the known increments as deleted, so that two concurrent deletes remove them once (rules.md N3). */
    private CounterState delete(CounterState state) {
        return new CounterState(state.added(), state.added()).withBase(state.base());
    }

    /** Whether the record contains this process's write with that dot, because it was held without interruption since. */
    public boolean stillHolds(StoredRecord held, Dot dot) {
        StoredRecord.OwnInterval own = held.own();
        return own != null && own.boot() == dot.actor().boot() && own.from() <= dot.sequence();
    }

    /**
     * A merged record of a counter as it is stored: without expired shares. After the clock was set back, the merge may have brought an older copy of an
     * open share that was dropped as expired. That copy must not be continued, so all shares are closed then.
     *
     * @param held the record before the merge
     * @param node the number of this node
     */
    public StoredRecord toStore(@Nullable StoredRecord held, StoredRecord merged, int node, int nowSeconds) {
        CounterState state = Objects.requireNonNull(merged.object().counter());
        CounterState living = state.keptAt(nowSeconds - GRACE_SECONDS);
        CounterState before = held == null ? null : held.object().counter();
        StoredRecord.OwnInterval own = merged.own();
        boolean returned = own != null && before != null && hasReturned(living.added(), before.added(), node, own);
        if (!returned && living.equals(state)) {
            return merged;
        }
        return new StoredRecord(
                merged.key(), living.toObject(writtenSeconds(merged.object())), returned ? null : own, merged.hints());
    }

    /** Whether a merge has brought increments of an open share. Only this process adds to those, so it must have dropped them. */
    private boolean hasReturned(Tally merged, Tally before, int node, StoredRecord.OwnInterval own) {
        for (Tally.Share share : merged.shares()) {
            Actor actor = share.name().actor();
            if (actor.node() == node
                    && actor.boot() == own.boot()
                    && share.name().sequence() >= own.from()
                    && !before.contains(share)) {
                return true;
            }
        }
        return false;
    }

    /** Both must be counters. Returns {@code a}, or else {@code b}, itself if that one contains everything. */
    VersionedObject merge(VersionedObject a, VersionedObject b) {
        CounterState left = Objects.requireNonNull(a.counter());
        CounterState right = Objects.requireNonNull(b.counter());
        // A share that a sum contains would count twice (rules.md N4).
        CounterState merged = left.with(
                        left.added().union(right.added()).withoutFolded(),
                        left.deleted().union(right.deleted()).withoutFolded())
                .scheduling(right.scheduled())
                .withBase(CounterBase.winner(left.base(), right.base()));
        int seconds = Math.max(writtenSeconds(a), writtenSeconds(b));
        if (seconds == writtenSeconds(a) && merged.equals(left)) {
            return a;
        }
        return seconds == writtenSeconds(b) && merged.equals(right) ? b : merged.toObject(seconds);
    }

    /** The epoch below which that cluster should fold its shares, so that about half of {@code mostUnfolded} stay; 0 if it has no more than that limit. */
    public long wantedCut(VersionedObject object, int cluster, int mostUnfolded) {
        CounterState state = object.counter();
        if (state == null || state.added().shares().size() <= mostUnfolded) {
            return 0;
        }
        long[] epochs = state.added().shares().stream()
                .filter(new Tally.Cut(cluster, Long.MAX_VALUE)::covers)
                .mapToLong(Tally.Share::epoch)
                .sorted()
                .toArray();
        return epochs.length <= mostUnfolded ? 0 : epochs[epochs.length - 1 - mostUnfolded / 2] + 1;
    }

    /** The cut that a leader proposes. Every member has the ring of the floor, so no new share is below it (rules.md N4). */
    public long allowedCut(long wanted, long floor) {
        return Math.min(wanted, floor);
    }

    /** The part of a counter on which all members must agree before they fold. Increments above the cut and the base do not change it (rules.md N4). */
    public CounterState below(CounterState state, Tally.Cut cut) {
        SortedMap<Integer, Tally> scheduled = new TreeMap<>(state.scheduled());
        scheduled.replaceAll((seconds, increments) -> increments.below(cut));
        return new CounterState(state.added().below(cut), state.deleted().below(cut)).scheduling(scheduled);
    }

    /** The record of a counter with the shares below the cut added to their cluster's sum. */
    public StoredRecord fold(StoredRecord record, Tally.Cut cut) {
        CounterState state = Objects.requireNonNull(record.object().counter());
        CounterState folded = state.with(state.added().folded(cut), state.deleted());
        return new StoredRecord(
                record.key(), folded.toObject(writtenSeconds(record.object())), record.own(), record.hints());
    }

    private static int writtenSeconds(VersionedObject counter) {
        return counter.context().secondsOf(0);
    }
}
