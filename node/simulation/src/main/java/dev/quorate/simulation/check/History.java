package dev.quorate.simulation.check;

import dev.quorate.core.operation.Overwrite;
import dev.quorate.core.ring.Feature;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The requests of clients and their answers, for {@link HistoryChecker}. The simulation records it, and tests with real
 * processes may do so too: {@link #invoke} creates every value, unique, so that it is recognised when it is read. All
 * times are nanoseconds of one clock. Safe to use from several threads.
 *
 * <p>Causality is recorded as sets of writes. It follows from the values that clients received, never from the contexts
 * of servers: a reader has seen the values in its answers and everything that their writers had seen; a writer has seen
 * what came with the context that it used.
 *
 * <p>A {@linkplain Evidence#BLACK_BOX black box} history has only that. A {@linkplain Evidence#WHITE_BOX white box} one
 * also has the observations of a witness inside the nodes. Then a write without a context supersedes exactly what its
 * coordinator held ({@link Write#coordinatorHeld}); otherwise it may have superseded anything that began before it ended,
 * and before any answer had shown it.
 *
 * <p>A write is stored once, unless it began {@linkplain #levelIs below level 12} or is {@linkplain Write#mayBeStoredTwice marked}. Then a write in between
 * can supersede its first copy and be superseded by its second. A white box history tells the copies apart by their dots, and has a {@link Write} for
 * each. In a black box one, a client that may have read only the first copy need not replace it.
 */
public final class History {
    /** The kind of observations in the history. */
    public enum Evidence {
        BLACK_BOX,
        WHITE_BOX
    }

    /** The outcome of a write, as its client knows it. */
    public enum Outcome {
        /** Acknowledged. */
        OK,
        /** It may have been applied, and may still be. */
        UNKNOWN,
        /** Refused: it was not and will not be applied. */
        NOTHING_WRITTEN
    }

    /** Writes of one key that a client has seen: the test's counterpart of a context. */
    public static final class Seen {
        /** For a client that has read nothing. */
        public static final Seen NOTHING = new Seen(new BitSet(), new BitSet());

        private final BitSet writes;
        /** Those of them that are known only through a partial answer, whose context covers just the values in it. */
        private final BitSet uncovered;

        private Seen(BitSet writes, BitSet uncovered) {
            this.writes = writes;
            this.uncovered = uncovered;
        }

        boolean includes(Write write) {
            return writes.get(write.index);
        }
    }

    /**
     * A request to write.
     *
     * @param seen the writes known from the context that is used; null for a write without one
     * @param w required acknowledgements
     * @param supersedesHeld whether a write without a context may replace what its coordinator holds
     */
    public record Intent(
            String key,
            String client,
            boolean delete,
            @Nullable Seen seen,
            int w,
            boolean supersedesHeld) {}

    /** One call that writes one value, or in a white box history one copy of it. */
    public static final class Write {
        final KeyHistory key;
        final int index;
        final Intent intent;
        final long invoked;
        private final BitSet past;
        /** The part of its past that may stay beside it: see {@link Seen#uncovered}. */
        private final BitSet uncovered;

        private long returned = Long.MAX_VALUE;
        /** When the first answer that showed it reached its client. */
        private long firstShown = Long.MAX_VALUE;

        private boolean storedOnce = true;
        private Outcome outcome = Outcome.UNKNOWN;
        private List<String> acknowledgedBy = List.of();
        private boolean pastKnown;
        /** How many of the acknowledging nodes own the key; the others are fallbacks. */
        private int byOwners;

        private int required;
        /** The number of the cluster that was asked. */
        int cluster = 1;

        /** The datacenter whose owners acknowledged it as a local quorum; otherwise empty. */
        String localQuorumIn = "";
        /** White box: it has asked for a local quorum, and was repeated in another datacenter. */
        boolean changedItsDatacenter;
        /** The request to which this attempt belongs; empty if unknown. */
        private String request = "";

        /** What its session had seen before; null for a write that need not continue from that. */
        private @Nullable BitSet sessionPast;

        /** Whether its context is one that an SDK remembered, so that it replaces as much as a write without one. */
        private boolean carried;

        /** What its report said; null until then. */
        @Nullable
        Overwrite overwrite;

        /** White box: the writes that the context of its answer covers, or that were collected by then. */
        @Nullable
        BitSet covered;

        /** White box: whether it is a plain write below level 12 with a majority as W, whose first attempt has no answer yet. */
        boolean rewritable;

        /** White box: one write for each dot that was minted for this put, beginning with this one. */
        final List<Write> copies = new ArrayList<>(1);

        /** White box: whether it is a repeated delete whose answer names no tombstone. */
        boolean dotUnknown;

        /** White box: whether its dot was offered, and no node has stored it. */
        boolean onlyOffered;

        private Write(KeyHistory key, int index, Intent intent, long invoked, Evidence evidence) {
            this.key = key;
            this.index = index;
            this.intent = intent;
            this.invoked = invoked;
            Seen seen = intent.seen();
            this.past = seen == null ? new BitSet() : (BitSet) seen.writes.clone();
            this.uncovered = seen == null ? new BitSet() : (BitSet) seen.uncovered.clone();
            this.pastKnown = seen != null || evidence == Evidence.WHITE_BOX;
            this.byOwners = intent.w();
            this.required = intent.w();
        }

        /** The value to store; unique in the history. */
        public String value() {
            return key.name + "#" + index;
        }

        /** The write was acknowledged, by these nodes as far as known. */
        public void acknowledged(long now, List<String> nodes) {
            synchronized (key.history) {
                outcome = Outcome.OK;
                returned = Math.min(returned, now);
                acknowledgedBy = List.copyOf(nodes);
            }
        }

        /** White box: its context is marked as carried. Call this before the write is sent. */
        void carriesItsContext() {
            carried = true;
        }

        /** Exempts this write from the promise of a single copy. Call this before the write is sent. */
        public void mayBeStoredTwice() {
            synchronized (key.history) {
                storedOnce = false;
            }
        }

        boolean isStoredOnce() {
            return storedOnce;
        }

        /** From then on, what it replaces is settled: it supersedes no write that begins later. */
        long settled() {
            return storedOnce ? Math.min(returned, firstShown) : returned;
        }

        /** The flags in the report of the write. */
        public void reported(boolean overwrote, boolean rewritten) {
            synchronized (key.history) {
                overwrite = rewritten ? Overwrite.REWRITTEN : overwrote ? Overwrite.AT_ONCE : Overwrite.UNKNOWN;
            }
        }

        boolean overwrote() {
            return overwrite != null && overwrite != Overwrite.UNKNOWN;
        }

        /** Whether it may replace writes that its client has not seen. */
        boolean replacesUnseen() {
            return intent.supersedesHeld() && (intent.seen() == null || carried);
        }

        /** Black box: whether the answer may show a first copy of this write, which a second one outlives. */
        private boolean mayBeFirstCopyIn(Answer answer) {
            synchronized (key.history) {
                boolean once = storedOnce || pastKnown || overwrite != null && overwrite != Overwrite.REWRITTEN;
                boolean settled = outcome == Outcome.OK
                        && returned <= answer.invoked
                        && answer.r + byOwners > key.history.replicas(cluster);
                boolean own = !answer.read && answer.invoked == invoked && answer.client.equals(intent.client());
                return !once && !settled && !own;
            }
        }

        /** Only so many of the acknowledging nodes own the key. */
        public void acknowledgedByOwners(int owners) {
            synchronized (key.history) {
                byOwners = Math.min(byOwners, owners);
            }
        }

        /** The write was refused before anything was written. */
        public void refused(long now) {
            synchronized (key.history) {
                outcome = Outcome.NOTHING_WRITTEN;
                returned = now;
                copies.stream().filter(copy -> copy != this).forEach(copy -> copy.refused(now));
            }
        }

        /**
         * White box: without a context, the write replaced these at its coordinator, and everything that they had
         * replaced.
         */
        void coordinatorHeld(BitSet writes) {
            synchronized (key.history) {
                past.or(writes);
                writes.stream().forEach(held -> uncovered.or(key.writes.get(held).uncovered));
            }
        }

        /** All attempts at one request have the same id. */
        public void attemptAt(String requestOf) {
            synchronized (key.history) {
                request = requestOf;
            }
        }

        String request() {
            return request;
        }

        Outcome outcome() {
            return outcome;
        }

        long returned() {
            return returned;
        }

        /** For a local quorum, whose size only the answer tells. */
        void required(int copies) {
            required = copies;
            byOwners = copies;
        }

        /** For a majority of a growing row: it has so many copies, and if it is strict, every later majority must meet it. */
        void storedByMajority(int copies, boolean strict) {
            required = copies;
            byOwners = strict ? intent.w() : 0;
        }

        int required() {
            return required;
        }

        int byOwners() {
            return byOwners;
        }

        List<String> acknowledgedBy() {
            return acknowledgedBy;
        }

        boolean isDelete() {
            return intent.delete();
        }

        /** All writes of the key that causally precede this one. */
        BitSet past() {
            return past;
        }

        boolean pastKnown() {
            return pastKnown;
        }

        @Nullable
        BitSet sessionPast() {
            return sessionPast;
        }

        boolean isAfter(Write other) {
            return past.get(other.index);
        }

        /** Whether no replica may hold the other beside this one. */
        boolean supersedes(Write other) {
            return isAfter(other) && !uncovered.get(other.index);
        }

        @Override
        public String toString() {
            return (isDelete() ? "delete " : "") + value()
                    + (intent.seen() == null ? " (no context)" : carried ? " (carried)" : "") + " by "
                    + intent.client() + " " + outcome + " [" + invoked / 1_000 + "-"
                    + (returned == Long.MAX_VALUE ? "" : returned / 1_000) + "us]";
        }
    }

    /** The answer to a client: the values of a read, or those of an acknowledged write. */
    public static final class Answer {
        final String client;
        private final boolean read;
        /** Owners that took part in a read. */
        final int r;

        final long invoked;
        final long returned;
        final boolean last;
        final List<Write> values;
        final List<String> strangers;
        /** White box: the writes whose dots the context covers; null if unknown. */
        @Nullable
        BitSet covered;
        /** Whether it is the answer of a single replica, after all had become equal. */
        boolean settled;
        /** Whether it answers a repetition whose value was replaced already, and so has a context without that value. */
        boolean outdated;
        /** Whether it leaves out some siblings, so that its context covers only its own values. */
        boolean partial;
        /** The number of the cluster that answered a read. */
        int cluster = 1;

        /** The datacenter whose owners answered it as a local quorum; otherwise empty. */
        String localQuorumIn = "";

        private Answer(
                String client,
                boolean read,
                int r,
                long invoked,
                long returned,
                boolean last,
                List<Write> values,
                List<String> strangers) {
            this.client = client;
            this.read = read;
            this.r = r;
            this.invoked = invoked;
            this.returned = returned;
            this.last = last;
            this.values = values;
            this.strangers = strangers;
        }

        boolean isRead() {
            return read;
        }

        /** What a client with this answer has seen. */
        public Seen seen() {
            BitSet writes = new BitSet();
            BitSet uncovered = new BitSet();
            for (Write value : values) {
                writes.set(value.index);
                writes.or(value.past);
                uncovered.or(partial ? value.past : value.uncovered);
            }
            values.forEach(value -> uncovered.set(value.index, outdated || value.mayBeFirstCopyIn(this)));
            return new Seen(writes, uncovered);
        }

        @Override
        public String toString() {
            return (isRead() ? "read" : "answer") + " by " + client + " [" + invoked / 1_000 + "-" + returned / 1_000
                    + "us] r=" + r + " of " + values.stream().map(Write::value).toList();
        }
    }

    /** A fallback has delivered its hint for the key to the owner, and no longer keeps it. */
    record HandedOver(String from, String to, long at) {}

    /** A node that was removed without its cooperation. */
    private record Removed(String node, int consulted, long at) {
        Destroyed copyOf(Write write) {
            return new Destroyed(node, consulted, Math.max(at, write.invoked), new BitSet());
        }
    }

    /** Whether a node was removed between these times. */
    boolean wasAnyRemoved(long from, long to) {
        return removed.stream().anyMatch(each -> each.at >= from && each.at <= to);
    }

    /** The lost copies of one write. */
    List<Destroyed> losses(Write write) {
        List<Destroyed> losses = new ArrayList<>(write.key.destroyed);
        removed.forEach(each -> losses.add(each.copyOf(write)));
        return losses;
    }

    /** A replica's copy that was lost, except for {@code survivors}, and restored from {@code consulted} others. */
    record Destroyed(String node, int consulted, long at, BitSet survivors) {}

    /** White box: a stored deletion, and the writes that it removed. */
    record Tombstone(long storedAt, BitSet removed) {}

    /** Everything that concerns one key. */
    static final class KeyHistory {
        final History history;
        final String name;
        final List<Write> writes = new ArrayList<>();
        final List<Answer> answers = new ArrayList<>();
        final List<Destroyed> destroyed = new ArrayList<>();
        final List<HandedOver> handedOver = new ArrayList<>();
        /** What each client saw in its last answer. */
        private final SortedMap<String, BitSet> lastSeen = new TreeMap<>();
        /** White box: values that deletions removed without being explained by an acknowledged delete. */
        final SortedMap<String, Tombstone> removedByUnknownDeletes = new TreeMap<>();

        private KeyHistory(History history, String name) {
            this.history = history;
            this.name = name;
        }
    }

    private final Evidence evidence;
    private final List<Integer> replicas;
    private final SortedMap<String, KeyHistory> keys = new TreeMap<>();
    private final List<Removed> removed = new ArrayList<>();
    private final List<Long> clustersEqualAt = new ArrayList<>();
    private boolean monotonicReads;
    private int level = Feature.LATEST_LEVEL;

    /** @param replicas N, the same for every key */
    public History(Evidence evidence, int replicas) {
        this(evidence, List.of(replicas));
    }

    /** For linked clusters. {@code replicas} holds the N of each one, in the order of their numbers. */
    History(Evidence evidence, List<Integer> replicas) {
        this.evidence = evidence;
        this.replicas = replicas;
    }

    Evidence evidence() {
        return evidence;
    }

    /** Reads repair before they answer, so that later reads show everything that an earlier one has shown. */
    public synchronized void promiseMonotonicReads() {
        monotonicReads = true;
    }

    /** For the writes that begin from now on, the lowest level that any node may use. The default is the latest level. */
    public synchronized void levelIs(int lowest) {
        level = lowest;
    }

    boolean monotonicReads() {
        return monotonicReads;
    }

    int replicas(int cluster) {
        return replicas.get(cluster - 1);
    }

    /** Linked clusters are equal now, so each of them has what the others have acknowledged so far. */
    synchronized void clustersAreEqual(long now) {
        clustersEqualAt.add(now);
    }

    /** Whether all clusters were equal at some time between these. */
    boolean wereClustersEqual(long from, long to) {
        return clustersEqualAt.stream().anyMatch(at -> from <= at && at <= to);
    }

    SortedMap<String, KeyHistory> keys() {
        return keys;
    }

    synchronized KeyHistory key(String name) {
        return keys.computeIfAbsent(name, absent -> new KeyHistory(this, absent));
    }

    /** A client sends a write now. Its outcome is unknown until the client gets an answer. */
    public synchronized Write invoke(Intent intent, long now) {
        KeyHistory key = key(intent.key());
        Write write = new Write(key, key.writes.size(), intent, now, evidence);
        write.storedOnce = level >= Feature.OFFERS.level();
        key.writes.add(write);
        return write;
    }

    /** White box: a coordinator has minted a dot for the put. Returns the write that stands for this dot. */
    synchronized Write copyOf(Write put) {
        Write copy = put.copies.isEmpty() ? put : invoke(put.intent, put.invoked);
        copy.cluster = put.cluster;
        copy.carried = put.carried;
        copy.storedOnce = put.storedOnce;
        copy.sessionPast = put.sessionPast;
        if (put.outcome == Outcome.NOTHING_WRITTEN) {
            copy.refused(put.returned);
        }
        put.copies.add(copy);
        return copy;
    }

    /** A read returned these values. {@code r} owners answered: as many as required, or fewer with fallbacks. */
    public synchronized Answer read(
            String key, String client, int r, long invoked, long returned, boolean last, List<String> values) {
        return add(key, client, true, r, invoked, returned, last, values);
    }

    /** A read returned only as many siblings as an answer can carry, so it proves nothing about the others. */
    public synchronized Answer partialRead(
            String key, String client, long invoked, long returned, List<String> values) {
        Answer answer = siblings(key, client, invoked, returned, values);
        answer.partial = true;
        return answer;
    }

    /** An acknowledged write returned the siblings that its coordinator held then. */
    public synchronized Answer siblings(String key, String client, long invoked, long returned, List<String> values) {
        return add(key, client, false, 0, invoked, returned, false, values);
    }

    private Answer add(
            String key,
            String client,
            boolean read,
            int r,
            long invoked,
            long returned,
            boolean last,
            List<String> values) {
        KeyHistory of = key(key);
        List<Write> known = new ArrayList<>(values.size());
        List<String> strangers = new ArrayList<>(0);
        for (String value : values) {
            Write write = writeOf(key, value);
            if (write == null) {
                strangers.add(value);
            } else {
                known.add(write);
                write.firstShown = Math.min(write.firstShown, returned);
            }
        }
        Answer answer = new Answer(client, read, r, invoked, returned, last, known, strangers);
        of.answers.add(answer);
        of.lastSeen.put(client, answer.seen().writes);
        return answer;
    }

    /** An acknowledged write returned only its own context. */
    public Answer ownContext(Write write, long returned) {
        return ownContext(write, List.of(), returned);
    }

    /** @param copies further copies of the same call that the context stands for */
    synchronized Answer ownContext(Write write, List<Write> copies, long returned) {
        List<Write> values =
                Stream.concat(Stream.of(write), copies.stream()).distinct().toList();
        Answer answer = new Answer(write.intent.client(), false, 0, write.invoked, returned, false, values, List.of());
        write.key.answers.add(answer);
        write.key.lastSeen.put(write.intent.client(), answer.seen().writes);
        return answer;
    }

    /**
     * The write belongs to a session: its client, or the library that carries contexts for it, guarantees that it
     * continues from the last answer that this client received for the key. Call this before the write is sent.
     */
    public synchronized void goesOnFromWhatItsClientSaw(Write write) {
        write.sessionPast = write.key.lastSeen.getOrDefault(write.intent.client(), new BitSet());
    }

    /** The write with this value; null if there is none. */
    synchronized @Nullable Write writeOf(String key, String value) {
        int mark = value.lastIndexOf('#');
        if (mark < 0 || !value.substring(0, mark).equals(key)) {
            return null;
        }
        List<Write> writes = key(key).writes;
        int index;
        try {
            index = Integer.parseInt(value, mark + 1, value.length(), 10);
        } catch (NumberFormatException notOurs) {
            return null;
        }
        return index >= 0 && index < writes.size() ? writes.get(index) : null;
    }

    /**
     * White box: the node is no longer an owner, and was replaced with data from {@code consulted} others. Data that it
     * alone has, and writes that it alone acknowledges from now on, are lost.
     */
    synchronized void removed(String node, int consulted, long now) {
        removed.add(new Removed(node, consulted, now));
    }

    /**
     * A node's copy of a key was damaged, and replaced by the data of that many other replicas: writes that it alone
     * had acknowledged are lost.
     */
    public synchronized void destroyed(String key, String node, int consulted, long now) {
        destroyed(key, node, consulted, now, new BitSet());
    }

    /**
     * White box: the node will not complete exchanges with the others to restore its lost copies, since it no longer
     * knows that it has to.
     */
    synchronized void consultsNobody(String node, long now) {
        for (KeyHistory key : keys.values()) {
            List<Destroyed> lost = key.destroyed.stream()
                    .filter(loss -> loss.node().equals(node) && loss.consulted() > 0)
                    .toList();
            lost.forEach(loss -> key.destroyed.add(new Destroyed(node, 0, now, loss.survivors())));
        }
    }

    /** White box: an owner now has the copy of the key that a fallback had. */
    synchronized void handedOver(String key, String from, String to, long now) {
        key(key).handedOver.add(new HandedOver(from, to, now));
    }

    /** White box: all copies were lost except those of these writes. */
    synchronized void destroyed(String key, String node, int consulted, long now, BitSet survivors) {
        key(key).destroyed.add(new Destroyed(node, consulted, now, survivors));
    }
}
