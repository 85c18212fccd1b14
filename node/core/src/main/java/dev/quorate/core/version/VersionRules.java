package dev.quorate.core.version;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Check;
import dev.quorate.core.model.Key;
import dev.quorate.core.version.CausalContext.Relation;
import dev.quorate.core.version.StoredRecord.OwnInterval;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a write supersedes and what a merge keeps. That no write is lost depends on these rules. They use only
 * their arguments, and have no state.
 */
public final class VersionRules {
    /** If a client's put leaves more intervals than this, the oldest are pruned. */
    public static final int CONTEXT_ENTRIES_KEPT = 192;

    private final DotConflicts conflicts;
    private final LatestRules latest = new LatestRules();
    private final CounterRules counters = new CounterRules();
    private final SetRules sets = new SetRules();

    public VersionRules(DotConflicts conflicts) {
        this.conflicts = conflicts;
    }

    public LatestRules latest() {
        return latest;
    }

    public CounterRules counters() {
        return counters;
    }

    /**
     * The union of both: a sibling stays unless the other side has seen it and no longer has it, or voids it. Commutative,
     * associative and idempotent. Returns {@code a}, or else {@code b}, itself if that one contains everything already.
     * Counters merge their contents, and of the type latest only one sibling stays.
     */
    public VersionedObject merge(VersionedObject a, VersionedObject b) {
        if (a.knownEqual(b)) {
            return a;
        }
        if (a.counter() != null && b.counter() != null) {
            return counters.merge(a, b);
        }
        CausalContext context = union(a.context(), b.context());
        if (areRivals(a, b)) {
            VersionedObject winner = latest.beats(a.siblingArray()[0], b.siblingArray()[0]) ? a : b;
            return winner.context().includes(context) ? winner : new VersionedObject(context, winner.siblingArray());
        }
        return mergeSiblings(a, b, context);
    }

    /** Returns {@code a} itself if the other adds nothing that is kept. */
    private static CausalContext union(CausalContext a, CausalContext b) {
        CausalContext all = a.union(b);
        CausalContext kept = RepetitionMarks.latest(all, RepetitionMarks.KEPT);
        return kept != all && a.includes(kept) ? a : kept;
    }

    /** Whether an object without this sibling has no use for it. */
    private static boolean supersedes(VersionedObject object, Sibling absent) {
        return object.context().covers(absent.dot()) || RepetitionMarks.voids(object.context(), absent);
    }

    /** Whether they are two writes of which only the later one stays. */
    private static boolean areRivals(VersionedObject a, VersionedObject b) {
        Sibling left = a.latest();
        Sibling right = b.latest();
        return left != null && right != null && !left.dot().equals(right.dot());
    }

    private VersionedObject mergeSiblings(VersionedObject a, VersionedObject b, CausalContext context) {
        Sibling[] left = a.siblingArray();
        Sibling[] right = b.siblingArray();
        Sibling[] kept = new Sibling[left.length + right.length];
        int size = 0;
        boolean isLeft = context == a.context();
        boolean isRight = true;
        int i = 0;
        int j = 0;
        while (i < left.length || j < right.length) {
            int order = i == left.length
                    ? 1
                    : j == right.length ? -1 : left[i].dot().compareTo(right[j].dot());
            if (order < 0) {
                if (supersedes(b, left[i])) {
                    isLeft = false;
                } else {
                    kept[size++] = left[i];
                    isRight = false;
                }
                i++;
            } else if (order > 0) {
                if (supersedes(a, right[j])) {
                    isRight = false;
                } else {
                    kept[size++] = right[j];
                    isLeft = false;
                }
                j++;
            } else {
                Sibling one = left[i].sameContent(right[j])
                        ? laterExpiry(left[i], right[j])
                        : resolveConflict(left[i], right[j]);
                isLeft &= one.sameContent(left[i]) && one.expirySeconds() == left[i].expirySeconds();
                isRight &= one.sameContent(right[j]) && one.expirySeconds() == right[j].expirySeconds();
                kept[size++] = one;
                i++;
                j++;
            }
        }
        if (isLeft) {
            return a;
        }
        if (isRight && b.context().includes(context)) {
            return b;
        }
        return new VersionedObject(context, size == kept.length ? kept : Arrays.copyOf(kept, size));
    }

