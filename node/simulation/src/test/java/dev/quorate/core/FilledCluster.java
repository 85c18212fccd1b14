package dev.quorate.core;

import dev.quorate.core.antientropy.AntiEntropyConfig;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.KeyHash;
import dev.quorate.core.model.Mode;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.LocalReplica;
import dev.quorate.core.replica.ReplicationConfig;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketCatalog;
import dev.quorate.core.ring.Move;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotTable;
import dev.quorate.core.storage.LeafSums;
import dev.quorate.core.storage.Lookup;
import dev.quorate.core.storage.MerkleTree;
import dev.quorate.core.version.Actor;
import dev.quorate.core.version.CausalContext;
import dev.quorate.core.version.Dot;
import dev.quorate.core.version.Sibling;
import dev.quorate.core.version.StoredRecord;
import dev.quorate.core.version.VersionedObject;
import dev.quorate.simulation.world.SimMessage;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Three owners of many keys, and a fourth member without slots, with the default settings of anti-entropy. The keys are in groups, so that a few thousand
 * of them make leaves as full as those of a large node. They are stored directly, and so leave no hints.
 */
public final class FilledCluster {
    private static final NodeId THIRD = new NodeId(3);
    private static final NodeId FOURTH = new NodeId(4);
    private static final int BUCKET_ID = 1;
    private static final int LOG2_SLOTS = 2;
    private static final Bytes VALUE = Bytes.utf8("v".repeat(100));

    public final ManualCluster cluster;
    private final int keys;
    private final int keysOfGroup;

    public FilledCluster(int groups, int keysOfGroup) {
        this.keys = groups * keysOfGroup;
        this.keysOfGroup = keysOfGroup;
        Bucket grouped = new Bucket(
                        "groups",
                        BUCKET_ID,
                        3,
                        2,
                        2,
                        Bucket.BlindWrites.SIBLING,
                        Mode.STRICT,
                        Mode.STRICT,
                        Bucket.Repair.ASYNC,
                        Bytes.EMPTY)
                .withSeparator(Bytes.utf8("/"));
        List<NodeId> row = List.of(new NodeId(1), new NodeId(2), THIRD);
        SlotTable table = SlotTable.of(3, LOG2_SLOTS, CoreNode.members(4), Collections.nCopies(1 << LOG2_SLOTS, row));
        this.cluster = new ManualCluster(
                RingState.of(table)
                        .edit()
                        .buckets(BucketCatalog.NONE.or(List.of(grouped)))
                        .build(),
                Bucket.BlindWrites.OVERWRITE_SEEN,
                AntiEntropyConfig.DEFAULTS,
                ReplicationConfig.DEFAULTS);
        cluster.pass(Duration.ofSeconds(20));
    }

    public int keys() {
        return keys;
    }

    public LocalReplica replica(int node) {
        return cluster.node(node).core().shard().replica();
    }

    public Key key(int number) {
        return new Key(BUCKET_ID, Bytes.utf8(number / keysOfGroup + "/" + number));
    }

    /** Gives the three owners the first version of every key, except that the third one lacks some. */
    public void fill(IntPredicate thirdLacks) {
        store(1, key -> true, 1, 1);
        store(2, key -> true, 1, 1);
        store(3, thirdLacks.negate(), 1, 1);
    }

    /** Merges a version of the chosen keys, which was written in that second. It replaces the earlier versions of the same writer. */
    public void store(int node, IntPredicate chosen, int writer, int second) {
        LocalReplica replica = replica(node);
        Actor actor = new Actor(1, writer, 99);
        VersionedObject object = VersionedObject.of(
                CausalContext.EMPTY.withInterval(actor, 1, second, second),
                List.of(new Sibling(new Dot(actor, second), second, Sibling.Content.VALUE, VALUE)));
        IntStream.range(0, keys).filter(chosen).mapToObj(this::key).forEach(key -> {
            KeyHash hash = replica.keyspace().hash(key);
            replica.records().update(key, hash, lookup -> {
                StoredRecord held = lookup instanceof Lookup.Found found ? found.record() : null;
                var unused =
                        replica.records().commit(hash, held, replica.versions().merge(held, key, object));
            });
        });
    }

    /** As {@code kvctl repair start}: every node compares with every peer at once. */
    public void repairAll() {
        cluster.nodes().forEach(node -> node.core().shard().antiEntropy().repair(null));
    }

    public void repair(int leader, int peer) {
        cluster.node(leader).core().shard().antiEntropy().repair(new NodeId(peer));
    }

    public void wipe(int node) {
        cluster.node(node).storage.clear();
        cluster.node(node).start();
    }

    /** All slots move from the third node to the fourth. */
    public void moveAllFromThird() {
        IntStream.range(0, 1 << LOG2_SLOTS)
                .forEach(slot -> cluster.commit(edit -> edit.plan(Move.MoveKind.MOVE, slot, 2, THIRD, FOURTH)));
        cluster.allAdoptTheRing();
    }

    public MerkleTree.Root root(int node) {
        return replica(node).tree().root(0, LeafSums.LEAVES);
    }

    /** The records that a message carries. */
    public static int recordsIn(SimMessage message) {
        if (!message.isRequest()) {
            return message.reply() instanceof PeerReply.RangeSynced synced
                    ? synced.records().size()
                    : 0;
        }
        if (message.request() instanceof PeerRequest.StoreRecords page) {
            return page.records().size();
        }
        return message.request() instanceof PeerRequest.Replicate one && one.cause() == PeerRequest.Cause.ANTI_ENTROPY
                ? 1
                : 0;
    }
}
