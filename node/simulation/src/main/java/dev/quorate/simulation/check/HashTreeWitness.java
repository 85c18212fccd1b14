package dev.quorate.simulation.check;

import dev.quorate.core.Shard;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.SlotTable;
import dev.quorate.core.storage.LeafDelta;
import dev.quorate.core.storage.LeafRebuild;
import dev.quorate.core.storage.LeafSums;
import dev.quorate.core.storage.MerkleTree;
import dev.quorate.core.storage.ObjectDigest;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.storage.Table;
import dev.quorate.core.version.RecordCodec;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.simulation.world.SimDisk;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** I7 for hash trees: the tree of a node matches its records, and owners with equal records have equal trees. */
final class HashTreeWitness {
    /** The records of the machines. */
    interface Holdings {
        /** Null if the machine has none. */
        @Nullable
        StoredRecord held(NodeId owner, Bytes storageKey);
    }

    private final RecordCodec codec = new RecordCodec();
    private final ObjectDigest digests;
    private final Findings findings;

    HashTreeWitness(ObjectDigest digests, Findings findings) {
        this.digests = digests;
        this.findings = findings;
    }

    /** I7: the leaves on a disk match its records, whatever a crash has lost. */
    void leavesAgree(int number, SimDisk disk) {
        if (disk.table(Table.META).isEmpty()) {
            // No node has ever started on this disk.
            return;
        }
        LeafSums sums = new LeafSums();
        disk.table(Table.DATA).forEach((at, bytes) -> {
            KeyHash hash = KeyHash.fromBytes(at);
            sums.add(
                    MerkleTree.leafOf(hash),
                    digests.of(hash, codec.decode(bytes).object()),
                    1);
        });
        disk.table(Table.MERKLE).forEach((at, bytes) -> {
            LeafDelta leaf = LeafDelta.of(at, bytes);
            sums.add(leaf.leaf(), leaf.xor(), -leaf.count());
        });
        BitSet suspects = new BitSet();
        disk.table(Table.META)
                .forEach((key, value) -> suspects.or(LeafRebuild.markedBy(new Storage.Entry(key, value))));
        sums.visit(0, LeafSums.LEAVES, (leaf, xor, count) -> {
            if (!suspects.get(leaf)) {
                findings.violated(
                        "I7",
                        "",
                        "n" + number + " starts with a leaf " + leaf + " whose count differs by " + count + " records");
            }
        });
    }

    /** I7: null if all owners of each key have the same siblings and equal hash trees; otherwise a difference. */
    @Nullable
    String difference(
            SlotTable table,
            SortedMap<Integer, List<Shard>> trees,
            SortedMap<Bytes, List<NodeId>> keys,
            Holdings holdings) {
        for (Map.Entry<Bytes, List<NodeId>> key : keys.entrySet()) {
            Bytes at = key.getKey();
            KeyHash hash = KeyHash.fromBytes(at);
            List<NodeId> owners = key.getValue();
            long first = digest(holdings.held(owners.get(0), at), hash);
            for (NodeId owner : owners) {
                if (digest(holdings.held(owner, at), hash) != first) {
                    return owner + " and " + owners.get(0) + " hold different siblings of " + at.hex();
                }
            }
        }
        for (int slot = 0; slot < table.slots(); slot++) {
            for (NodeId one : table.owners(slot)) {
                for (NodeId other : table.owners(slot)) {
                    if (one.compareTo(other) < 0
                            && !Objects.equals(
                                    shownRoot(trees, one, other, slot), shownRoot(trees, other, one, slot))) {
                        return one + " and " + other + " have equal records, but their trees of slot " + slot
                                + " differ";
                    }
                }
            }
        }
        return null;
    }

    private static MerkleTree.@Nullable Root shownRoot(
            SortedMap<Integer, List<Shard>> trees, NodeId owner, NodeId peer, int slot) {
        for (Shard shard : trees.getOrDefault(owner.number(), List.of())) {
            if (shard.replica().ownership().isInRange(slot)) {
                return shard.antiEntropy().rootFor(peer, slot);
            }
        }
        return null;
    }

    private long digest(@Nullable StoredRecord record, KeyHash hash) {
        return record == null ? 0 : digests.of(hash, record.object());
    }
}
