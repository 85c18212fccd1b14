package dev.quorate.cli.autoscale;

import dev.quorate.cli.cluster.DiskRemovals;
import dev.quorate.cli.machines.Machine;
import dev.quorate.proto.admin.v1.CheckDiskRemovalResponse;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.MemberStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** Keeps a machine unless the nodes have said that its disk may go. It adds only what they cannot know: for how long its own node has been silent. Pure. */
record MachineRelease(ObservedState observed, ControllerState state, Timing timing) {
    /** Why the machine has to stay; empty if it may go. */
    Optional<String> objectionTo(ScalingAction.Release release) {
        Machine machine = release.machine();
        Member last = observed.lastOn(machine).orElse(null);
        if (last == null) {
            return Optional.empty();
        }
        // A node is silent while it rescues its writes, which can take long, so its last answer counts.
        CheckDiskRemovalResponse own = state.ownVerdicts().get(last.getId());
        if (own != null && !DiskRemovals.isSafe(own)) {
            return Optional.of(DiskRemovals.words(own) + ". To accept their loss, release it yourself");
        }
        // A failed order has only the host of that member, and not its disk.
        if (release.failed()) {
            return Optional.empty();
        }
        // A replaced node returns under a new id, and is dropped with its rescued writes whenever it dies before its
        // join.
        boolean hasAnswered = observed.disks().byOwnNode().containsKey(last.getId())
                || (own != null && last.getStatus() == MemberStatus.MEMBER_STATUS_LEFT);
        Optional<String> silence = observed.hadReplacedMember(machine) && !hasAnswered
                ? objectionToSilence(machine, last)
                : Optional.empty();
        return silence.or(() -> objectionOfCluster(last));
    }

    private Optional<String> objectionOfCluster(Member last) {
        CheckDiskRemovalResponse verdict = observed.disks()
                .byCluster()
                .getOrDefault(last.getId(), DiskRemovals.unanswered("the nodes have not been asked yet"));
        return DiskRemovals.isSafe(verdict) ? Optional.empty() : Optional.of(DiskRemovals.words(verdict));
    }

    /** A cut line looks like a dead machine, and a node that has ended may start again. So only an operator can accept the loss of that disk. */
    private Optional<String> objectionToSilence(Machine machine, Member silent) {
        String doubt = machine.ended()
                ? silent.getId()
                        + " has ended, and may have writes that no other node has. Rescue them with 'kvctl dev start "
                        + machine.name() + "'. To give them up, run 'kvctl dev remove " + machine.name() + " --dead'"
                : silent.getId()
                        + " does not answer, and may have writes that no other node has. If its disk is lost, release it yourself";
        Duration limit = timing.silenceBeforeRelease();
        if (limit == null) {
            return Optional.of(doubt + ", or set --release-silent-after");
        }
        Instant end =
                state.silentSince().getOrDefault(silent.getId(), observed.now()).plus(limit);
        return observed.now().isBefore(end)
                ? Optional.of(doubt + "; otherwise it is released at " + end.truncatedTo(ChronoUnit.SECONDS))
                : Optional.empty();
    }
}
