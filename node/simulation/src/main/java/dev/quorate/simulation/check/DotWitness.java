package dev.quorate.simulation.check;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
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
 *   <li>I8: a dot names one write for ever, and all attempts at a write at one boot of one node have one dot. Only the first attempt at a plain write may get a second one, before its answer
 *   <li>I15: a node sends its peers nothing that comes from a damaged record
 * </ul>
 */
final class DotWitness {
    /** The first commit that contained a dot. */
    private static final class Minted {
        private final String key;
        private final Sibling sibling;
        private final @Nullable Write write;
        /** Writes that were replaced at the coordinator, with those that they had replaced. */
        private final BitSet replaced;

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

    /** Checks I8, and records new dots. */
    void namesOneWrite(
            SimProcess process, String key, @Nullable StoredRecord before, StoredRecord after, Sibling sibling) {
        Minted known = minted.get(sibling.dot());
        if (known != null) {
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
            return;
        }
        BitSet replaced = replaced(before, after);
        Write write = sibling.isValue() ? history.writeOf(key, MirroredValues.text(sibling)) : null;
        if (sibling.dot().actor().node() != process.identity().number()) {
            findings.violated("I8", key, process.name() + " holds " + sibling + ", which its node never committed");
        }
        if (sibling.isValue() && replacedDeletion(before, after)) {
            situations.happened(Situation.WRITTEN_OVER_A_DELETION);
        }
        if (sibling.kind() == Sibling.Content.TOMBSTONE) {
            if (mayRewriteADelete(after, sibling.dot())) {
                replaced.or(pastOf(after));
            }
            history.key(key).removedByUnknownDeletes.put(sibling.dot().toString(), replaced);
        } else if (write == null) {
            findings.violated("I3", key, "never written: " + sibling);
        } else if (mayBeRewritten(write, sibling.dot())) {
            replaced.set(write.index);
            write = history.rewritten(write);
            dotOfWrite.put(write, sibling.dot());
            replaced.or(pastOf(after));
            write.coordinatorHeld(replaced);
        } else {
            Dot earlier = dotOfWrite.put(write, sibling.dot());
            if (earlier != null) {
                findings.violated("I8", key, write + " has two dots: " + earlier + " and " + sibling.dot());
            }
            String request = write.request() + " at " + sibling.dot().actor();
            Made otherAttempt =
                    write.request().isEmpty() ? null : madeByRequest.put(request, new Made(sibling.dot(), world.now()));
            if (otherAttempt != null && world.now() - otherAttempt.at() < REQUESTS_REMEMBERED) {
                findings.violated(
                        "I8", key, request + " was written twice: " + otherAttempt.dot() + " and " + sibling.dot());
            }
            if (write.replacesUnseen()) {
                write.coordinatorHeld(replaced);
                if (!replaced.isEmpty()) {
                    situations.happened(Situation.BLIND_WRITE_SUPERSEDED);
                }
            }
        }
        minted.put(sibling.dot(), new Minted(key, sibling, write, replaced));
        dotsOfKey.computeIfAbsent(key, absent -> new ArrayList<>()).add(sibling.dot());
    }

    /** Intervals also span the dots of other keys. Replicas with equal siblings may differ in those, and have nothing to exchange. */
    boolean coversWritesOf(Key key, CausalContext knows, CausalContext promised) {
        return dotsOfKey.getOrDefault(key.bytes().utf8(), List.of()).stream()
                .filter(promised::covers)
                .allMatch(knows::covers);
    }

    private boolean mayBeRewritten(Write put, Dot second) {
        Dot first = dotOfWrite.get(put);
        return first != null && first.actor().node() == second.actor().node() && put.rewritable;
    }

    /** Tombstones have no value by which their write is known. A second one of a delete is alone, and follows another of the same node. */
    private boolean mayRewriteADelete(StoredRecord after, Dot dot) {
        return after.object().siblingCount() == 1
                && history.key(after.key().bytes().utf8()).writes.stream()
                        .anyMatch(write -> write.isDelete() && write.rewritable)
                && deletionIn(
                                after.key(),
                                after.object().context(),
                                dot.actor().cluster(),
                                new NodeId(dot.actor().node()))
                        != null;
    }

    /** What a second copy replaces: also writes that its coordinator has only read from other owners. */
    private BitSet pastOf(StoredRecord rewritten) {
        List<Write> writes = history.key(rewritten.key().bytes().utf8()).writes;
        BitSet covered = covered(rewritten.key(), rewritten.object().context());
        BitSet past = (BitSet) covered.clone();
        covered.stream().forEach(index -> past.or(writes.get(index).past()));
        return past;
    }

    /** The value of a sibling in an answer, as the history names it: a second copy has a name of its own. */
    String nameOf(Sibling sibling) {
        String value = sibling.value().utf8();
        Minted birth = minted.get(sibling.dot());
        Write first = birth == null ? null : history.writeOf(birth.key, value);
        Write second = first == null ? null : first.secondCopy;
        return second != null && sibling.dot().equals(dotOfWrite.get(second)) ? second.value() : value;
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
        BitSet removed = history.key(key.bytes().utf8()).removedByUnknownDeletes.remove(dot.toString());
        if (removed != null && delete.replacesUnseen()) {
            delete.coordinatorHeld(removed);
        }
    }
}
