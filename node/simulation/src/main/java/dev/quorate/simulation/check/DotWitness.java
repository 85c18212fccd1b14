package dev.quorate.simulation.check;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.KeyHasher;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.ContextToken;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionedObject;
import dev.quorate.simulation.check.History.Write;
import dev.quorate.simulation.world.MirroredValues;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.SimWorld;
import dev.quorate.simulation.world.Situation;
import dev.quorate.simulation.world.Situations;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Records for every dot which write it names, and which writes that one replaced at its coordinator. It can open
 * contexts with the cluster's key, and tells which writes they cover.
 *
 * <ul>
 *   <li>I3: nodes hold only values that were written
 *   <li>I4: contexts stay within their limits
 *   <li>I8: a dot names one write for ever, and one boot of one node stores all attempts at a write under one dot. Below level 12, the first attempt at a
 *       plain write may get a second one before its answer
 *   <li>I15: a node sends its peers nothing that comes from a damaged record
 * </ul>
 */
final class DotWitness {
    /** The first offer or commit that contained a dot. */
    private static final class Minted {
        private final String key;
        private final Sibling sibling;
        private final @Nullable Write write;
        /** Writes that were replaced at the coordinator, with those that they had replaced. */
        private final BitSet replaced;
        /** The request that must get no other dot from the same process; empty if there is none. */
        private String request = "";

        /** The call of an offered delete, which must get no other dot from any node; empty for other writes. */
        private String call = "";

        /** The context with which the same copy was offered again, after later writes of its coordinator had overtaken it (rules.md O10). */
        private CausalContext offeredAgainWith = CausalContext.EMPTY;

        private boolean stored;

        Minted(String key, Sibling sibling, @Nullable Write write, BitSet replaced) {
            this.key = key;
            this.sibling = sibling;
            this.write = write;
            this.replaced = replaced;
        }
    }

    /** The dot of the last attempt at a request, and its time. */
    private record Made(Dot dot, long at) {}

    /**
     * A coordinator recognises a retry for a minute of its own clock, which may be fast; a suspended process may get
     * one later.
     */
    private static final long REQUESTS_REMEMBERED = 55_000_000_000L;

    private final SimWorld world;
    private final History history;
    private final Situations situations;
    private final KeyHasher hasher;
    private final ContextToken tokens;
    private final Findings findings;
    private final Map<Dot, Minted> minted = new TreeMap<>();
    private final Map<String, List<Dot>> dotsOfKey = new TreeMap<>();
    private final Map<Write, Dot> dotOfWrite = new LinkedHashMap<>();
    private final Map<String, Made> madeByRequest = new TreeMap<>();
    private final Map<String, Dot> storedByCall = new TreeMap<>();
    // By call and attempt: the dot that was offered last.
    private final Map<String, Minted> offers = new TreeMap<>();
    // By request: the machines to which a client or a peer has sent the first attempt.
    private final Map<String, BitSet> firstAttempts = new TreeMap<>();

    DotWitness(
            SimWorld world,
            History history,
            Situations situations,
            KeyHasher hasher,
            ContextToken tokens,
            Findings findings) {
        this.world = world;
        this.history = history;
        this.situations = situations;
        this.hasher = hasher;
        this.tokens = tokens;
        this.findings = findings;
    }

    /** A client sends the first attempt at that request to the machine. Without this call, any attempt may replace what its coordinator holds. */
    void firstAttemptSent(String request, int machine) {
        firstAttempts.computeIfAbsent(request, first -> new BitSet()).set(machine);
    }

    void firstAttemptForwarded(String request, int machine) {
        if (firstAttempts.containsKey(request)) {
            firstAttemptSent(request, machine);
        }
    }

    /** A coordinator offers a write that no node has stored. If it is refused, its dot is never stored. */
    void offered(SimProcess process, PeerRequest.Offer offer) {
        Key key = offer.key();
        VersionedObject object = offer.write().object();
        Minted earlier = offers.get(attemptOf(offer));
        if (earlier != null && object.dots().stream().allMatch(minted::containsKey)) {
            earlier.offeredAgainWith = object.context();
        }
        for (Sibling sibling : object.siblings()) {
            if (!minted.containsKey(sibling.dot())) {
                Minted birth = mint(process, key, sibling, pastOf(key, object), true);
                if (!sibling.isValue() && offer.write().call() != PeerRequest.Replicate.NO_CALL) {
                    birth.call = offer.write().call() + " in "
                            + sibling.dot().actor().cluster();
                }
                offers.put(attemptOf(offer), birth);
            }
        }
    }

