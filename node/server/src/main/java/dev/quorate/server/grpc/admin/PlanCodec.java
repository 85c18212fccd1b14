package dev.quorate.server.grpc.admin;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.topology.plan.RingPlan;
import dev.quorate.proto.admin.v1.GetPlanResponse;
import dev.quorate.server.grpc.StatusMapping;
import java.util.List;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Writes a plan for operators. */
final class PlanCodec {
    private PlanCodec() {}

    /** @throws IllegalArgumentException if it is not the id of a plan */
    static long planId(String text) {
        if (!text.matches("[0-9a-f]{16}")) {
            throw new IllegalArgumentException("'" + text + "' is not the id of a plan: GetPlan returns it");
        }
        return Long.parseUnsignedLong(text, 16);
    }

    static GetPlanResponse response(RingPlan plan, long bytesPerSlot, @Nullable NodeId explain) {
        GetPlanResponse.Builder response = GetPlanResponse.newBuilder()
                .setPlanId("%016x".formatted(plan.planId()))
                .setRingVersion(plan.basedOn().packed())
                .setFewestMoves(fewestMoves(plan))
                .setBytesPerSlot(bytesPerSlot)
                .setBytes(plan.bytes())
                .setChecksDisks(true)
                .setMillis(bytesPerSlot == 0 ? -1 : plan.estimated().toMillis());
        plan.changes().forEach((node, change) -> response.addChanges(ChangeCodec.staged(node, change)));
        for (RingPlan.NodeShare share : plan.nodes()) {
            response.addNodes(GetPlanResponse.Node.newBuilder()
                    .setId(share.node().toString())
                    .setStatusBefore(ChangeCodec.status(share.before()))
                    .setStatusAfter(ChangeCodec.status(share.after()))
                    .setWeight(share.weight())
                    .setSlotsBefore(share.slotsBefore())
                    .setSlotsAfter(share.slotsAfter())
                    .setSlotsDue(share.target())
                    .setSlotsIn(share.gets())
                    .setSlotsOut(share.gives())
                    .setBytesBefore(share.bytesBefore())
                    .setBytesAfter(share.bytesAfter())
                    .setPeakBytes(share.peakBytes())
                    .setBecause(share.because()));
        }
        for (RingPlan.Traffic traffic : plan.traffic()) {
            response.addFlows(GetPlanResponse.Flow.newBuilder()
                    .setFrom(traffic.from().toString())
                    .setTo(traffic.to().toString())
                    .setSlots(traffic.slots())
                    .setBytes(traffic.bytes()));
        }
        for (RingPlan.PlannedMove move : plan.moves()) {
            response.addMoves(dev.quorate.proto.admin.v1.Move.newBuilder()
                    .setKind(ChangeCodec.kind(move.kind()))
                    .setSlot(move.slot())
                    .setPosition(move.position())
                    .setFrom(move.from().toString())
                    .setTo(move.to().toString()));
        }
        for (RingPlan.Overfill overfill : plan.overfills()) {
            response.addOverfills(GetPlanResponse.Overfill.newBuilder()
                    .setNode(overfill.node().toString())
                    .setPeakBytes(overfill.peakBytes())
                    .setDiskBytes(overfill.diskBytes()));
        }
        plan.pinned().forEach(move -> response.addPinned(ChangeCodec.move(move)));
        plan.dropped().forEach(move -> response.addDropped(ChangeCodec.move(move)));
        plan.warnings().forEach(warning -> response.addWarnings(words(warning)));
        if (explain != null) {
            explain(plan, explain, response);
        }
        return response.build();
    }

    /** @param leftOut nodes that wait to join and are down, which may be why there is nothing to plan */
    static GetPlanResponse empty(RingState ring, List<NodeId> leftOut) {
        return GetPlanResponse.newBuilder()
                .setRingVersion(ring.version().packed())
                .setMillis(-1)
                .setChecksDisks(true)
                .addAllWarnings(leftOut.isEmpty() ? List.of() : List.of(words(RingPlan.Warning.leftOut(leftOut))))
                .build();
    }

    /** A node that will own more slots must receive the difference, with one transfer for each. */
    private static int fewestMoves(RingPlan plan) {
        int fewest = 0;
        for (RingPlan.NodeShare share : plan.nodes()) {
            fewest += Math.max(0, Math.min(share.target(), share.slotsAfter()) - share.slotsBefore());
        }
        return fewest;
    }

