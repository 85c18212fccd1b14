package dev.quorate.core.topology.plan;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.Growth;
import dev.quorate.core.ring.Move;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.ring.RingVersion;
import dev.quorate.core.ring.SlotTable;
import dev.quorate.core.ring.StagedChange;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the staged changes would do if committed.
 *
 * @param planId identifies what the plan does: equal ids stand for equal plans
 * @param basedOn the ring from which it was computed
 * @param changes what it carries out
 * @param table the owners of all slots after all moves
 * @param pinned moves under way that go on unchanged
 * @param dropped moves, under way or not begun, that would be cancelled
 * @param moves the new ones, in their order
 * @param nodes by id, all that are in the ring before or after
 * @param traffic bytes that go from node to node, by the new moves only
 * @param estimated time, for the node with the most work: its moves, and its bytes at the given rate
 * @param warnings facts to check before committing
 * @param overfills receivers without free space, the fullest first; a commit is refused for them
 * @param growth that the plan begins; null if it raises no replicas
 */
public record RingPlan(
        long planId,
        RingVersion basedOn,
        SortedMap<NodeId, StagedChange> changes,
        SlotTable table,
        List<Move> pinned,
        List<Move> dropped,
        List<PlannedMove> moves,
        List<NodeShare> nodes,
        List<Traffic> traffic,
        long bytes,
        Duration estimated,
        List<Warning> warnings,
        List<Overfill> overfills,
        @Nullable Growth growth) {
    public RingPlan {
        changes = Collections.unmodifiableSortedMap(new TreeMap<>(changes));
        pinned = List.copyOf(pinned);
        dropped = List.copyOf(dropped);
        moves = List.copyOf(moves);
        nodes = List.copyOf(nodes);
        traffic = List.copyOf(traffic);
        warnings = List.copyOf(warnings);
        overfills = List.copyOf(overfills);
    }

    /** A replica of a slot that would move. */
    public record PlannedMove(Move.MoveKind kind, int slot, int position, NodeId from, NodeId to, long bytes) {}

    /**
     * The effect of the plan on one node.
     *
     * @param after its status once the plan is committed and done
     * @param weight once the plan is committed
     * @param target slots due to it by weight, racks and hosts
     * @param gives slots it loses, those of pinned moves included
     * @param gets slots it receives, those of pinned moves included
     * @param peakBytes the most it may hold meanwhile: all received slots before any given slot is purged
     * @param because the reason for its moves, in words
     */
    public record NodeShare(
            NodeId node,
            NodeStatus before,
            NodeStatus after,
            double weight,
            int slotsBefore,
            int slotsAfter,
            int target,
            int gives,
            int gets,
            long bytesBefore,
            long bytesAfter,
            long peakBytes,
            String because) {}

    /**
     * Bytes that one node would send to another; for the slots of a dead node, bytes that one of the other owners would
     * send.
     */
    public record Traffic(NodeId from, NodeId to, int slots, long bytes) {}

    /** A node that the plan would take beyond {@link #LIMIT_PERCENT} of the most that it can store. */
    public record Overfill(NodeId node, long peakBytes, long diskBytes) {
        /** The rest is left for the writes during the moves, and for the error of the estimate. */
        public static final int LIMIT_PERCENT = 85;

        /** The details of a warning or a rejection: all nodes, and the numbers of the first. */
        static SortedMap<String, String> details(List<Overfill> overfills) {
            Overfill fullest = overfills.get(0);
            return Warning.of(Warning.Concern.NO_ROOM)
                    .with(
                            "nodes",
                            overfills.stream().map(Overfill::node).sorted().toList())
                    .with("fullest", fullest.node)
                    .with("peak_mib", Math.round(fullest.peakBytes / (double) (1 << 20)))
                    .with("disk_mib", Math.round(fullest.diskBytes / (double) (1 << 20)))
                    .details();
        }
    }

    /** A fact to check before committing. */
    public record Warning(Concern kind, SortedMap<String, String> details) {
        /** The published kinds. */
        public enum Concern {
            /** Replica sets have fewer owners than wanted, because there are fewer hosts. */
            FEWER_OWNERS_THAN_WANTED,
            /** Some racks hold more than an even share of a replica set's owners, since the other racks have too few hosts. */
            RACKS_SHARED,
            /** Racks or datacenters of unequal size: nodes of small ones hold more than their weight says. */
            RACKS_UNEVEN,
            /** A node would hold noticeably more or less than its weight says. */
            SHARE_OFF_WEIGHT,
            /** A dead node's slots have too few other owners to be sure that no acknowledged write is missed: commit refuses. */
            TOO_FEW_SURVIVORS,
            /** The same, but staged as unsafe: acknowledged writes that only the dead node held are lost. */
            UNSAFE_RECOVERY,
            /** Moves under way would be cancelled; their copied data is copied again or dropped. */
            MOVES_DROPPED,
            /** Transfers are paused until an operator resumes them. */
            PAUSED,
            /** More slots would distribute the data more evenly: see split. */
            FEW_SLOTS_PER_NODE,
            /** A local quorum may miss earlier writes until the replicas have been compared (rules.md D3). */
            REPLICAS_CHANGE_DATACENTER,
            /** A bucket has only the first owners of each replica set, and in some replica sets they share a datacenter (rules.md D4). */
            BUCKET_IN_ONE_DATACENTER,
            /** R and W that applications give as numbers may no longer overlap among more replicas. */
            NUMERIC_QUORUMS,
            /** The ring gets more replicas, and a bucket that had fewer than the ring keeps its N. */
            BUCKET_NOT_RAISED,
            /** The ring gets more replicas, and a linearizable bucket keeps its N and its owners. */
            LINEARIZABLE_NOT_RAISED,
            /** A linearizable bucket keeps its replicas, but shares the records of its transactions with one that is raised. */
            TRANSACTIONS_RAISED,
            /** With two datacenters, majorities of owners and of voters do not survive the loss of either. */
            TWO_DATACENTERS,
            /** Owners are down, and raising the replicas needs all of them. */
            GROWTH_WAITS,
            /** Raising the replicas takes no slot from any node, so a later plan has to even out the shares. */
            SHARES_STAY_UNEVEN,
            /** Nodes that wait to join are down, so the plan gives them nothing. */
            JOINING_NODE_DOWN,
            /** Nodes that are down neither get nor give slots, so a later plan has to even out the shares. */
            DOWN_NODES_KEEP_SLOTS,
            /** Moves need nodes that are down: as the only possible receivers, or as sources. */
            MOVES_WAIT,
            /** Receivers would be fuller than {@link Overfill#LIMIT_PERCENT}: commit refuses, unless the operator overrides that. */
            NO_ROOM
        }

        public Warning {
            details = Collections.unmodifiableSortedMap(new TreeMap<>(details));
        }

        public static Warning of(Concern kind) {
            return new Warning(kind, new TreeMap<>());
        }

        public static Warning leftOut(List<NodeId> nodes) {
            return of(Concern.JOINING_NODE_DOWN).with("nodes", nodes);
        }

        public Warning with(String name, Object value) {
            SortedMap<String, String> more = new TreeMap<>(details);
            more.put(name, String.valueOf(value));
            return new Warning(kind, more);
        }

        public Warning with(String name, List<?> values) {
            return with(name, (Object) values.stream().map(String::valueOf).collect(Collectors.joining(",")));
        }
    }
}