    /** An owner has taken the offer. No record may ever show its dot, if a later write has covered that already. */
    void taken(PeerRequest.Offer offer) {
        Minted birth = offers.get(attemptOf(offer));
        if (birth != null) {
            stored(birth);
        }
    }

    private static String attemptOf(PeerRequest.Offer offer) {
        return offer.write().call() + "/" + offer.attempt();
    }

    /**
     * A node commits a record with that sibling. Checks I8, and records new dots.
     *
     * @param withOffers whether the cluster has the level of offers
     */
    void namesOneWrite(
            SimProcess process,
            @Nullable StoredRecord before,
            StoredRecord after,
            Sibling sibling,
            boolean withOffers) {
        String key = after.key().bytes().utf8();
        Minted known = minted.get(sibling.dot());
        if (known == null) {
            if (sibling.isValue() && replacedDeletion(before, after)) {
                situations.happened(Situation.WRITTEN_OVER_A_DELETION);
            }
            known = mintedAtCommit(process, after, sibling, replaced(before, after), withOffers);
        }
        boolean same = known.key.equals(key)
                && known.sibling.kind() == sibling.kind()
                && known.sibling.value().equals(sibling.value())
                && known.sibling.hybridTime() == sibling.hybridTime();
        if (!same) {
            findings.violated(
                    "I8",
                    key,
                    sibling.dot() + " names " + known.key + " " + known.sibling + " and " + sibling + " on "
                            + process.name());
        }
        stored(known);
    }

    /** The coordinator stores the dot before any other node knows it. */
    private Minted mintedAtCommit(
            SimProcess process, StoredRecord after, Sibling sibling, BitSet replaced, boolean withOffers) {
        Key key = after.key();
        Write put = putOf(key, sibling);
        boolean rewrite = after.object().siblingCount() == 1
                && (put == null
                        ? mayRewriteADelete(after, sibling.dot())
                        : hadFirstAttempt(process, put) && mayBeRewritten(put, sibling.dot()));
        // A sole owner lets a repetition replace too, if it has not stored the call. A fallback may have.
        boolean replaces = put == null
                ? hasOpenPlainDelete(key)
                : put.replacesUnseen()
                        && (hadFirstAttempt(process, put)
                                || withOffers
                                        && (history.replicas(put.cluster) == 1
                                                || put.copies.stream().allMatch(copy -> copy.onlyOffered)));
        // At that level, a plain write also replaces the open offers of its coordinator, and what that has read.
        if (rewrite || replaces && withOffers) {
            replaced.or(pastOf(key, after.object()));
        }
        Minted birth = mint(process, key, sibling, replaced, replaces);
        if (rewrite && put != null) {
            put.rewritable = false;
            birth.request = "";
        }
        return birth;
    }

    private Minted mint(SimProcess process, Key key, Sibling sibling, BitSet replaced, boolean replaces) {
        String name = key.bytes().utf8();
        if (sibling.dot().actor().node() != process.identity().number()) {
            findings.violated("I8", name, process.name() + " has " + sibling + ", which its node never minted");
        }
        Write put = putOf(key, sibling);
        // Only the put's own cluster may copy it. Any other dot stands for the put itself, so what has replaced that
        // must replace it too.
        Dot first = put == null ? null : dotOfWrite.get(put);
        boolean foreign = first != null
                && first.actor().cluster() != sibling.dot().actor().cluster();
        Write copy = put == null || foreign ? put : history.copyOf(put);
        Minted birth = new Minted(name, sibling, copy, replaced);
        if (put != null && copy != null && !foreign) {
            birth.request = put.request();
            copy.onlyOffered = true;
            dotOfWrite.put(copy, sibling.dot());
            if (replaces && !replaced.isEmpty()) {
                copy.coordinatorHeld(replaced);
                situations.happened(Situation.BLIND_WRITE_SUPERSEDED);
            }
        } else if (put == null && sibling.kind() != Sibling.Content.TOMBSTONE) {
            findings.violated("I3", name, "never written: " + sibling);
        }
        minted.put(sibling.dot(), birth);
        dotsOfKey.computeIfAbsent(name, absent -> new ArrayList<>()).add(sibling.dot());
        return birth;
    }