    /**
     * The record to store when another node sends an object. Returns {@code local} itself if nothing changes, which the
     * caller may acknowledge without a write. A new record has no own interval, since it may lack earlier writes that
     * this node minted for the key.
     */
    public StoredRecord merge(@Nullable StoredRecord local, Key key, VersionedObject incoming) {
        if (local == null) {
            return new StoredRecord(key, incoming, null);
        }
        checkKey(local, key);
        VersionedObject merged = merge(local.object(), incoming);
        return merged == local.object() ? local : new StoredRecord(key, merged, local.own(), local.hints());
    }

    /**
     * The record to store for a client's write: it supersedes exactly what {@code seen} covers, and the rest remain its
     * siblings. Before the dot is minted, {@link #alreadyNames} must have returned false.
     *
     * @param local the coordinator's record, null if it has none
     * @param seen the effective context: the client's, or the one that the bucket's policy puts in its place
     * @param dot new, greater than every dot of this boot
     * @param nowSeconds since 2020, for pruning
     */
    public StoredRecord put(
            @Nullable StoredRecord local,
            Key key,
            CausalContext seen,
            Dot dot,
            long hybridTime,
            Sibling.Content kind,
            Bytes value,
            int nowSeconds) {
        Sibling written = new Sibling(dot, hybridTime, kind, value);
        Sibling[] siblings;
        CausalContext context = seen;
        if (local == null) {
            siblings = new Sibling[] {written};
        } else {
            checkKey(local, key);
            siblings = with(written, local.object().siblingArray(), seen);
            context = local.object().context().union(seen);
        }
        return recordOf(local, key, context, siblings, dot, nowSeconds);
    }

    /**
     * The record to store for a client's write in a bucket of the type latest.
     *
     * @param written with the time from {@link LatestRules#timeOfWrite}
     * @param writtenSeconds that time since 2020, so that a longest life outlasts every write that this one beats
     */
    public StoredRecord putLatest(@Nullable StoredRecord local, Key key, Sibling written, int writtenSeconds) {
        CausalContext context =
                local == null ? CausalContext.EMPTY : local.object().context();
        return recordOf(local, key, context, new Sibling[] {written}, written.dot(), writtenSeconds);
    }

    /** The record to store for a client's write to a set; see {@link SetRules#write}. */
    public StoredRecord updateSet(
            @Nullable StoredRecord local,
            Key key,
            List<Sibling> written,
            Predicate<Bytes> superseded,
            int nowSeconds,
            int droppableSeconds) {
        return sets.write(
                local, key, written, superseded, ownFrom(local, written.get(0).dot()), nowSeconds, droppableSeconds);
    }

    private StoredRecord recordOf(
            @Nullable StoredRecord local, Key key, CausalContext past, Sibling[] siblings, Dot dot, int nowSeconds) {
        long from = ownFrom(local, dot);
        Check.state(from <= dot.sequence(), "dot %s is older than the record's own interval", dot);
        CausalContext context = past.withInterval(dot.actor(), from, dot.sequence(), nowSeconds);
        VersionedObject object = new VersionedObject(context, siblings);
        if (context.entryCount() > CONTEXT_ENTRIES_KEPT) {
            object = new VersionedObject(prune(context, object.dots()), siblings);
        }
        return new StoredRecord(
                key, object, new OwnInterval(dot.actor().boot(), from), local == null ? List.of() : local.hints());
    }

