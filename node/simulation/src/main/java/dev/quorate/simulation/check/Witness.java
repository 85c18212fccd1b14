package dev.quorate.simulation.check;

import dev.quorate.core.Shard;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.KeyHasher;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.ring.RingVersion;
import dev.quorate.core.ring.SlotTable;
import dev.quorate.core.runtime.HybridClock;
import dev.quorate.core.storage.ObjectDigest;
import dev.quorate.core.storage.Table;
import dev.quorate.core.storage.WriteBatch;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.StoredRecord.Hint;
import dev.quorate.core.version.VersionedObject;
import dev.quorate.simulation.world.AgreedRing;
import dev.quorate.simulation.world.NodeSettings;
import dev.quorate.simulation.world.SimDisk;
import dev.quorate.simulation.world.SimProcess;
import dev.quorate.simulation.world.SimWorld;
import dev.quorate.simulation.world.Situation;
import dev.quorate.simulation.world.Situations;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Observes the inside of the nodes: every commit, every acknowledgement between nodes and every restart. It checks
 * invariants that are invisible from outside, and gives the history its white box evidence. It informs {@link DotWitness}
 * and {@link HashTreeWitness}, and sees only the default bucket of one cluster. What was collected counts as known to
 * every node: {@link LifecycleWitness} checks that it stays away.
 *
 * <ul>
 *   <li>I7: once healed, all owners of a key have the same siblings, and a hash tree always matches its records
 *   <li>I9: the context of a replica's record only grows
 *   <li>I10: after a restart a replica still has everything that it acknowledged, and so has the next owner once the
 *       replica has deleted it
 *   <li>I11: a node keeps a hint until the owner has the record
 * </ul>
 */
final class Witness {
    /** One machine's records, by key hash. */
    private static final class Machine {
        private final Map<Bytes, StoredRecord> held = new TreeMap<>();
        private final Map<Bytes, CausalContext> acknowledged = new TreeMap<>();
        /** The part that it acknowledged as an owner, which a successor has to have. Survives processes. */
        private final Map<Bytes, CausalContext> owed = new TreeMap<>();
        /** Records that it deleted with their slots since its process began. */
        private final Map<Bytes, Cleared> cleared = new TreeMap<>();
    }

    /** The context of a deleted record, the ring of the node at that time, and whether the record had hints. */
    private record Cleared(CausalContext context, RingVersion ring, boolean hinted) {}

    private final SimWorld world;
    private final History history;
    private final Situations situations;
    private final KeyHasher hasher;
    private final AgreedRing ring;
    private final RecordCodec codec = new RecordCodec();
    private final int rescueQuorum;
    private final Machine[] machines;
    private final Findings findings;
    private final DotWitness dots;
    private final HashTreeWitness trees;
    // By key hash.
    private final Map<Bytes, CausalContext> collected = new TreeMap<>();
    private long recordsWritten;

    /** @param rescueQuorum from how many other replicas a damaged record is restored */
    Witness(
            SimWorld world,
            History history,
            Situations situations,
            int machines,
            int rescueQuorum,
            Bytes hashSeed,
            AgreedRing ring,
            DotWitness dots,
            Findings findings) {
        this.ring = ring;
        this.rescueQuorum = rescueQuorum;
        this.world = world;
        this.history = history;
        this.situations = situations;
        this.hasher = new KeyHasher(hashSeed);
        this.findings = findings;
        this.dots = dots;
        this.trees = new HashTreeWitness(new ObjectDigest(hashSeed), findings);
        this.machines = new Machine[machines + 1];
        for (int machine = 1; machine <= machines; machine++) {
            this.machines[machine] = new Machine();
        }
    }

    /** The name of a node in the history, which all clusters share. */
    String nameOf(NodeId node) {
        return findings.place() + node;
    }

    private static boolean sees(Key key) {
        return key.bucketId() == 1;
    }

    /** A node is about to remove this object for good. */
    void collected(Bytes at, VersionedObject object) {
        if (object.isDeleted()) {
            collected.merge(at, object.context(), CausalContext::union);
        }
    }

