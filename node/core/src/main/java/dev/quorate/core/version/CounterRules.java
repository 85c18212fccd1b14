package dev.quorate.core.version;

import dev.quorate.core.model.Key;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Changes, merges and folds counters (rules.md N1 to N5). It has no state, and only the simulation overrides it, to plant a mistake. */
public class CounterRules {
    /** A counter with this many shares gets no further one until collection has folded some. */
    public static final int MAX_SHARES = 1024;

    /** An expired share is stored this much longer, so that a delete also removes it for nodes whose clocks are behind (rules.md N5). */
    private static final int GRACE_SECONDS = 5;

    /**
     * One write to a counter. A put both deletes and adds.
     *
     * @param dot newly minted; it names the share if the write opens one
     * @param epoch the packed version of the coordinator's ring
     * @param expirySeconds applies only if the counter is absent; {@link Sibling#NO_EXPIRY} for none
     */
    public record CounterWrite(boolean deletes, OptionalLong amount, Dot dot, long epoch, int expirySeconds) {}

    /** The state in a record, without expired shares. */
    public static CounterState stateOf(@Nullable StoredRecord record, int nowSeconds) {
        CounterState state = record == null ? null : record.object().counter();
        return state == null ? CounterState.EMPTY : state.at(nowSeconds);
    }

    /** The record after a client's write. The caller checks the limits. */
    public StoredRecord write(@Nullable StoredRecord held, Key key, CounterWrite write, int nowSeconds) {
        CounterState state = stateOf(held, nowSeconds - GRACE_SECONDS);
        Dot name = write.dot();
        Tally.Share open = openShare(state, held == null ? null : held.own(), name.actor());
        if (write.deletes()) {
            state = delete(state, write);
        }
        if (write.amount().isPresent()) {
            int end = state.endSeconds();
            int expiry = end <= Math.max(nowSeconds, CounterState.ENDED) ? write.expirySeconds() : end;
            Tally.Share before =
                    open != null && mayContinue(open, expiry) ? open : new Tally.Share(name, 0, 0, 0, expiry);
            // A merge would drop a share below the cut.
            long epoch = Math.max(
                    write.epoch(), state.added().cutOf(before.cluster()).epoch());
            open = new Tally.Share(
                    before.name(),
                    before.count() + 1,
                    before.total() + write.amount().getAsLong(),
                    epoch,
                    expiry);
            state = new CounterState(state.added().with(open), state.deleted());
        }
        Dot own = open == null ? name : open.name();
        return new StoredRecord(
                key,
                state.toObject(held == null ? nowSeconds : Math.max(nowSeconds, writtenSeconds(held.object()))),
                new StoredRecord.OwnInterval(own.actor().boot(), own.sequence()),
                held == null ? List.of() : held.hints());
    }

    /** The share to which this process may add. Of any other, a replica may have a later copy than this record (rules.md N2). */
    public Tally.@Nullable Share openShare(CounterState state, StoredRecord.@Nullable OwnInterval own, Actor self) {
        return own == null || own.boot() != self.boot() ? null : state.added().share(new Dot(self, own.from()));
    }

    /** Whether an increment with that expiry fits the open share. All copies of a share must expire together (rules.md N5). */
    protected boolean mayContinue(Tally.Share open, int expirySeconds) {
        return open.expirySeconds() == expirySeconds;
    }

    /** Marks the known increments as deleted, so that two concurrent deletes remove them once (rules.md N3). */
    protected CounterState delete(CounterState state, CounterWrite write) {
        return new CounterState(state.added(), state.added());
    }

    /** Whether the record contains this process's write with that dot, because it was held without interruption since. */
    public boolean stillHolds(StoredRecord held, Dot dot) {
        StoredRecord.OwnInterval own = held.own();
        return own != null && own.boot() == dot.actor().boot() && own.from() <= dot.sequence();
    }

    /** Returns the record itself unless it is a counter with expired shares. */
    public StoredRecord withoutExpired(StoredRecord record, int nowSeconds) {
        CounterState state = record.object().counter();
        if (state == null) {
            return record;
        }
        CounterState living = state.at(nowSeconds - GRACE_SECONDS);
        if (living.equals(state)) {
            return record;
        }
        // An older copy of an expired share may return if the clock is set back, and must not be open then.
        StoredRecord.OwnInterval own = record.own();
        boolean staysOpen = own != null
                && living.added().shares().stream()
                        .map(Tally.Share::name)
                        .anyMatch(name -> name.actor().boot() == own.boot() && name.sequence() == own.from());
        return new StoredRecord(
                record.key(), living.toObject(writtenSeconds(record.object())), staysOpen ? own : null, record.hints());
    }

    /** Both must be counters. Returns {@code a}, or else {@code b}, itself if that one contains everything. */
    VersionedObject merge(VersionedObject a, VersionedObject b) {
        CounterState left = Objects.requireNonNull(a.counter());
        CounterState right = Objects.requireNonNull(b.counter());
        CounterState merged = new CounterState(
                withoutFolded(left.added().union(right.added())),
                withoutFolded(left.deleted().union(right.deleted())));
        int seconds = Math.max(writtenSeconds(a), writtenSeconds(b));
        if (seconds == writtenSeconds(a) && merged.equals(left)) {
            return a;
        }
        return seconds == writtenSeconds(b) && merged.equals(right) ? b : merged.toObject(seconds);
    }

    /** Drops the shares that a sum contains (rules.md N4). */
    protected Tally withoutFolded(Tally tally) {
        return tally.sums().isEmpty()
                ? tally
                : tally.without(share -> tally.cutOf(share.cluster()).covers(share));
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

    /** The part of a counter on which all members must agree before they fold. Increments above the cut do not change it (rules.md N4). */
    public CounterState below(CounterState state, Tally.Cut cut) {
        return new CounterState(state.added().below(cut), state.deleted().below(cut));
    }

    /** Whether a member that vouches for a cut closes its open share below it. Continued, that share would count twice (rules.md N4). */
    public boolean closesShare(boolean secondQuestion) {
        return secondQuestion;
    }

    /** The record of a counter with the shares below the cut added to their cluster's sum. */
    public StoredRecord fold(StoredRecord record, Tally.Cut cut) {
        CounterState state = Objects.requireNonNull(record.object().counter());
        CounterState folded = new CounterState(state.added().folded(cut), state.deleted());
        return new StoredRecord(
                record.key(), folded.toObject(writtenSeconds(record.object())), record.own(), record.hints());
    }

    private static int writtenSeconds(VersionedObject counter) {
        return counter.context().secondsOf(0);
    }
}
