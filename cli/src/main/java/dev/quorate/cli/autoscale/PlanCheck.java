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

/** Compares a plan with the look that led to it. A plan has all staged changes, and the cluster may have changed since the look. Pure. */
final class PlanCheck {
    private static final double FULLEST_DISK = 0.85;

    private PlanCheck() {}

    /** Why the plan must not be committed; empty if it may. */
    static Optional<String> objection(Look look, List<StagedChange> asked, GetPlanResponse plan) {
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
        look.cluster().getMembersList().forEach(member -> seen.put(member.getId(), member));
        boolean shrinks = plan.getNodesList().stream()
                .anyMatch(node -> node.getStatusBefore() == MemberStatus.MEMBER_STATUS_NORMAL
                        && asked.stream()
                                .anyMatch(change ->
                                        change.hasLeave() && change.getNode().equals(node.getId())));
        for (GetPlanResponse.Node node : plan.getNodesList()) {
            Member member = seen.get(node.getId());
            if (member == null || member.getStatus() != node.getStatusBefore()) {
                return Optional.of(node.getId() + " has changed meanwhile");
            }
            boolean joins = !Look.isNormal(member) && node.getStatusAfter() == MemberStatus.MEMBER_STATUS_NORMAL;
            if (joins && asked.stream().noneMatch(change -> change.getNode().equals(node.getId()))) {
                return Optional.of("the plan would give slots to " + node.getId() + " too");
            }
            long disk = member.getWork().getDiskBytes();
            if (shrinks && node.getSlotsIn() > 0 && disk > 0 && node.getPeakBytes() > FULLEST_DISK * disk) {
                return Optional.of(node.getId() + " would hold " + Quantities.bytes(node.getPeakBytes())
                        + ", more than 85 % of its " + Quantities.bytes(disk));
            }
        }
        return Optional.empty();
    }
}