    /** Whether a node with that record has all of a context, or needs it no longer. */
    private boolean accountsFor(Bytes at, @Nullable StoredRecord record, CausalContext context) {
        CausalContext gone = collected.getOrDefault(at, CausalContext.EMPTY);
        CausalContext knows = record == null ? gone : gone.union(record.object().context());
        return knows.union(context).equals(knows);
    }

    /** The writes of the key, deletes too, that the context covers or that have been collected. */
    BitSet coveredOrCollected(Key key, CausalContext context) {
        return dots.survivors(key, context.union(collected.getOrDefault(storageKey(key), CausalContext.EMPTY)));
    }

    KeyHash hash(Key key) {
        return hasher.hash(key);
    }

    Bytes storageKey(Key key) {
        return hash(key).toBytes();
    }

    /** Records written so far, on all machines. */
    long recordsWritten() {
        return recordsWritten;
    }

    /** Called before the batch becomes visible on that machine. */
    void committing(SimProcess process, WriteBatch batch) {
        for (WriteBatch.TableMutation change : batch.changes()) {
            if (change.table() == Table.DATA) {
                recordsWritten++;
                committing(process, change);
            }
        }
    }

    private void committing(SimProcess process, WriteBatch.TableMutation change) {
        Machine machine = machines[process.machine()];
        Bytes at = change.key();
        StoredRecord before = machine.held.get(at);
        Bytes bytes = change.value();
        StoredRecord after = bytes == null ? null : codec.decode(bytes);
        if (after != null && !sees(after.key())) {
            return;
        }
        if (after == null
                && before != null
                && accountsFor(at, null, before.object().context())) {
            machine.held.remove(at);
            return;
        }
        if (before != null && process.storage().wasReadDamaged(at) && !(after != null && knowsAll(after, before))) {
            // Replaced by the records of others: from here on this copy guarantees nothing.
            history.destroyed(
                    before.key().bytes().utf8(), nameOf(process.name()), rescueQuorum, world.now(), new BitSet());
            machine.acknowledged.remove(at);
            machine.owed.remove(at);
            machine.held.remove(at);
            before = null;
        }
        hintsAreKept(process, at, before, after);
        if (after == null) {
            if (before != null) {
                if (mustHold(process, before.key())) {
                    findings.violated("I9", before.key().bytes().utf8(), process.name() + " removed a record");
                }
                cleared(process, at, before);
                machine.held.remove(at);
                machine.acknowledged.remove(at);
                machine.owed.remove(at);
            }
            return;
        }
        String key = after.key().bytes().utf8();
        growsOnly(process, key, before, after);
        for (Sibling sibling : after.object().siblings()) {
            dots.namesOneWrite(process, before, after, sibling, ring.latest().allows(Feature.OFFERS));
        }
        machine.held.put(at, after);
    }

    /**
     * I11: a hint is dropped only when its owner has the record, or with a damaged record that an owner of the key
     * restores, since anti-entropy compensates for that. Records of keys that a node does not own all have hints. No
     * run lasts until a hint is too old.
     */
    private void hintsAreKept(
            SimProcess process, Bytes at, @Nullable StoredRecord before, @Nullable StoredRecord after) {
        StoredRecord either = after != null ? after : before;
        if (either == null
                || process.isImpostor()
                || before != null && before.hints().isEmpty() && after == null) {
            return;
        }
        String key = either.key().bytes().utf8();
        boolean member = mayHold(process, either.key());
        if (after != null && !member && after.hints().isEmpty()) {
            findings.violated("I11", key, process.name() + " does not own the key, but keeps a record without a hint");
        }
        for (Hint hint : after == null ? List.<Hint>of() : after.hints()) {
            if (before == null || before.hintFor(hint.owner()) == null) {
                situations.happened(Situation.HINT_KEPT);
            }
        }
        if (before == null) {
            return;
        }
        for (Hint hint : before.hints()) {
            if (after == null || after.hintFor(hint.owner()) == null) {
                hintIsGone(process, at, key, member, before, hint.owner(), after);
            }
        }
    }

