package dev.quorate.core.replica;

import dev.quorate.core.model.GroupedKey;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.node.NodeServices;
import dev.quorate.core.operation.Contest;
import dev.quorate.core.peer.Compared.LeafHash;
import dev.quorate.core.ring.ShardRange;
import dev.quorate.core.runtime.HybridClock;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.scaling.WorkMeter;
import dev.quorate.core.storage.ChangeTable;
import dev.quorate.core.storage.ErasureFence;
import dev.quorate.core.storage.HybridClockMark;
import dev.quorate.core.storage.LeafRebuild;
import dev.quorate.core.storage.LeafSums;
import dev.quorate.core.storage.MerkleTree;
import dev.quorate.core.storage.ObjectDigest;
import dev.quorate.core.storage.RemovalLog;
import dev.quorate.core.storage.ReplicaTable;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionRules;
import dev.quorate.core.version.VersionedObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;

/**
 * What one shard holds as a replica: records with their hints and hash tree, and the state of its slots. Coordination, hints, anti-entropy and transfer all
 * work on it. Confined to the event loop.
 */
public final class LocalReplica {
    /**
     * Room in a batch for everything besides the key and its object: hints for a whole row and their index, marks, a sort key, the leaf of
     * the hash tree, and framing. A key in the change log counts separately.
     */
    static final int BESIDE_RECORD = 4 << 10;

    private final NodeContext node;
    private final NodeServices whole;
    private final ShardRange range;
    private final Keyspace keyspace;
    private final ReplicationConfig config;
    private final VersionRules versions;
    private final HybridClock hybridClock;
    private final Lifetimes lifetimes;
    private final ClockGate clockGate;
    private final Metrics.Counter refusedOld;
    private final MerkleTree tree;
    private final LeafRebuild rebuild;
    private final ReplicaTable records;
    private final LinkMarks marks;
    private final RecoveringSlots recovering;
    private final MovingSlots moving;
    private final Ownership ownership;
    private final LostKeys lost;
    private final LoneWrites loneWrites;
    private final WorkMeter work;
    private final HybridClockMark clockMark;
    private final ChangeLog changes;
    private final OrderRepair orderRepair;
    private final SnapshotHold snapshotHold;
    private final LockCounts locks;
    private final RecentCalls calls;
    private final CallFences fences;
    private final GainedSlots gainedSlots;
    private long slowNanos = Long.MAX_VALUE;

    /** @param recovers false if no anti-entropy runs: then an empty disk is trusted */
    public LocalReplica(
            NodeContext node,
            NodeServices whole,
            ShardRange range,
            Keyspace keyspace,
            ReplicationConfig config,
            LifecycleConfig lifecycle,
            boolean recovers) {
        this.node = node;
        this.whole = whole;
        this.range = range;
        this.keyspace = keyspace;
        this.config = config;
        Metrics.Counter conflicts = node.metrics()
                .counter(
                        "dot_conflict_total",
                        "Merges that found two values with one dot: a node was restored or copied (rules.md A14)");
        this.versions = new VersionRules((kept, dropped) -> conflicts.increment());
        RecordCodec codec = new RecordCodec();
        this.hybridClock = new HybridClock(node.clock(), node.metrics());
        this.lifetimes = new Lifetimes(node, keyspace, lifecycle, versions);
        this.clockGate = new ClockGate(node, keyspace);
        this.refusedOld = node.metrics().counter("objects_refused_old_total", "Objects refused: read below the floor");
        this.tree = new MerkleTree(node.storage(), new ObjectDigest(keyspace.hashSeed()));
        this.rebuild = new LeafRebuild(node.storage(), tree, codec, node.loop(), node.metrics());
        this.records = new ReplicaTable(
                node.storage(),
                node.loop(),
                codec,
                tree,
                rebuild,
                lifetimes::dueSeconds,
                keyspace::orderKeyOf,
                node.metrics());
        records.afterEachRead(node.time()::renew);
        this.marks = new LinkMarks(records, keyspace);
        IntSupplier fenceSize = () -> node.table().width()
                - keyspace.smallestQuorum(node.ring().state().growth())
                + 1;
        this.recovering = new RecoveringSlots(node, whole, range, fenceSize, rebuild.fence(), recovers);
        this.moving = new MovingSlots(node);
        this.ownership = new Ownership(node, range, keyspace, moving);
        this.work = new WorkMeter(node.ring(), node.metrics());
        this.clockMark = new HybridClockMark(hybridClock, node.storage());
        this.changes = new ChangeLog(this);
        this.lost = new LostKeys(this);
        this.loneWrites = new LoneWrites(this);
        this.orderRepair = new OrderRepair(this);
        records.consult(lost);
        this.snapshotHold = new SnapshotHold(node, keyspace);
        this.locks = new LockCounts(changes);
        records.beforeEachPut((held, record) -> {
            snapshotHold.stored(record.key());
            locks.stored(held, record);
        });
        this.calls = new RecentCalls(this);
        this.fences = new CallFences(node, config.maxTimeout());
        this.gainedSlots = new GainedSlots(node, range);
    }

