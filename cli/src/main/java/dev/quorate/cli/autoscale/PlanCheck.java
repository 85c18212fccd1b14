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
        return plan.getOverfillsList().stream()
                .findFirst()
                .map(full -> full.getNode() + " would hold " + Quantities.bytes(full.getPeakBytes())
                        + ", more than 85 % of its " + Quantities.bytes(full.getDiskBytes()));
    }
}