    private void hintIsGone(
            SimProcess process,
            Bytes at,
            String key,
            boolean member,
            StoredRecord before,
            NodeId owner,
            @Nullable StoredRecord after) {
        boolean copyToo = after == null;
        StoredRecord theirs = machines[owner.number()].held.get(at);
        if (accountsFor(at, theirs, before.object().context())) {
            situations.happened(Situation.HINT_DELIVERED);
            if (copyToo) {
                history.handedOver(key, nameOf(process.name()), nameOf(owner), world.now());
            }
        } else if (hasCleared(owner.number(), at, before.object().context())
                && wentOn(owner, before.key(), before.object().context())) {
            situations.happened(Situation.HINT_DELIVERED);
            NodeId successor = ring.successor(owner, before.key());
            if (copyToo && successor != null) {
                history.handedOver(key, nameOf(process.name()), nameOf(successor), world.now());
            }
        } else if (isReroutedFrom(process, before, owner, member, after)) {
            situations.happened(Situation.HINT_REROUTED);
        } else if (member && process.storage().wasReadDamaged(at)) {
            // The record of another owner has replaced a damaged one, including its hints.
            situations.happened(Situation.HINT_DROPPED_BY_A_MEMBER);
        } else if (!wasDestroyed(key, owner)) {
            findings.violated(
                    "I11",
                    key,
                    process.name() + " dropped its hint for " + owner + ", which has " + theirs + " but not "
                            + before.object());
        }
    }

    private static boolean knowsAll(StoredRecord after, StoredRecord before) {
        CausalContext knows = after.object().context();
        return knows.union(before.object().context()).equals(knows);
    }

    /**
     * When a node deletes a record because the slot has another owner, that owner has to have it. I10: this includes
     * everything that the node had acknowledged.
     */
    private void cleared(SimProcess process, Bytes at, StoredRecord record) {
        Machine machine = machines[process.machine()];
        RingVersion by = process.ring(ring.latest()).version();
        machine.cleared.put(
                at, new Cleared(record.object().context(), by, !record.hints().isEmpty()));
        CausalContext owed = machine.owed.get(at);
        if (owed != null && !wentOn(process.name(), record.key(), owed)) {
            findings.violated(
                    "I10",
                    record.key().bytes().utf8(),
                    process.name() + " deleted records that it had acknowledged, " + owed + ", which "
                            + heldInPlaceOf(process.name(), record.key()));
        }
        NodeId successor = ring.successor(process.name(), record.key());
        if (record.hints().isEmpty() && successor != null && !successor.equals(process.name())) {
            history.handedOver(record.key().bytes().utf8(), nameOf(process.name()), nameOf(successor), world.now());
        }
    }

    /**
     * Whether the owner lost the slot, is vacant, is unreachable for a leaving node, or has been so for longer than hints are kept by the cluster's time. Its hints then
     * belong to this node, or to the present owners (rules.md A8).
     */
    private boolean isReroutedFrom(
            SimProcess process, StoredRecord before, NodeId owner, boolean member, @Nullable StoredRecord after) {
        List<NodeId> row = ring.owners(process.ring(ring.latest()), before.key());
        boolean forOthers = after != null && after.hints().stream().anyMatch(hint -> row.contains(hint.owner()));
        NodeEntry self = process.ring(ring.latest()).node(process.name());
        boolean leaves = self != null && self.status() == NodeStatus.DRAINING;
        long oldest = HybridClock.ofMillis(
                process.clusterMillis() - NodeSettings.HINT_WINDOW.toMillis() + HybridClock.MAX_AHEAD_MILLIS);
        boolean outdated =
                before.hints().stream().anyMatch(hint -> hint.owner().equals(owner) && hint.sinceHybridTime() < oldest);
        return (!row.contains(owner)
                        || leaves
                        || outdated
                        || process.ring(ring.latest()).isVacant(owner))
                && after != null
                && (member || forOthers);
    }

    /**
     * Records of an owner must stay, and those that a receiver gets from one; but not data left here before a transfer
     * began.
     */
    private boolean mustHold(SimProcess process, Key key) {
        return ring.owners(process.ring(ring.latest()), key).contains(process.name())
                || process.receives(ring.slot(process.ring(ring.latest()), key));
    }

    /** By the ring that the process uses, which may be outdated. */
    private boolean mayHold(SimProcess process, Key key) {
        return ring.mayHold(process.ring(ring.latest()), process.name(), key);
    }

