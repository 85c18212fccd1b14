package dev.quorate.core.replica;

import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.CurrentRing;
import dev.quorate.core.ring.Move;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.ring.ShardRange;
import java.util.List;

/** Which nodes own a key or a slot in the present ring, and what this node may hold. Confined to the event loop. */
public final class Ownership {
    private final NodeId self;
    private final CurrentRing ring;
    private final ShardRange range;
    private final Keyspace keyspace;
    private final MovingSlots moving;

    Ownership(NodeContext node, ShardRange range, Keyspace keyspace, MovingSlots moving) {
        this.self = node.self();
        this.ring = node.ring();
        this.range = range;
        this.keyspace = keyspace;
        this.moving = moving;
    }

    public int slot(KeyHash hash) {
        return hash.slot(ring.table().log2Slots());
    }

    /** The epoch of the key's row. */
    public long rowEpoch(KeyHash hash) {
        return ring.state().rowEpoch(slot(hash));
    }

    /** The owners of a key, in preference order. Empty for a bucket that this node does not know. */
    public List<NodeId> owners(Key key, KeyHash hash) {
        Bucket bucket = keyspace.bucketOf(key);
        if (bucket == null) {
            return List.of();
        }
        List<NodeId> row = ring.table().owners(slot(hash));
        return bucket.n() == row.size() ? row : row.subList(0, bucket.n());
    }

    /** Whether the ring has such a slot, and it belongs to this shard's range. */
    public boolean isInRange(int slot) {
        return range.contains(slot, ring.table().log2Slots());
    }

    /** Whether this shard of this node owns the slot. */
    public boolean owns(int slot) {
        return isInRange(slot) && ring.table().owns(self, slot);
    }

    /** Whether it owns the slot or is becoming an owner, so that its records stay and are not left over for a purge. */
    public boolean mayOwn(int slot) {
        return owns(slot) || moving.receives(slot);
    }

    /** Whether that node may hold the key, as an owner or as the receiver of its slot. */
    public boolean mayHold(NodeId node, Key key, KeyHash hash) {
        List<NodeId> owners = owners(key, hash);
        if (owners.contains(node)) {
            return true;
        }
        Move move = ring.state().currentMove(slot(hash));
        return move != null
                && move.kind() == Move.MoveKind.MOVE
                && move.to().equals(node)
                && owners.contains(move.from());
    }

    /**
     * Whether this node may be a fallback for the key. Not if it is joining or leaving, has not yet purged the slot that it gave away, or is receiving the
     * slot: then one write would be acknowledged for two positions, but stored on one disk only (rules.md A12).
     */
    public boolean mayBeFallback(KeyHash hash) {
        int slot = slot(hash);
        return is(NodeStatus.NORMAL) && !moving.leftovers().containsKey(slot) && (!moving.receives(slot) || owns(slot));
    }

    /** Whether this node has given away all its slots and is about to leave. */
    public boolean isLeaving() {
        return is(NodeStatus.DRAINING) && ring.table().slotsOf(self) == 0;
    }

    private boolean is(NodeStatus status) {
        NodeEntry entry = ring.state().node(self);
        return entry != null && entry.status() == status;
    }
}