    /**
     * The context in the answer to a put: what the client had seen, and its own write. Never the stored object's
     * context, which covers siblings that the answer does not contain: with that, the client's next put would remove
     * writes that were never read. Pruned like a stored context, since a client that writes a key repeatedly adds an
     * interval each time.
     */
    public CausalContext answerContext(CausalContext effective, Dot dot, int nowSeconds) {
        CausalContext answer = effective.withInterval(dot.actor(), dot.sequence(), dot.sequence(), nowSeconds);
        return answer.entryCount() > CONTEXT_ENTRIES_KEPT ? prune(answer, List.of(dot)) : answer;
    }

    /**
     * The context in an answer with all siblings of the object. Merges between replicas never prune, so it is cut here
     * to what a token can hold: a client could never use a larger one. Nor does a client need the marks of a set.
     */
    public CausalContext readContext(VersionedObject object) {
        CausalContext context = RepetitionMarks.latest(object.context(), 0);
        CausalContext kept = context.entryCount() > CONTEXT_ENTRIES_KEPT ? prune(context, object.dots()) : context;
        Sibling only = object.orderedByTime();
        return only == null ? kept : LatestRules.withTime(kept, only);
    }

    /**
     * The context in an answer with some siblings of the object: it covers those, and no earlier writes. It is unknown
     * which sibling replaced an earlier write; it may be one that the answer leaves out and that only one node has. So
     * a replica that still has the earlier write keeps it until it is repaired.
     */
    public CausalContext partialContext(VersionedObject object, List<Dot> shown) {
        CausalContext context = CausalContext.EMPTY;
        for (Dot dot : shown) {
            int seconds = object.context().secondsOf(object.context().entryCovering(dot));
            context = context.withInterval(dot.actor(), dot.sequence(), dot.sequence(), seconds);
        }
        return context;
    }

    /**
     * Whether a dot that is about to be minted is known already. Then another process has used this node's identity
     * (after a restore or a copy), and replicas would drop the new write. The caller takes a new boot number.
     */
    public boolean alreadyNames(@Nullable StoredRecord local, CausalContext seen, Dot dot) {
        return seen.covers(dot) || (local != null && local.object().context().covers(dot));
    }

    /**
     * The first of its own dots that a write may claim to have seen: all since the own interval began, if the record
     * was held without interruption in this boot; otherwise only the write itself.
     */
    private long ownFrom(@Nullable StoredRecord local, Dot dot) {
        OwnInterval own = local == null ? null : local.own();
        return own != null && own.boot() == dot.actor().boot() ? own.from() : dot.sequence();
    }

    /**
     * Prunes the intervals that were extended longest ago, down to the limit, but none that covers one of {@code live}.
     * A pruned write may come back as a sibling from a replica that was unreachable, but nothing is lost. Used only for
     * writes of clients and answers to them: if merges pruned, replicas would repair each other for ever.
     */
    CausalContext prune(CausalContext context, List<Dot> live) {
        int entries = context.entryCount();
        boolean[] held = new boolean[entries];
        for (Dot dot : live) {
            int entry = context.entryCovering(dot);
            if (entry >= 0) {
                held[entry] = true;
            }
        }
        boolean[] dropped = new boolean[entries];
        int droppedCount = 0;
        while (entries - droppedCount > CONTEXT_ENTRIES_KEPT) {
            int oldest = -1;
            for (int i = 0; i < entries; i++) {
                if (!held[i] && !dropped[i] && (oldest < 0 || context.olderThan(i, oldest))) {
                    oldest = i;
                }
            }
            if (oldest < 0) {
                break;
            }
            dropped[oldest] = true;
            droppedCount++;
        }
        return context.withoutEntries(dropped, droppedCount);
    }

    /** Two copies of one write, of which one may have missed a touch (rules.md E2). */
    private Sibling laterExpiry(Sibling a, Sibling b) {
        return a.expirySeconds() >= b.expirySeconds() ? a : b;
    }

    /** One dot with two values: the choice must be the same on every node, and must be noticed. */
    private Sibling resolveConflict(Sibling a, Sibling b) {
        Sibling kept = a.compareContent(b) >= 0 ? a : b;
        conflicts.conflict(kept, kept == a ? b : a);
        return kept;
    }

