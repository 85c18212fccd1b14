package dev.quorate.core.topology.plan;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.BucketType;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.Growth;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.ring.Quorums;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotTable;
import dev.quorate.core.ring.StagedChange;
import dev.quorate.core.ring.TransactionBuckets;
import dev.quorate.core.topology.change.GrowthChanges;
import dev.quorate.core.topology.change.Rejection;
import dev.quorate.core.topology.plan.RingPlan.Warning;
import dev.quorate.core.topology.plan.RingPlan.Warning.Concern;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The part of a plan that raises replicas: what grows, what must not happen beside it, and what the operator has to know. Pure functions. */
final class GrowthPlanning {
    private GrowthPlanning() {}

    static int widthAfter(RingState ring) {
        return Math.max(ring.table().width(), ring.stagedReplicas().ring());
    }

    /** The growth that a commit begins; null if none is staged. */
    static @Nullable Growth staged(RingState ring, List<Bucket> buckets) {
        if (ring.stagedReplicas().isEmpty()) {
            return null;
        }
        int width = ring.table().width();
        SortedMap<Integer, Growth.Raise> raises = new TreeMap<>();
        for (Bucket bucket : buckets) {
            boolean followsRing =
                    bucket.n() == width && (bucket.type() != BucketType.LINEARIZABLE || linearizableFollow(ring));
            int n = ring.stagedReplicas()
                    .buckets()
                    .getOrDefault(bucket.id(), followsRing ? widthAfter(ring) : bucket.n());
            if (n > bucket.n()) {
                Quorums before = Quorums.of(bucket);
                raises.put(bucket.id(), new Growth.Raise(before, before.raisedTo(n)));
            }
        }
        long epoch = GrowthChanges.nextEpoch(ring);
        raises.putAll(TransactionBuckets.raises(ring, ring.growth().begun(epoch, width, raises), buckets));
        return ring.growth().begun(epoch, width, raises);
    }

    /** Not into a second datacenter if they bear the loss of a node already: their majority would then need both sites, and they have no local quorum. */
    private static boolean linearizableFollow(RingState ring) {
        boolean addsSecondSite = datacenters(ring.table().members().stream()) == 1
                && datacenters(ring.active().stream().map(NodeEntry::placement)) == 2;
        return ring.allows(Feature.JOINT_VOTES)
                && !(addsSecondSite && ring.table().width() >= 3);
    }

    private static long datacenters(Stream<Member> members) {
        return members.map(Member::datacenter).distinct().count();
    }

    /** Why the draft's changes cannot go together with a growth that is staged or under way; null if they can (rules.md H6). */
    static @Nullable Rejection objection(PlanDraft draft, List<Bucket> buckets) {
        RingState ring = draft.ring;
        List<NodeId> besideJoins = draft.changes.entrySet().stream()
                .filter(change -> !(change.getValue() instanceof StagedChange.Join))
                .map(Map.Entry::getKey)
                .toList();
        if (ring.growth().isUnderWay()) {
            boolean onlyReplaces =
                    !draft.removed.isEmpty() && draft.removed.keySet().containsAll(besideJoins);
            return onlyReplaces ? null : GrowthChanges.runsAlone();
        }
        if (ring.stagedReplicas().isEmpty()) {
            return null;
        }
        if (!besideJoins.isEmpty()) {
            return GrowthChanges.refused("a plan that raises replicas can only add nodes, but it would also change "
                    + besideJoins.get(0) + "; run 'kvctl cluster clear', and commit one change after the other");
        }
        if (!ring.moves().isEmpty()) {
            return GrowthChanges.refused("replicas cannot be raised while "
                    + ring.moves().size() + " moves are left; wait for them with 'kvctl cluster transfers --watch'");
        }
        if (!ring.vacant().isEmpty()) {
            NodeId vacant = ring.vacant().get(0);
            return GrowthChanges.refused("replicas cannot be raised while " + vacant
                    + " is vacant; start its machine, or run 'kvctl cluster replace " + vacant + "'");
        }
        for (Member leaving : draft.members(NodeStatus.DRAINING)) {
            if (ring.table().slotsOf(leaving.id()) > 0) {
                return GrowthChanges.refused("replicas cannot be raised while " + leaving.id()
                        + " is leaving; let it finish first, or keep it with 'kvctl cluster join " + leaving.id()
                        + "'");
            }
        }
        int width = widthAfter(ring);
        for (Bucket bucket : buckets) {
            int n = ring.stagedReplicas().buckets().getOrDefault(bucket.id(), 0);
            if (n > width) {
                return GrowthChanges.widerThanRing(bucket.name(), n, width);
            }
        }
        long hosts = PlanDraft.hosts(draft.members(NodeStatus.NORMAL));
        return hosts < width
                ? GrowthChanges.refused(
                        width + " replicas need " + width + " hosts, and the cluster would have " + hosts
                                + "; start more nodes and plan again, or take the change back with 'kvctl cluster replicas "
                                + ring.table().width() + "'")
                : null;
    }

    static List<Warning> warnings(PlanDraft draft, List<Bucket> buckets) {
        Growth growth = draft.begins;
        if (growth == null) {
            return List.of();
        }
        List<Warning> warnings = new ArrayList<>();
        warnings.add(Warning.of(Concern.NUMERIC_QUORUMS));
        int width = widthAfter(draft.ring);
        for (Bucket bucket : buckets) {
            if (width > growth.formerWidth() && growth.raiseOf(bucket.id()) == null) {
                warnings.add(Warning.of(
                                bucket.type() == BucketType.LINEARIZABLE
                                        ? Concern.LINEARIZABLE_NOT_RAISED
                                        : Concern.BUCKET_NOT_RAISED)
                        .with("bucket", bucket.name())
                        .with("n", bucket.n()));
            }
            Growth.Raise records = growth.raiseOf(TransactionBuckets.idFor(draft.ring, bucket));
            if (bucket.type() == BucketType.LINEARIZABLE && growth.raiseOf(bucket.id()) == null && records != null) {
                warnings.add(Warning.of(Concern.TRANSACTIONS_RAISED)
                        .with("bucket", bucket.name())
                        .with("n", records.after().n()));
            }
        }
        SlotTable table = draft.target().table();
        List<String> datacenters = table.members().stream()
                .map(Member::datacenter)
                .distinct()
                .sorted()
                .toList();
        if (datacenters.size() == 2) {
            warnings.add(Warning.of(Concern.TWO_DATACENTERS).with("datacenters", datacenters));
        }
        List<NodeId> down =
                draft.down.stream().filter(node -> table.slotsOf(node) > 0).toList();
        if (!down.isEmpty()) {
            warnings.add(Warning.of(Concern.GROWTH_WAITS).with("nodes", down));
        }
        if (draft.target().targets().entrySet().stream()
                .anyMatch(due -> Planner.differsNoticeably(table.slotsOf(due.getKey()), due.getValue()))) {
            warnings.add(Warning.of(Concern.SHARES_STAY_UNEVEN));
        }
        return warnings;
    }
}
