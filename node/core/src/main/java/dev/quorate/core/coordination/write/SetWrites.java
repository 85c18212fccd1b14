package dev.quorate.core.coordination.write;

import dev.quorate.core.coordination.quorum.AnswerSize;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.operation.AttemptWindow;
import dev.quorate.core.operation.Failure;
import dev.quorate.core.operation.Mutation;
import dev.quorate.core.operation.WriteCommand;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.ReplicationConfig;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.runtime.HybridClock;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.RepetitionMarks;
import dev.quorate.core.version.SetRules;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionRules;
import dev.quorate.core.version.VersionedObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes in buckets of the type set. Each item is a sibling with a dot of its own. A write supersedes the siblings that
 * this node has seen of the items that it names, so an add wins over a concurrent removal. Confined to the event loop.
 */
final class SetWrites implements WriteSemantics {
    private final LocalReplica local;
    private final VersionRules versions;
    private final DotMint mint;
    private final AnswerSize sizes;
    private final WindowCheck windows;
    private final OpenOffers offers;
    private final Metrics.Counter setsFull;
    private final Metrics.Counter marksDisplaced;
    private final Metrics.Counter repetitionsRefused;

    SetWrites(LocalReplica local, DotMint mint, AnswerSize sizes, WindowCheck windows, OpenOffers offers) {
        this.offers = offers;
        this.local = local;
        this.versions = local.versions();
        this.mint = mint;
        this.sizes = sizes;
        this.windows = windows;
        Metrics metrics = local.node().metrics();
        this.setsFull = metrics.counter("set_adds_refused_total", "Adds refused: the set is full");
        this.marksDisplaced = metrics.counter(
                "set_marks_displaced_total", "Repeated writes that made a set forget an earlier repetition");
        this.repetitionsRefused = metrics.counter(
                "set_repetitions_refused_total", "Repeated writes refused: the set has too many recent marks");
    }

    @Override
    public boolean isOffered(WriteCommand command, Bucket.BlindWrites policy) {
        return true;
    }

    @Override
    public boolean onlyRemoves(WriteCommand command) {
        return command.isDelete()
                || command.mutation() instanceof Mutation.SetUpdate update
                        && update.add().isEmpty();
    }

    /** True for a removal of items, and for a delete of the whole set. */
    @Override
    public boolean readsFirst(WriteCommand command) {
        return command.mutation() instanceof Mutation.SetUpdate update
                ? !update.remove().isEmpty()
                : command.mutation() == null;
    }

    /** Even an add supersedes the expired items, and this node may have missed a touch that extended their lives. A full set grants them no grace. */
    @Override
    public boolean needsOtherOwners(WriteCommand command, StoredRecord held) {
        VersionedObject set = held.object();
        int added = command.mutation() instanceof Mutation.SetUpdate update
                ? update.add().size()
                : 0;
        // The other half is for the adds that wait for their partners.
        boolean mayFill = set.siblingCount() + added > Mutation.SetUpdate.MAX_ITEMS / 2
                || set.valueBytes() + command.payloadBytes() > maxBytes() / 2;
        int nowSeconds = local.nowSeconds();
        return hasExpiredBy(set, mayFill ? nowSeconds : droppableSeconds(held, nowSeconds, Long.MAX_VALUE));
    }

    private static boolean hasExpiredBy(VersionedObject set, int seconds) {
        return set.siblings().stream().anyMatch(item -> item.expirySeconds() <= seconds);
    }

    /** No touch of an item that has expired by then is under way any more, here or in a linked cluster (rules.md N6). */
    private int droppableSeconds(StoredRecord held, int nowSeconds, long beganMillis) {
        // Only a set with an item to drop makes the links ask.
        boolean asksLinks = local.node().ring().state().allows(Feature.CONFIRMED_ARRIVALS)
                && hasExpiredBy(held.object(), nowSeconds - SetRules.GRACE_SECONDS);
        return (asksLinks ? local.marks().arrivedUntil(held, nowSeconds, beganMillis) : nowSeconds)
                - SetRules.GRACE_SECONDS;
    }

    /** Without a window, a second copy could come after the client has given up and removed the item. */
    @Override
    public boolean needsAllMarks(WriteCommand command) {
        return command.window() != null;
    }

    /** An attempt between the found one and this one may wait in hints. Only a second copy could void it, and would undo a removal (rules.md O14). */
    @Override
    public boolean mayMissLaterCopy(WriteCommand command) {
        return command.attempt() > 2 && callOf(command) != Sibling.NO_CALL && !onlyRemoves(command);
    }

