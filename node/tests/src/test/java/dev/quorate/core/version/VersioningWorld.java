package dev.quorate.core.version;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * One key on five nodes, three owners and two fallbacks, and four clients with stale or missing contexts. Messages are
 * lost, late and repeated; records are delivered as hints, dropped and received back; nodes crash back to an older
 * state, lose their data, and prune contexts. The test also records, for each write, which writes its client had really
 * seen. Records, messages and tokens go through the real codecs.
 *
 * <p>This is a port of the reference model that compared the candidate schemes: the weaker ones differ only in {@link
 * Scheme}.
 */
final class VersioningWorld {
    private static final Key KEY = new Key(1, Bytes.utf8("the only key"));
    private static final KeyHash HASH = new KeyHash(0x0123456789abcdefL, 42);
    private static final RecordCodec CODEC = new RecordCodec();
    private static final ContextToken TOKENS = new ContextToken(Bytes.utf8("sixteen bytes ok"));
    private static final int STATES_REMEMBERED = 4;

    /** How a node identifies its writes, and which earlier ones a write claims to have seen. For the latter, a test plants the edit with the name of the scheme. */
    enum Scheme {
        /** The scheme of this store. */
        OWN_MARKER,
        /** Extends its newest interval in the record, wherever the record came from. */
        PLAIN_INTERVALS,
        /** Classic version vector: node and a counter per key. */
        COUNTER_PER_KEY,
        /** Version vector over a counter of the whole node: an entry claims everything below it. */
        COUNTER_PER_NODE,
        /** A counter per key that begins again under a new epoch when the key was absent. */
        EPOCH,
        /** The scheme of this store, but a node that starts empty keeps its boot number and counts from one again. */
        BOOT_REUSED
    }

    /** The context in the answer to a put. */
    enum Answer {
        /** That of this store. */
        SEEN_AND_OWN_DOT,
        /** The stored object's context. */
        WHOLE_CONTEXT,
        /** The stored object's context if the write is its only sibling, so that the client has seen everything. */
        WHOLE_CONTEXT_IF_ALONE
    }

    /** Faults besides those of the network. */
    record Faults(boolean crashes, boolean wipes, boolean pruning) {
        static final Faults NONE = new Faults(false, false, false);
        static final Faults CRASHES = new Faults(true, true, false);
        static final Faults ALL = new Faults(true, true, true);
    }

    /** The state of all writes after all remaining records were merged. */
    record Verdict(int writes, int lost, int falseSiblings, int dotConflicts, boolean orderMattered) {}

    private static final class Node {
        final int number;
        long boot = 1;
        long sequence;
        long epoch = 1;
        long epochFloor;

        @Nullable
        Bytes disk;

        final Deque<Bytes> committed = new ArrayDeque<>();

        Node(int number) {
            this.number = number;
        }

        Actor actor() {
            return new Actor(0, number, boot);
        }

        void store(StoredRecord record) {
            Bytes bytes = CODEC.encode(record);
            disk = bytes;
            committed.addLast(bytes);
            if (committed.size() > STATES_REMEMBERED) {
                committed.removeFirst();
            }
        }

        @Nullable
        StoredRecord load() {
            return disk == null ? null : CODEC.decode(disk);
        }

        void drop() {
            disk = null;
            committed.clear();
            epoch++;
        }
    }

    private record Message(Node to, Bytes object) {}

    /** A client's token, if any, and the writes that it has really seen, which the store does not know. */
    private record Client(@Nullable Bytes token, BitSet truth) {}

    private final SplittableRandom random;
    private final Scheme scheme;
    private final Answer answer;
    private final Faults faults;
    /** False if a mistake is planted: then the verdict has to show it. */
    private final boolean checksEachState;

    private final VersionRules rules;
    private final List<Node> owners = List.of(new Node(1), new Node(2), new Node(3));
    private final List<Node> fallbacks = List.of(new Node(4), new Node(5));
    private final List<Node> nodes = new ArrayList<>();
    private final Client[] clients = new Client[4];
    private final List<Message> network = new ArrayList<>();
    /** For each write, the writes that its client had seen. */
    private final List<BitSet> pasts = new ArrayList<>();

    private final List<Dot> dots = new ArrayList<>();
    /** Writes whose last copy was lost with a disk, or that were deleted everywhere: they need not exist any more. */
    private final BitSet excused = new BitSet();

    private int dotConflicts;

    VersioningWorld(long seed, Scheme scheme, Answer answer, Faults faults) {
        this.random = new SplittableRandom(seed);
        this.scheme = scheme;
        this.answer = answer;
        this.faults = faults;
        this.checksEachState = scheme == Scheme.OWN_MARKER && answer != Answer.WHOLE_CONTEXT;
        this.rules = new VersionRules((kept, dropped) -> dotConflicts++);
        nodes.addAll(owners);
        nodes.addAll(fallbacks);
        for (int i = 0; i < clients.length; i++) {
            clients[i] = new Client(null, new BitSet());
        }
    }

