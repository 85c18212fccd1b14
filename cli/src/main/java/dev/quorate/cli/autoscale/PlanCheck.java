package dev.quorate.cli.autoscale;

import dev.quorate.cli.terminal.Quantities;
import dev.quorate.proto.admin.v1.GetPlanResponse;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.MemberStatus;
import dev.quorate.proto.admin.v1.StagedChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Compares a plan with the observation that led to it. A plan has all staged changes, and the cluster may have changed since then. Pure. */
final class PlanCheck {
    private static final double FULLEST_DISK = 0.85;

    private PlanCheck() {}

    /** Why the plan must not be committed; empty if it may. */
    static Optional<String> objection(ObservedState observed, List<StagedChange> asked, GetPlanResponse plan) {
        if (plan.getPlanId().isEmpty()) {
            return Optional.of("the changes were made meanwhile");
        }
        if (plan.hasGrowth()) {
            return Optional.of("more replicas were staged meanwhile");
        }
        for (StagedChange change : plan.getChangesList()) {
            // Joins are judged below, because those of nodes that are DOWN stay staged without effect.
            if (!change.hasJoin() && !asked.contains(change)) {
                return Optional.of("a change of " + change.getNode() + " was staged meanwhile");
            }
        }
        Map<String, Member> seen = new TreeMap<>();
        observed.cluster().getMembersList().forEach(member -> seen.put(member.getId(), member));
        for (GetPlanResponse.Node node : plan.getNodesList()) {
            Member member = seen.get(node.getId());
            if (member == null || member.getStatus() != node.getStatusBefore()) {
                return Optional.of(node.getId() + " has changed meanwhile");
            }
            boolean joins =
                    !ObservedState.isNormal(member) && node.getStatusAfter() == MemberStatus.MEMBER_STATUS_NORMAL;
            if (joins && asked.stream().noneMatch(change -> change.getNode().equals(node.getId()))) {
                return Optional.of("the plan would give slots to " + node.getId() + " too");
            }
        }
        List<GetPlanResponse.Overfill> overfills =
                plan.getChecksDisks() ? plan.getOverfillsList() : overfillsOfFormerRelease(plan, seen);
        return overfills.stream()
                .findFirst()
                .map(full -> full.getNode() + " would hold " + Quantities.bytes(full.getPeakBytes())
                        + ", more than 85 % of its " + Quantities.bytes(full.getDiskBytes()));
    }

    /** A node of release 1.1.0 or earlier would commit any plan. */
    private static List<GetPlanResponse.Overfill> overfillsOfFormerRelease(
            GetPlanResponse plan, Map<String, Member> members) {
        return plan.getNodesList().stream()
                .filter(node -> node.getSlotsIn() > 0)
                .map(node -> GetPlanResponse.Overfill.newBuilder()
                        .setNode(node.getId())
                        .setPeakBytes(node.getPeakBytes())
                        .setDiskBytes(members.getOrDefault(node.getId(), Member.getDefaultInstance())
                                .getWork()
                                .getDiskBytes())
                        .build())
                .filter(node -> node.getDiskBytes() > 0 && node.getPeakBytes() > FULLEST_DISK * node.getDiskBytes())
                .toList();
    }
}