    @Override
    public void build(
            WriteCommand command, @Nullable StoredRecord held, CausalContext seen, int expirySeconds, Outcome outcome) {
        AttemptWindow window = command.window();
        long call = callOf(command);
        CausalContext known = held == null ? CausalContext.EMPTY : held.object().context();
        // Whatever this node's clock says, an attempt is late once the set shows its repetition.
        long firstValidTime = call == Sibling.NO_CALL ? 0 : RepetitionMarks.lastVoidTime(known, call) + 1;
        long neededTime = Math.max(local.hybridClock().next(), firstValidTime);
        Failure outside = windows.objectionTo(window, neededTime);
        if (outside != null) {
            outcome.refused(outside);
            return;
        }
        long time = WindowCheck.timeIn(window, neededTime);
        List<Sibling> written = new ArrayList<>();
        Predicate<Bytes> superseded = item -> true;
        if (command.mutation() instanceof Mutation.SetUpdate update) {
            update.expiriesWithin(expirySeconds)
                    .forEach((item, end) -> written.add(Sibling.item(mint.mint(), time, item, end, call)));
            Set<Bytes> named = new TreeSet<>(update.add());
            named.addAll(update.remove());
            superseded = named::contains;
        }
        if (written.isEmpty()) {
            written.add(new Sibling(mint.mint(), time, Sibling.Content.TOMBSTONE, Bytes.EMPTY));
        }
        // The owners that did not answer may have a touch of an item that seems to have expired (rules.md N6).
        int droppable = held == null || outcome.hasMissedMajority()
                ? 0
                : droppableSeconds(held, local.lifetimes().droppableSeconds(held), outcome.beganMillis());
        int nowSeconds = local.nowSeconds();
        StoredRecord record = versions.updateSet(held, command.key(), written, superseded, nowSeconds, droppable);
        boolean isExempt =
                onlyRemoves(command) || command.allowsOversize() && sizes.fits(record.object(), command.key());
        String excess = isExempt ? null : excessWithOffers(held, record);
        if (excess != null && droppable < nowSeconds) {
            // Items whose expiry is not confirmed stay only while the set has room for them.
            record = versions.updateSet(held, command.key(), written, superseded, nowSeconds, nowSeconds);
            excess = excessWithOffers(held, record);
        }
        if (excess != null) {
            setsFull.increment();
            outcome.refused(SizeRefusals.full("the set would have " + excess
                    + ". Nothing was written: remove items, or spread them over several keys"));
            return;
        }
        if (window != null && window.afterMillis() != 0 && call != Sibling.NO_CALL) {
            if (!RepetitionMarks.hasRoomFor(
                    offers.unitedWith(local.keyspace().hash(command.key()), known), call, nowSeconds)) {
                outcome.refused(tooManyRepetitions());
                return;
            }
            record = voidEarlierAttempts(record, call, window);
        }
        outcome.built(record, written.get(written.size() - 1).dot(), CausalContext.EMPTY);
    }

    /**
     * Only attempts with windows can be told apart by their times. The added items count too, since a client may use a request id again for another write,
     * whose repetition must not void those of the first.
     */
    private long callOf(WriteCommand command) {
        if (command.window() == null || command.requestId().isEmpty()) {
            return Sibling.NO_CALL;
        }
        long call = local.keyspace().plainHash(new Key(0, command.requestId())).low();
        if (command.mutation() instanceof Mutation.SetUpdate update) {
            for (Bytes item : update.add()) {
                call = 31 * call + local.keyspace().plainHash(new Key(0, item)).high();
            }
        }
        return call == Sibling.NO_CALL ? 1 : call;
    }

    /** An earlier attempt may have added its items on a node that has not sent them yet. No later removal would see those (rules.md N9). */
    private StoredRecord voidEarlierAttempts(StoredRecord record, long call, AttemptWindow window) {
        if (RepetitionMarks.count(record.object().context()) >= RepetitionMarks.KEPT) {
            marksDisplaced.increment();
        }
        long lastVoidTime = HybridClock.ofMillis(window.afterMillis() + 1) - 1;
        return versions.merge(record, record.key(), RepetitionMarks.of(call, lastVoidTime, local.nowSeconds()));
    }

    /** Without a mark, the earlier attempts may still take effect. The failure is one that no SDK repeats. */
    private Failure tooManyRepetitions() {
        repetitionsRefused.increment();
        return Failure.of(Failure.Kind.OUTCOME_UNKNOWN)
                .with("node", local.node().self())
                .with(
                        "cause",
                        "this is a retry, and " + RepetitionMarks.MOST_RECENT
                                + " writes of the set were repeated within " + RepetitionMarks.RECENT.toSeconds()
                                + " s, which is the limit. Make the call again");
    }

    /** The adds that wait for their partners count too, or one client could exceed the limits with many at once. */
    private @Nullable String excessWithOffers(@Nullable StoredRecord held, StoredRecord built) {
        VersionedObject set = built.object();
        String excess = excess(held, set);
        if (excess != null
                || held != null
                        && set.siblingCount() <= held.object().siblingCount()
                        && set.valueBytes() <= held.object().valueBytes()) {
            return excess;
        }
        KeyHash hash = local.keyspace().hash(built.key());
        return offers.mayExceed(hash, set, Mutation.SetUpdate.MAX_ITEMS, maxBytes())
                ? excess(held, offers.mergedInto(hash, set))
                : null;
    }

    /** As much as the siblings of an ordinary key may take. */
    private long maxBytes() {
        ReplicationConfig config = local.config();
        return Math.min(
                (long) config.maxSiblings() * config.maxRecordBytes(),
                Math.max(
                        config.maxRecordBytes(),
                        config.maxAnswerBytes() - AnswerSize.overheadBytes(Mutation.SetUpdate.MAX_ITEMS)));
    }

    /** Null unless the write makes the set grow beyond a limit. A merge may have exceeded it already. */
    private @Nullable String excess(@Nullable StoredRecord held, VersionedObject set) {
        int mostItems = Mutation.SetUpdate.MAX_ITEMS;
        long mostBytes = maxBytes();
        if (set.siblingCount() <= mostItems && set.valueBytes() <= mostBytes) {
            return null;
        }
        List<Sibling> before = held == null ? List.of() : local.lifetimes().shown(held.key(), held.object());
        List<Sibling> after = SetRules.distinct(set.values());
        if (after.size() > Math.max(mostItems, before.size())) {
            return after.size() + " items, and the limit is " + mostItems;
        }
        return bytesOf(after) > Math.max(mostBytes, bytesOf(before))
                ? bytesOf(after) + " bytes, and the limit is " + mostBytes
                : null;
    }

    private static long bytesOf(List<Sibling> items) {
        return items.stream().mapToLong(item -> item.value().length()).sum();
    }
}