    /** Reads what a former process has stored, and rebuilds the tables that storage has lost. */
    public CompletionStage<Void> load(Set<Table> lostTables) {
        return records.hints()
                .load()
                .thenCompose(done -> changes.table().load())
                .thenCompose(done -> tree.load())
                .thenCompose(done -> rebuild.load())
                .thenCompose(done -> lost.load())
                .thenCompose(done -> loneWrites.load())
                .thenCompose(done -> orderRepair.load())
                .thenCompose(done -> new TableRebuild(this, lostTables).run())
                .thenCompose(done -> recovering.load())
                .thenCompose(found -> found == RecoveringSlots.DiskState.WITHOUT_LEAVES
                        ? rebuild.rebuildAll().thenCompose(done -> recovering.leavesComplete())
                        : CompletableFuture.completedFuture(null));
    }

    /** The sum over the records of a slot, those with hints included. */
    public MerkleTree.Root root(int slot) {
        int log2Slots = node.table().log2Slots();
        return tree.root(MerkleTree.firstLeaf(slot, log2Slots), MerkleTree.endLeaf(slot, log2Slots));
    }

    /** The leaves of a range that have records, ascending. */
    public List<LeafHash> leaves(int firstLeaf, int endLeaf) {
        List<LeafHash> leaves = new ArrayList<>();
        tree.visit(firstLeaf, endLeaf, (leaf, xor, count) -> leaves.add(new LeafHash(leaf, xor, count)));
        return leaves;
    }

    public boolean holdsRecords() {
        return tree.root(0, LeafSums.LEAVES).count() > 0;
    }

    /** False only if the cluster seems to be empty: a node without slots cannot tell. */
    public boolean mayHoldRecords() {
        return holdsRecords() || node.table().slotsOf(node.self()) == 0;
    }

    /** Whether this node may have lost the record since it had counted so many {@link ReplicaTable#damages damages}. */
    public boolean mayHaveLost(KeyHash hash, long damagesBefore) {
        RemovalLog damages = records().damages();
        return recovering().mayLack(hash)
                || damages.count() != damagesBefore
                        && !damages.removedSince(damagesBefore, List.of(hash)).isEmpty();
    }

    /** Whether an object that was read under that ring must not be stored. Ask inside the update: the floor may rise while that waits for its read. */
    public boolean refusesAsOld(long asOf) {
        // It was read so long ago that its tombstone may be gone (rules.md G6).
        boolean old = asOf < node.ring().state().floor();
        if (old) {
            refusedOld.increment();
        }
        return old;
    }

    /** Whether this node, which has stored a conditional or plain write with these dots, knows another value of the key (rules.md W3). */
    public Contest contest(Key key, KeyHash hash, VersionedObject held, List<Dot> written) {
        // Nearly every write finds only itself.
        if (!held.hasDots(written)) {
            List<Sibling> shown = lifetimes.shown(held);
            if (shown.stream().anyMatch(sibling -> !written.contains(sibling.dot()))) {
                return Contest.CONTESTED;
            }
            boolean holdsEnded = held.siblings().stream()
                    .anyMatch(sibling -> !written.contains(sibling.dot()) && !shown.contains(sibling));
            if (holdsEnded) {
                // A concurrent delete or an expired value. The write is not alone, but leaves no sibling to resolve.
                // What that one replaced may live on at another owner (rules.md O2).
                return Contest.UNKNOWN;
            }
        }
        if (ownership.isAddedOwner(key, hash)) {
            // Its word counts only beside that of a majority of the old owners, which know all earlier writes.
            return Contest.ALONE;
        }
        return hasAllWrites(key, hash) ? Contest.ALONE : Contest.UNKNOWN;
    }