    /** A node was removed without its cooperation: data that only this node had is lost. */
    void removed(NodeId node, int consulted) {
        history.removed(nameOf(node), consulted, world.now());
    }

    /** I9. */
    private void growsOnly(SimProcess process, String key, @Nullable StoredRecord before, StoredRecord after) {
        if (before == null) {
            return;
        }
        CausalContext knew = before.object().context();
        CausalContext knows = after.object().context();
        if (!knowsAll(after, before)) {
            findings.violated("I9", key, process.name() + " lost part of its context: had " + knew + ", has " + knows);
        }
        List<Dot> held = before.object().dots();
        for (Sibling sibling : after.object().siblings()) {
            if (knew.covers(sibling.dot()) && !held.contains(sibling.dot())) {
                findings.violated(
                        "I9",
                        key,
                        process.name() + " stored " + sibling.dot() + " again, which it had seen superseded");
            }
        }
    }

    /** A replica answered a peer. */
    void answered(SimProcess process, PeerRequest request, PeerReply reply) {
        if (request instanceof PeerRequest.StoreRecords page && reply instanceof PeerReply.RecordsStored stored) {
            for (int position = 0; position < page.records().size(); position++) {
                if (!stored.refused().containsKey(position)) {
                    answered(process, page.single(page.records().get(position)), PeerReply.Replicated.INSTANCE);
                }
            }
        }
        if (request instanceof PeerRequest.Keyed keyed && !sees(keyed.key())) {
            return;
        }
        // The receiver of a link answers for W owners, and need not be one of them. LinkWitness checks that promise.
        if (reply instanceof PeerReply.Replicated
                && request instanceof PeerRequest.Replicate replicate
                && replicate.cause() != PeerRequest.Cause.LINK) {
            acknowledged(process, replicate);
        }
        if (request instanceof PeerRequest.Offer offer) {
            answeredOffer(process, offer, reply);
        }
        if (reply instanceof PeerReply.ReadReply read
                && read.object() != null
                && request instanceof PeerRequest.Read asked) {
            dots.genuine(process, asked.key(), read.object());
        }
        if (reply instanceof PeerReply.CallFound found
                && found.object() != null
                && request instanceof PeerRequest.FindCall asked) {
            dots.genuine(process, asked.key(), found.object());
        }
    }

    /** Only the second answer of a partner promises that the write is durable. */
    private void answeredOffer(SimProcess process, PeerRequest.Offer offer, PeerReply reply) {
        if (reply == PeerReply.Offered.TAKEN) {
            dots.taken(offer);
        } else if (reply instanceof PeerReply.Replicated) {
            dots.taken(offer);
            acknowledged(process, offer.write());
        } else if (reply instanceof PeerReply.ReadReply refusal && refusal.object() != null) {
            dots.genuine(process, offer.key(), refusal.object());
        }
    }

    private void acknowledged(SimProcess process, PeerRequest.Replicate replicate) {
        Key key = replicate.key();
        CausalContext context = replicate.object().context();
        // Acknowledgements to the old owner of a moving slot are guaranteed by that owner until the move has ended.
        boolean asOwner = replicate.hintFor() == null && replicate.moveAttempt() == null;
        if (!hasCleared(process.machine(), storageKey(key), context)) {
            acknowledged(process.machine(), key, context, asOwner);
        } else if (asOwner && !wentOn(process.name(), key, context)) {
            // A change is forwarded before it is acknowledged, and may be deleted here in between: then the next owner
            // has to have it.
            findings.violated(
                    "I10",
                    key.bytes().utf8(),
                    process.name() + " acknowledged " + context + " after it had deleted that, which "
                            + heldInPlaceOf(process.name(), key));
        }
    }

    private boolean hasCleared(int machine, Bytes at, CausalContext context) {
        Cleared cleared = machines[machine].cleared.get(at);
        return cleared != null
                && !machines[machine].held.containsKey(at)
                && cleared.context.union(context).equals(cleared.context);
    }