    Verdict run(int steps) {
        for (int i = 0; i < steps; i++) {
            step();
        }
        List<VersionedObject> left = everywhere();
        BitSet found = new BitSet();
        boolean orderMattered = false;
        if (!left.isEmpty()) {
            VersionedObject forwards = mergeAll(left);
            Collections.reverse(left);
            orderMattered = !mergeAll(left).encoded().equals(forwards.encoded());
            found = writesIn(forwards);
        }
        BitSet live = new BitSet();
        live.set(0, pasts.size());
        pasts.forEach(live::andNot);
        BitSet falseSiblings = copy(found);
        falseSiblings.andNot(live);
        live.andNot(excused);
        live.andNot(found);
        return new Verdict(pasts.size(), live.cardinality(), falseSiblings.cardinality(), dotConflicts, orderMattered);
    }

    private void step() {
        int dice = random.nextInt(100);
        if (dice < 30) {
            put(random.nextInt(100) < 60 ? any(owners) : any(fallbacks), random.nextInt(clients.length));
        } else if (dice < 50) {
            read(any(nodes), random.nextInt(clients.length));
        } else if (dice < 68) {
            send(any(nodes), any(nodes));
        } else if (dice < 84) {
            deliver();
        } else if (dice < 92) {
            handOffAndDrop(random.nextInt(100) < 60 ? any(fallbacks) : any(owners));
        } else if (dice < 93) {
            collectTombstones();
        } else if (dice < 94) {
            loseMessage();
        } else if (dice < 95 && faults.wipes()) {
            wipe(any(nodes));
        } else if (dice < 97 && faults.crashes()) {
            crash(any(owners));
        } else if (dice < 99 && faults.pruning()) {
            forget(any(nodes));
        }
    }

    private void put(Node node, int client) {
        StoredRecord local = node.load();
        BitSet truth = copy(clients[client].truth);
        CausalContext seen = CausalContext.EMPTY;
        Bytes token = clients[client].token;
        if (token != null) {
            seen = TOKENS.open(KEY, HASH, token);
        } else if (local != null && random.nextBoolean()) {
            // A blind put under overwrite_seen: by definition it has seen what its coordinator holds.
            seen = local.object().context();
            truth.or(knownTo(local.object()));
        }
        Dot dot = mint(node, local, seen);
        int write = pasts.size();
        pasts.add(copy(truth));
        dots.add(dot);
        boolean delete = random.nextInt(100) < 20;
        // A tombstone has no value, so writes are identified by their clock.
        StoredRecord written = rules.put(
                local,
                KEY,
                seen,
                dot,
                write,
                delete ? Sibling.Content.TOMBSTONE : Sibling.Content.VALUE,
                delete
                        ? Bytes.EMPTY
                        : Bytes.owning(ByteBuffer.allocate(4).putInt(write).array()),
                pasts.size());
        node.store(written);
        if (checksEachState) {
            if (rules.alreadyNames(local, seen, dot)) {
                throw new AssertionError("minted a dot that was known already: " + dot);
            }
            checkCausallyClosed(written.object());
        }
        if (random.nextBoolean()) {
            CausalContext answered = switch (answer) {
                case SEEN_AND_OWN_DOT -> rules.answerContext(seen, dot, pasts.size());
                case WHOLE_CONTEXT -> written.object().context();
                case WHOLE_CONTEXT_IF_ALONE ->
                    written.object().siblingCount() == 1
                            ? written.object().context()
                            : rules.answerContext(seen, dot, pasts.size());
            };
            truth.set(write);
            clients[client] = new Client(TOKENS.seal(KEY, HASH, answered), truth);
        }
    }

    private Dot mint(Node node, @Nullable StoredRecord local, CausalContext seen) {
        CausalContext held =
                local == null ? CausalContext.EMPTY : local.object().context();
        return switch (scheme) {
            case OWN_MARKER, PLAIN_INTERVALS, COUNTER_PER_NODE, BOOT_REUSED -> new Dot(node.actor(), ++node.sequence);
            case COUNTER_PER_KEY -> {
                Actor actor = new Actor(0, node.number, 1);
                yield new Dot(actor, Math.max(0, Math.max(held.highest(actor), seen.highest(actor))) + 1);
            }
            case EPOCH -> {
                Actor newest = new Actor(0, node.number, node.epoch);
                for (int i = held.entryCount() - 1; i >= 0; i--) {
                    Actor actor = held.actorOf(i);
                    if (actor.node() == node.number && actor.boot() >= Math.max(1, node.epochFloor)) {
                        newest = actor;
                        break;
                    }
                }
                yield new Dot(newest, Math.max(0, held.highest(newest)) + 1);
            }
        };
    }

    private void read(Node node, int client) {
        if (random.nextInt(100) < 10) {
            clients[client] = new Client(null, new BitSet());
            return;
        }
        StoredRecord record = node.load();
        clients[client] = record == null
                ? new Client(null, new BitSet())
                : new Client(TOKENS.seal(KEY, HASH, record.object().context()), knownTo(record.object()));
    }