    /** Whether this node is an owner that holds each write of the key that it has acknowledged, or that was acknowledged in its place. */
    public boolean hasAllWrites(Key key, KeyHash hash) {
        // The receiver of a slot may own it already, and have taken other writes (rules.md W4).
        boolean mayLackWrites = recovering.mayLack(hash) || moving.proxyOf(ownership.slot(hash)) != null;
        return ownership.owners(key, hash).contains(node.self()) && !mayLackWrites;
    }

    /**
     * Whether the log can take the record. A larger one is refused before it is merged, and both sides keep their own.
     */
    public boolean fits(StoredRecord record) {
        // The tail of a long sort key is in the batch a second time.
        int tail = Math.max(0, record.key().bytes().length() - GroupedKey.MAX_SHORT_SORT_KEY_LENGTH);
        long room = largestRecordBytes() - record.size() - tail;
        return room >= ChangeTable.MAX_BYTES_OF_A_CHANGE
                || room >= 0 && !changes.feedOf(record).isOn();
    }

    public long largestRecordBytes() {
        return node.storage().largestBatchBytes() - BESIDE_RECORD;
    }

    /** Removes a record with its hints and its reminder of that second, also on a full disk. Returns false if storage takes nothing now. */
    public boolean erase(KeyHash hash, StoredRecord held, int reminderSeconds) {
        if (node.storage().refusal(Storage.WriteKind.CLIENT_DELETE) != null) {
            return false;
        }
        changes().beforeRemovalOf(held);
        // A removal that a crash undoes is made again.
        var unused = records().erase(hash, held, reminderSeconds);
        return true;
    }

    /** Operations that take this long report when each replica answered. Without this call none does. */
    public void slowFrom(Duration limit) {
        slowNanos = limit.toNanos();
    }

    public long slowNanos() {
        return slowNanos;
    }

    /** Since 2020. */
    public int nowSeconds() {
        return lifetimes.nowSeconds();
    }

    public Lifetimes lifetimes() {
        return lifetimes;
    }

    public NodeContext node() {
        return node;
    }

    public NodeServices whole() {
        return whole;
    }

    public ShardRange range() {
        return range;
    }

    public Keyspace keyspace() {
        return keyspace;
    }

    public ReplicationConfig config() {
        return config;
    }

    public VersionRules versions() {
        return versions;
    }

    public HybridClock hybridClock() {
        return hybridClock;
    }

    public ClockGate clockGate() {
        return clockGate;
    }

    public HybridClockMark clockMark() {
        return clockMark;
    }

    public ChangeLog changes() {
        return changes;
    }

    public MerkleTree tree() {
        return tree;
    }

    public LeafRebuild rebuild() {
        return rebuild;
    }

    public ReplicaTable records() {
        return records;
    }

    public OrderRepair orderRepair() {
        return orderRepair;
    }

    public SnapshotHold snapshotHold() {
        return snapshotHold;
    }

    public LockCounts locks() {
        return locks;
    }

    public RecentCalls calls() {
        return calls;
    }

    public CallFences fences() {
        return fences;
    }

    public GainedSlots gainedSlots() {
        return gainedSlots;
    }

    public LinkMarks marks() {
        return marks;
    }

    public RecoveringSlots recovering() {
        return recovering;
    }

    public LoneWrites loneWrites() {
        return loneWrites;
    }

    public LostKeys lost() {
        return lost;
    }

    public ErasureFence erasures() {
        return rebuild.fence();
    }

    /** Whether storage may erase records of the slot at any moment (rules.md R7). */
    public boolean isErasing(int slot) {
        return erasures().covers(slot, node.table().log2Slots());
    }

    public MovingSlots moving() {
        return moving;
    }

    public WorkMeter work() {
        return work;
    }

    public Ownership ownership() {
        return ownership;
    }
}