    private void stored(Minted birth) {
        if (birth.stored) {
            return;
        }
        birth.stored = true;
        Dot dot = birth.sibling.dot();
        if (birth.write != null) {
            birth.write.onlyOffered = false;
        } else if (birth.sibling.kind() == Sibling.Content.TOMBSTONE) {
            history.key(birth.key)
                    .removedByUnknownDeletes
                    .put(dot.toString(), new History.Tombstone(world.now(), birth.replaced));
        }
        Dot earlier = birth.call.isEmpty() ? null : storedByCall.put(birth.call, dot);
        if (earlier != null && !mayBeOfTwoDatacenters(birth.key, earlier, dot)) {
            findings.violated("I8", birth.key, "a delete is stored twice: " + earlier + " and " + dot);
        }
        String request = birth.request + " at " + dot.actor();
        Made other = birth.request.isEmpty() ? null : madeByRequest.put(request, new Made(dot, world.now()));
        if (other != null && world.now() - other.at() < REQUESTS_REMEMBERED) {
            findings.violated("I8", birth.key, request + " was written twice: " + other.dot() + " and " + dot);
        }
    }

    /** Each datacenter settles a local quorum by itself. */
    private boolean mayBeOfTwoDatacenters(String key, Dot one, Dot other) {
        return one.actor().node() != other.actor().node()
                && history.key(key).writes.stream().anyMatch(write -> write.isDelete() && write.changedItsDatacenter);
    }

    private @Nullable Write putOf(Key key, Sibling sibling) {
        return sibling.isValue() ? history.writeOf(key.bytes().utf8(), MirroredValues.text(sibling)) : null;
    }

    /** A retry that does not ask the owners first supersedes only what its client had read (rules.md A11). */
    private boolean hadFirstAttempt(SimProcess process, Write put) {
        BitSet machines = firstAttempts.get(put.request());
        return machines == null || machines.get(process.machine());
    }

    /** Intervals also span the dots of other keys. Replicas with equal siblings may differ in those, and have nothing to exchange. */
    boolean coversWritesOf(Key key, CausalContext knows, CausalContext promised) {
        return dotsOfKey.getOrDefault(key.bytes().utf8(), List.of()).stream()
                .filter(promised::covers)
                .allMatch(knows::covers);
    }

    private boolean mayBeRewritten(Write put, Dot second) {
        return put.rewritable
                && put.copies.stream()
                        .map(dotOfWrite::get)
                        .anyMatch(first -> first != null
                                && first.actor().node() == second.actor().node());
    }

    private boolean hasOpenPlainDelete(Key key) {
        return history.key(key.bytes().utf8()).writes.stream()
                .anyMatch(write ->
                        write.isDelete() && write.replacesUnseen() && write.outcome() == History.Outcome.UNKNOWN);
    }

    /** Tombstones have no value by which their write is known. A second one of a delete is alone, and follows another of the same node. */
    private boolean mayRewriteADelete(StoredRecord after, Dot dot) {
        return history.key(after.key().bytes().utf8()).writes.stream()
                        .anyMatch(write -> write.isDelete() && write.rewritable)
                && deletionIn(
                                after.key(),
                                after.object().context(),
                                dot.actor().cluster(),
                                new NodeId(dot.actor().node()))
                        != null;
    }

    /** What a write replaces that is the only sibling of the object: also writes that its coordinator has only read from other owners. */
    private BitSet pastOf(Key key, VersionedObject object) {
        BitSet past = new BitSet();
        if (object.siblingCount() == 1) {
            List<Write> writes = history.key(key.bytes().utf8()).writes;
            BitSet covered = covered(key, object.context());
            past.or(covered);
            // An interval may span a refused dot without covering what that was to replace.
            covered.stream()
                    .mapToObj(writes::get)
                    .filter(write -> !write.onlyOffered)
                    .forEach(write -> past.or(write.past()));
        }
        return past;
    }

    /** The value of a sibling in an answer, as the history names it: each copy has a name of its own. */
    String nameOf(Sibling sibling) {
        String value = sibling.value().utf8();
        Minted birth = minted.get(sibling.dot());
        return birth != null
                        && birth.write != null
                        && MirroredValues.text(birth.sibling).equals(value)
                ? birth.write.value()
                : value;
    }

    private static boolean replacedDeletion(@Nullable StoredRecord before, StoredRecord after) {
        if (before == null) {
            return false;
        }
        List<Dot> stays = after.object().dots();
        return before.object().siblings().stream()
                .anyMatch(sibling -> sibling.kind() == Sibling.Content.TOMBSTONE && !stays.contains(sibling.dot()));
    }