    private void send(Node from, Node to) {
        StoredRecord record = from.load();
        if (from != to && record != null) {
            network.add(new Message(to, record.object().encoded()));
        }
    }

    private void deliver() {
        if (!network.isEmpty()) {
            int chosen = random.nextInt(network.size());
            boolean doubled = random.nextInt(100) < 20;
            Message message = doubled ? network.get(chosen) : network.remove(chosen);
            receive(message.to, VersionedObject.decode(message.object));
        }
    }

    private void receive(Node node, VersionedObject object) {
        StoredRecord local = node.load();
        StoredRecord merged = rules.merge(local, KEY, object);
        if (merged != local) {
            node.store(merged);
        }
        if (checksEachState) {
            checkCausallyClosed(merged.object());
        }
    }

    private void handOffAndDrop(Node from) {
        StoredRecord record = from.load();
        Node to = any(owners);
        if (record != null && to != from) {
            receive(to, VersionedObject.decode(record.object().encoded()));
            from.drop();
        }
    }

    /** Allowed only if no remaining record or message could bring an older write back. */
    private void collectTombstones() {
        StoredRecord first = owners.get(0).load();
        if (first == null || !network.isEmpty() || !first.object().isDeleted()) {
            return;
        }
        for (Node node : nodes) {
            StoredRecord record = node.load();
            boolean agrees = fallbacks.contains(node)
                    ? record == null
                    : record != null && rules.sameDots(record.object(), first.object());
            if (!agrees) {
                return;
            }
        }
        excused.or(writesIn(first.object()));
        owners.forEach(Node::drop);
    }

    private void loseMessage() {
        if (!network.isEmpty()) {
            BitSet before = present();
            network.remove(random.nextInt(network.size()));
            excuseWhatWentSince(before);
        }
    }

    /** A node starts again with an empty disk. */
    private void wipe(Node node) {
        BitSet before = present();
        node.drop();
        restart(node);
        excuseWhatWentSince(before);
    }

    /** The last commit was not durable and is lost. */
    private void crash(Node node) {
        if (node.committed.size() > 1) {
            BitSet before = present();
            node.committed.removeLast();
            node.disk = node.committed.getLast();
            restart(node);
            excuseWhatWentSince(before);
        }
    }

    private void restart(Node node) {
        node.sequence = 0;
        if (scheme != Scheme.BOOT_REUSED) {
            node.boot++;
        }
        node.epoch++;
        node.epochFloor = node.epoch;
    }

    /** The worst case of pruning: any node may lose any interval without siblings at any time. */
    private void forget(Node node) {
        StoredRecord record = node.load();
        if (record == null) {
            return;
        }
        CausalContext context = record.object().context();
        boolean[] dropped = new boolean[context.entryCount()];
        int chosen = random.nextInt(dropped.length);
        for (Dot dot : record.object().dots()) {
            if (context.entryCovering(dot) == chosen) {
                return;
            }
        }
        dropped[chosen] = true;
        node.disk = CODEC.encode(new StoredRecord(
                KEY,
                VersionedObject.of(
                        context.withoutEntries(dropped, 1), record.object().siblings()),
                record.own()));
    }

    /** A record has, for each write that its context covers, that sibling or one that has seen it. */
    private void checkCausallyClosed(VersionedObject object) {
        BitSet known = knownTo(object);
        for (int write = 0; write < dots.size(); write++) {
            if (object.context().covers(dots.get(write)) && !known.get(write)) {
                throw new AssertionError(object + " covers " + dots.get(write) + ", which nothing in it has seen");
            }
        }
    }

    private void excuseWhatWentSince(BitSet before) {
        before.andNot(present());
        excused.or(before);
    }

    private BitSet present() {
        BitSet writes = new BitSet();
        everywhere().forEach(object -> writes.or(writesIn(object)));
        return writes;
    }

    private List<VersionedObject> everywhere() {
        List<VersionedObject> objects = new ArrayList<>();
        for (Node node : nodes) {
            StoredRecord record = node.load();
            if (record != null) {
                objects.add(record.object());
            }
        }
        network.forEach(message -> objects.add(VersionedObject.decode(message.object)));
        return objects;
    }

    private VersionedObject mergeAll(List<VersionedObject> objects) {
        VersionedObject merged = objects.get(0);
        for (VersionedObject object : objects) {
            merged = rules.merge(merged, object);
        }
        return merged;
    }

    private BitSet knownTo(VersionedObject object) {
        BitSet known = writesIn(object);
        for (Sibling sibling : object.siblings()) {
            known.or(pasts.get((int) sibling.hybridTime()));
        }
        return known;
    }

    private static BitSet writesIn(VersionedObject object) {
        BitSet writes = new BitSet();
        for (Sibling sibling : object.siblings()) {
            writes.set((int) sibling.hybridTime());
        }
        return writes;
    }

    private Node any(List<Node> among) {
        return among.get(random.nextInt(among.size()));
    }

    private static BitSet copy(BitSet bits) {
        return (BitSet) bits.clone();
    }
}