    /**
     * The causal relation of {@code a} to {@code b}. Pruning makes contexts of equal versions differ, so a context
     * counts only where it decides about a sibling.
     */
    public Relation relation(VersionedObject a, VersionedObject b) {
        if (a.counter() != null || areRivals(a, b)) {
            VersionedObject merged = merge(a, b);
            return relation(!sameDots(b, merged), !sameDots(a, merged));
        }
        Sibling[] left = a.siblingArray();
        Sibling[] right = b.siblingArray();
        boolean leftKnowsMore = false;
        boolean rightKnowsMore = false;
        int i = 0;
        int j = 0;
        while (i < left.length || j < right.length) {
            int order = i == left.length
                    ? 1
                    : j == right.length ? -1 : left[i].dot().compareTo(right[j].dot());
            if (order < 0) {
                boolean superseded = supersedes(b, left[i]);
                rightKnowsMore |= superseded;
                leftKnowsMore |= !superseded;
                i++;
            } else if (order > 0) {
                boolean superseded = supersedes(a, right[j]);
                leftKnowsMore |= superseded;
                rightKnowsMore |= !superseded;
                j++;
            } else {
                i++;
                j++;
            }
        }
        return relation(leftKnowsMore, rightKnowsMore);
    }

    private static Relation relation(boolean leftKnowsMore, boolean rightKnowsMore) {
        if (leftKnowsMore) {
            return rightKnowsMore ? Relation.CONCURRENT : Relation.AFTER;
        }
        return rightKnowsMore ? Relation.BEFORE : Relation.EQUAL;
    }

    /**
     * Whether both have the same writes, with the same expiries. Read repair compares only this: contexts that differ by pruning must not cause
     * traffic.
     */
    public boolean sameDots(VersionedObject a, VersionedObject b) {
        if (a.knownEqual(b)) {
            return true;
        }
        Sibling[] left = a.siblingArray();
        Sibling[] right = b.siblingArray();
        if (left.length != right.length) {
            return false;
        }
        for (int i = 0; i < left.length; i++) {
            if (left[i].dot().compareTo(right[i].dot()) != 0 || left[i].expirySeconds() != right[i].expirySeconds()) {
                return false;
            }
        }
        return Objects.equals(a.counter(), b.counter());
    }

    /** Whether a replica that holds {@code theirs}, null for nothing, needs a repair with {@code merged}. */
    public boolean isStale(@Nullable VersionedObject theirs, VersionedObject merged) {
        return theirs == null || !sameDots(theirs, merged);
    }

    /** The siblings that {@code seen} does not cover, with the written one inserted in order. */
    private Sibling[] with(Sibling written, Sibling[] held, CausalContext seen) {
        Sibling[] result = new Sibling[held.length + 1];
        int size = 0;
        Sibling pending = written;
        boolean placed = false;
        for (Sibling sibling : held) {
            int order = sibling.dot().compareTo(written.dot());
            if (order == 0) {
                pending = written.sameContent(sibling) ? written : resolveConflict(written, sibling);
                continue;
            }
            if (seen.covers(sibling.dot())) {
                continue;
            }
            if (order > 0 && !placed) {
                result[size++] = pending;
                placed = true;
            }
            result[size++] = sibling;
        }
        if (!placed) {
            result[size++] = pending;
        }
        return size == result.length ? result : Arrays.copyOf(result, size);
    }

    private static void checkKey(StoredRecord local, Key key) {
        Check.state(local.key().equals(key), "a record cannot take the write of another key");
    }

    /**
     * Is called when two writes have the same dot. This cannot happen as long as boot numbers are never repeated, so
     * implementations count it for an alarm: a node was copied, or its data was changed from outside.
     */
    @FunctionalInterface
    public interface DotConflicts {
        void conflict(Sibling kept, Sibling dropped);
    }
}