    /** The writes in {@code before} but not in {@code after}, and those that they had replaced. */
    private BitSet replaced(@Nullable StoredRecord before, StoredRecord after) {
        BitSet replaced = new BitSet();
        if (before == null) {
            return replaced;
        }
        List<Dot> stays = after.object().dots();
        for (Dot dot : before.object().dots()) {
            Minted gone = stays.contains(dot) ? null : minted.get(dot);
            if (gone != null) {
                replaced.or(gone.replaced);
                if (gone.write != null) {
                    replaced.set(gone.write.index);
                    replaced.or(gone.write.past());
                }
            }
        }
        return replaced;
    }

    /** I15: a node sends a record only as it was written, whatever its disk returned. */
    void genuine(SimProcess process, Key key, VersionedObject object) {
        for (Sibling sibling : object.siblings()) {
            Minted known = minted.get(sibling.dot());
            if (known == null || !known.sibling.equals(sibling)) {
                findings.violated(
                        "I15",
                        key.bytes().utf8(),
                        process.name() + " sent a peer " + sibling + ", but the written one was "
                                + (known == null ? "nothing" : known.sibling));
            }
        }
    }

    /**
     * The writes of the key, deletes too, of which a replica with this context has a copy, or a copy of their
     * successors.
     */
    BitSet survivors(Key key, CausalContext knows) {
        BitSet survivors = covered(key, knows);
        for (Write write : history.key(key.bytes().utf8()).writes) {
            Dot dot = write.isDelete() ? dotOfWrite.get(write) : null;
            if (dot != null && knows.covers(dot)) {
                survivors.set(write.index);
            }
        }
        return survivors;
    }

    /** The writes that a client's context covers. Checks I4 for its size. */
    CausalContext open(Key key, Bytes token) {
        if (token.isEmpty()) {
            return CausalContext.EMPTY;
        }
        String name = key.bytes().utf8();
        if (token.length() > ContextToken.MAX_LENGTH) {
            findings.violated("I4", name, "a context of " + token.length() + " bytes");
        }
        KeyHash hash = hasher.hash(key);
        CausalContext context = tokens.open(key, hash, token);
        int dots = dotsOfKey.getOrDefault(name, List.of()).size();
        if (context.entryCount() > dots) {
            findings.violated("I4", name, context.entryCount() + " intervals after " + dots + " writes: " + context);
        }
        return context;
    }

    /** The writes of the key whose dots a context covers. */
    BitSet covered(Key key, CausalContext context) {
        BitSet covered = new BitSet();
        for (Dot dot : dotsOfKey.getOrDefault(key.bytes().utf8(), List.of())) {
            Minted birth = minted.get(dot);
            if (birth != null && birth.write != null && context.covers(dot)) {
                covered.set(birth.write.index);
            }
        }
        return covered;
    }

    /** The answer's context, and what later writes that were stored together with this one have replaced in its place. */
    CausalContext replacedWith(Write write, CausalContext answered) {
        Dot dot = dotOfWrite.get(write);
        Minted birth = dot == null ? null : minted.get(dot);
        return birth == null ? answered : answered.union(birth.offeredAgainWith);
    }

    /** The dot with which a write was committed; null if it never was. */
    @Nullable
    Dot dotOf(Write write) {
        return dotOfWrite.get(write);
    }

    /**
     * The dot of the delete whose answer had this context: the newest one of its coordinator in it, since a coordinator
     * refuses contexts with later dots of its own.
     */
    @Nullable
    Dot deletionIn(Key key, CausalContext context, int cluster, NodeId coordinator) {
        Dot newest = null;
        for (Dot dot : dotsOfKey.getOrDefault(key.bytes().utf8(), List.of())) {
            Minted birth = minted.get(dot);
            boolean candidate = birth != null
                    && birth.stored
                    && birth.sibling.kind() == Sibling.Content.TOMBSTONE
                    && dot.actor().cluster() == cluster
                    && dot.actor().node() == coordinator.number()
                    && context.covers(dot);
            // In the order of minting, and boots of one node follow each other.
            if (candidate) {
                newest = dot;
            }
        }
        return newest;
    }

    /** Records that an acknowledged delete explains the values that this dot removed. */
    void accountFor(Key key, Dot dot, Write delete) {
        dotOfWrite.put(delete, dot);
        History.Tombstone tombstone =
                history.key(key.bytes().utf8()).removedByUnknownDeletes.remove(dot.toString());
        if (tombstone != null && delete.replacesUnseen()) {
            delete.coordinatorHeld(tombstone.removed());
        }
    }
}