    /**
     * Whether the present owner in that node's place has all this too. Not checked if a copy was lost on the way, or an
     * owner was removed without its cooperation: then the history checks whether others compensate for it.
     */
    private boolean wentOn(NodeId former, Key key, CausalContext context) {
        List<NodeId> line = succession(former, key);
        if (line.isEmpty()) {
            return true;
        }
        StoredRecord theirs = machines[line.get(line.size() - 1).number()].held.get(storageKey(key));
        return accountsFor(storageKey(key), theirs, context)
                || theirs != null && dots.coversWritesOf(key, theirs.object().context(), context)
                || line.stream().anyMatch(owner -> wasDestroyed(key.bytes().utf8(), owner) || ring.wasRemoved(owner));
    }

    private List<NodeId> succession(NodeId former, Key key) {
        Cleared cleared = machines[former.number()].cleared.get(storageKey(key));
        return ring.succession(former, cleared == null ? ring.latest().version() : cleared.ring, key);
    }

    private String heldInPlaceOf(NodeId former, Key key) {
        List<NodeId> line = succession(former, key);
        return "went through " + line + " and is not in "
                + machines[line.get(line.size() - 1).number()].held.get(storageKey(key));
    }

    /** A node sends a request to a peer. */
    void sent(SimProcess process, PeerRequest request) {
        if (request instanceof PeerRequest.StoreRecords page) {
            page.records().forEach(record -> sent(process, page.single(record)));
        }
        if (request instanceof PeerRequest.Offer offer && sees(offer.key())) {
            dots.offered(process, offer);
            dots.genuine(process, offer.key(), offer.write().object());
        }
        if (request instanceof PeerRequest.Replicate replicate && sees(replicate.key())) {
            dots.genuine(process, replicate.key(), replicate.object());
        }
    }

    private void acknowledged(int machine, Key key, CausalContext context, boolean asOwner) {
        machines[machine].acknowledged.merge(storageKey(key), context, CausalContext::union);
        if (asOwner) {
            machines[machine].owed.merge(storageKey(key), context, CausalContext::union);
        }
    }

    /** I10: a client that required {@code w} copies got the answer that these nodes have a dot. */
    void acknowledged(List<NodeId> nodes, int w, Key key, Dot dot) {
        String name = key.bytes().utf8();
        if (new TreeSet<>(nodes).size() < w) {
            findings.violated(
                    "I10", name, dot + " was acknowledged with " + nodes + " although " + w + " were required");
        }
        CausalContext own = CausalContext.EMPTY.withInterval(dot.actor(), dot.sequence(), dot.sequence(), 0);
        if (accountsFor(storageKey(key), null, own)) {
            return;
        }
        for (NodeId node : nodes) {
            StoredRecord record = machines[node.number()].held.get(storageKey(key));
            Cleared cleared = machines[node.number()].cleared.get(storageKey(key));
            if (record != null && record.object().context().covers(dot)) {
                boolean asOwner = record.hints().isEmpty() || ring.owners(key).contains(node);
                // The acknowledgement may be that of a former disk, and the copy a new one that is not synced yet.
                // Those
                // that a replica sends are noted when it sends them.
                if (node.number() == dot.actor().node() || !wasDestroyed(name, node)) {
                    acknowledged(node.number(), key, own, asOwner);
                }
            } else if (ring.owners(key).contains(node) && !wasDestroyed(name, node)) {
                // A fallback may have delivered its hint by now: I11 covers that.
                findings.violated("I10", name, node + " should have " + dot + ", but has " + record);
            } else if (cleared != null
                    && !cleared.hinted
                    && hasCleared(node.number(), storageKey(key), own)
                    && !wentOn(node, key, own)) {
                findings.violated("I10", name, node + " should have " + dot + ", which " + heldInPlaceOf(node, key));
            }
        }
    }

    /** False if each of these nodes has a record that lacks the dot. A fallback may have delivered its record by now. */
    boolean mayKnow(List<NodeId> nodes, Key key, Dot dot) {
        CausalContext own = CausalContext.EMPTY.withInterval(dot.actor(), dot.sequence(), dot.sequence(), 0);
        return nodes.stream()
                .map(node -> machines[node.number()].held.get(storageKey(key)))
                .anyMatch(record -> record == null || accountsFor(storageKey(key), record, own));
    }