    private static void explain(RingPlan plan, NodeId node, GetPlanResponse.Builder response) {
        SortedMap<NodeId, RingPlan.NodeShare> shares = new TreeMap<>();
        plan.nodes().forEach(share -> shares.put(share.node(), share));
        RingPlan.NodeShare own = shares.get(node);
        if (own == null) {
            response.addExplanation("There is no node " + node + ".");
            return;
        }
        response.addExplanation(
                node + ", weight " + own.weight() + ": " + own.slotsBefore() + " slots now, " + own.target()
                        + " expected by weights, racks and hosts, " + own.slotsAfter() + " after the plan"
                        + (own.because().isEmpty() ? "." : ": " + own.because() + "."));
        for (RingPlan.PlannedMove move : plan.moves()) {
            if (move.from().equals(node) || move.to().equals(node)) {
                response.addExplanation("slot " + move.slot() + ", position " + move.position() + ": "
                        + switch (move.kind()) {
                            case MOVE ->
                                move.from() + had(shares.get(move.from())) + " transfers it to " + move.to()
                                        + had(shares.get(move.to()));
                            case RECOVER ->
                                move.to() + had(shares.get(move.to())) + " replaces " + move.from()
                                        + ", and gets the data from the other owners "
                                        + ring(plan, move);
                            case GROW ->
                                move.to() + had(shares.get(move.to())) + " gets an added replica from the old owners";
                        });
            }
        }
    }

    private static String ring(RingPlan plan, RingPlan.PlannedMove move) {
        return plan.table().owners(move.slot()).stream()
                .filter(owner -> !owner.equals(move.to()))
                .toList()
                .toString();
    }

    private static String had(RingPlan.@Nullable NodeShare share) {
        return share == null ? "" : " (" + share.slotsBefore() + " slots, " + share.target() + " expected)";
    }

    private static String words(RingPlan.Warning warning) {
        String what = switch (warning.kind()) {
            case FEWER_OWNERS_THAN_WANTED ->
                "slots have fewer owners than configured, because the cluster began with too few hosts: raise them with 'kvctl cluster replicas'";
            case RACKS_SHARED -> "one rack has more than an even share of a slot's owners";
            case RACKS_UNEVEN ->
                "racks or datacenters have different sizes, so nodes in small ones get more data than their weight says";
            case SHARE_OFF_WEIGHT -> "a node would get clearly more or less data than its weight says";
            case TOO_FEW_SURVIVORS ->
                "too few other owners of a dead node's slots are left to guarantee that no acknowledged write is lost: commit"
                        + " refuses this plan, unless the replacement is staged as unsafe"
                        + (warning.details().containsKey("down") ? " or the owners that are down run again" : "");
            case NO_ROOM ->
                StatusMapping.lackOfRoom(warning.details())
                        + ": commit refuses this plan, unless it is given --ignore-disk-limit";
            case DOWN_NODES_KEEP_SLOTS ->
                "nodes that are down keep their slots: when they are back, plan and commit again to even out the shares";
            case MOVES_WAIT -> "moves need nodes that are down, and wait until these are back or replaced";
            case UNSAFE_RECOVERY -> "acknowledged writes that only the dead node has will be lost";
            case MOVES_DROPPED ->
                "transfers under way are cancelled; the data that they copied is copied again or deleted";
            case REPLICAS_CHANGE_DATACENTER ->
                "replicas move between datacenters, so local-quorum reads may miss earlier writes: run"
                        + " 'kvctl repair start' when the moves are complete";
            case BUCKET_IN_ONE_DATACENTER ->
                "a bucket has fewer replicas than the ring, and some of its keys would be lost with one"
                        + " datacenter: raise its n with 'kvctl bucket set NAME --n N'";
            case JOINING_NODE_DOWN ->
                "nodes that wait to join are down, and get no slots: start them and plan again, or give them up with"
                        + " 'kvctl cluster leave'";
            case NUMERIC_QUORUMS ->
                "R and W that applications give as numbers stay as they are, and may no longer overlap: use the bucket's defaults or named levels";
            case BUCKET_NOT_RAISED ->
                "a bucket has fewer replicas than the ring had, and keeps them: to raise it too, run 'kvctl bucket set NAME --n N'";
            case LINEARIZABLE_NOT_RAISED ->
                "a linearizable bucket keeps its replicas and their nodes: to raise it too, run 'kvctl bucket set NAME --n N' once the cluster has the latest level";
            case TRANSACTIONS_RAISED ->
                "a linearizable bucket keeps its replicas, but its transactions will need a majority of n nodes, as those of the raised bucket do: if these span two datacenters, transactions need both";
            case TWO_DATACENTERS ->
                "with replicas divided evenly between two datacenters, the level quorum needs both, and only one holds the majority of the voters: use local-quorum to work without the other";
            case GROWTH_WAITS ->
                "owners are down: writes may fail, and the replicas are not raised until these nodes are back or replaced";
            case SHARES_STAY_UNEVEN ->
                "no node gives slots away while the replicas are raised: afterwards, plan and commit again to even out the shares";
            case PAUSED -> "transfers are paused: nothing moves until 'kvctl cluster resume'";
            case FEW_SLOTS_PER_NODE ->
                "nodes own so few slots that their shares cannot be equal: see 'kvctl cluster split'";
        };
        if (warning.kind() == RingPlan.Warning.Concern.NO_ROOM) {
            return what;
        }
        StringJoiner details = new StringJoiner(", ", " (", ")").setEmptyValue("");
        warning.details().forEach((name, value) -> details.add(name + " " + value));
        return what + details;
    }
}
