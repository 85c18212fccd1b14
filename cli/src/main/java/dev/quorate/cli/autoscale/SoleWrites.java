package dev.quorate.cli.autoscale;

import dev.quorate.cli.machines.Machine;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.MemberStatus;
import dev.quorate.proto.admin.v1.StagedChange;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Keeps the controller from giving away a machine that has the only copy of acknowledged writes. */
final class SoleWrites {
    private final ScaledCluster cluster;

    /** The listed machines that had such writes at their last answer. A node is silent while it rescues them, which can take long. */
    private final Set<String> holders = new HashSet<>();

    SoleWrites(ScaledCluster cluster) {
        this.cluster = cluster;
    }

    /** Why a machine without a member has to stay; empty if it may go. */
    Optional<String> objectionToRelease(Look look, Machine machine) {
        holders.retainAll(
                look.inventory().machines().stream().map(Machine::name).toList());
        Member last = look.members().stream()
                .filter(member -> Look.isOn(machine, member))
                .max(Comparator.comparingInt(Look::number))
                .orElse(null);
        if (last == null || last.getStatus() != MemberStatus.MEMBER_STATUS_REMOVED) {
            holders.remove(machine.name());
            return Optional.empty();
        }
        cluster.viewOf(last).ifPresent(view -> {
            if (view.getHasLoneWrites() || view.getRescuedKeys() > 0) {
                holders.add(machine.name());
            } else {
                holders.remove(machine.name());
            }
        });
        return holders.contains(machine.name())
                ? Optional.of(
                        last.getId()
                                + " has acknowledged writes that no other node may have. Let it reach its peers again, or release it yourself")
                : Optional.empty();
    }

    /** Why one of the nodes that these changes take out of the ring has to stay; empty if all may leave. */
    Optional<String> objectionToLeaves(Look look, List<StagedChange> changes) {
        List<String> leaving = changes.stream()
                .filter(StagedChange::hasLeave)
                .map(StagedChange::getNode)
                .toList();
        return look.members().stream()
                .filter(member -> leaving.contains(member.getId()))
                .filter(member -> cluster.viewOf(member)
                        .filter(view -> view.getRescuedKeys() > 0)
                        .isPresent())
                .findFirst()
                .map(member -> member.getId() + " has rescued writes: see 'kvctl rescue ls'");
    }
}