    private boolean wasDestroyed(String key, NodeId node) {
        return history.key(key).destroyed.stream().anyMatch(loss -> loss.node().equals(nameOf(node)));
    }

    /**
     * The next process of a machine gets this disk: copies that are not on it are lost.
     *
     * @param consulted number of other owners with which the node completes exchanges before it answers reads again
     * @return whether data was lost that the machine had acknowledged
     */
    boolean diskReplaced(int number, SimDisk disk, int consulted) {
        Machine machine = machines[number];
        boolean lostAcknowledged = false;
        if (consulted == 0) {
            // An older image does not know that the node was recovering, for example because the former disk had been
            // empty.
            history.consultsNobody(nameOf(new NodeId(number)), world.now());
        }
        for (Map.Entry<Bytes, StoredRecord> entry : machine.held.entrySet()) {
            Bytes bytes = disk.table(Table.DATA).get(entry.getKey());
            CausalContext knows = bytes == null
                    ? CausalContext.EMPTY
                    : codec.decode(bytes).object().context();
            Key key = entry.getValue().key();
            CausalContext knew = entry.getValue().object().context();
            if (!knows.union(knew).equals(knows)) {
                history.destroyed(
                        key.bytes().utf8(),
                        nameOf(new NodeId(number)),
                        consulted,
                        world.now(),
                        dots.survivors(key, knows));
            }
            CausalContext promised = machine.acknowledged.getOrDefault(entry.getKey(), CausalContext.EMPTY);
            if (!knows.union(promised).equals(knows)) {
                machine.acknowledged.remove(entry.getKey());
                lostAcknowledged = true;
            }
            CausalContext owed = machine.owed.getOrDefault(entry.getKey(), CausalContext.EMPTY);
            if (!knows.union(owed).equals(knows)) {
                machine.owed.remove(entry.getKey());
            }
        }
        load(machine, disk);
        return lostAcknowledged;
    }

    /** The synced record is lost, and its slot recovers. A later record of the key may be in memory. */
    void erased(SimProcess process, Bytes at) {
        Machine machine = machines[process.machine()];
        StoredRecord lost = machine.held.get(at);
        if (lost != null) {
            history.destroyed(
                    lost.key().bytes().utf8(), nameOf(process.name()), rescueQuorum, world.now(), new BitSet());
        }
        machine.acknowledged.remove(at);
        machine.owed.remove(at);
        if (!process.storage().content(Table.DATA).containsKey(at)) {
            machine.held.remove(at);
        }
    }

    private void load(Machine machine, SimDisk disk) {
        machine.held.clear();
        machine.cleared.clear();
        disk.table(Table.DATA).forEach((at, bytes) -> machine.held.put(at, codec.decode(bytes)));
        machine.held.values().removeIf(record -> !sees(record.key()));
    }

    /** I10: a machine starts with the data on its disk. */
    void restarting(int number, SimDisk disk) {
        Machine machine = machines[number];
        load(machine, disk);
        machine.acknowledged.forEach((at, promised) -> {
            StoredRecord record = machine.held.get(at);
            CausalContext knows =
                    record == null ? CausalContext.EMPTY : record.object().context();
            if (!accountsFor(at, record, promised)) {
                findings.violated(
                        "I10",
                        record == null ? at.hex() : record.key().bytes().utf8(),
                        "n" + number + " acknowledged " + promised + " but after its restart has " + knows);
            }
        });
        // Reported once only.
        machine.acknowledged.clear();
        trees.leavesAgree(number, disk);
    }

    /** I7: null if all owners of each key have the same siblings and equal hash trees; otherwise a difference. */
    @Nullable
    String difference(SlotTable table, SortedMap<Integer, List<Shard>> treesOfMachines) {
        SortedMap<Bytes, List<NodeId>> all = new TreeMap<>();
        for (int number = 1; number < machines.length; number++) {
            machines[number].held.forEach((at, record) -> all.put(at, ring.ownersInBucket(record.key())));
        }
        return trees.difference(table, treesOfMachines, all, (owner, at) -> machines[owner.number()].held.get(at));
    }
}
