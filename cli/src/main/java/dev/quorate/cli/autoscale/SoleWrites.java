package dev.quorate.cli.autoscale;

import dev.quorate.cli.machines.Machine;
import dev.quorate.proto.admin.v1.GetClusterResponse;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.MemberStatus;
import dev.quorate.proto.admin.v1.StagedChange;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Keeps the controller from giving away a machine that may have the only copy of acknowledged writes. */
final class SoleWrites {
    private final ScaledCluster cluster;
    private final Timing timing;
    /** By member, whether it had such writes at its last answer. A node is silent while it rescues them, which can take long. */
    private final Map<String, Boolean> lastAnswers = new HashMap<>();
    /** By member. A controller that restarts waits anew. */
    private final Map<String, Instant> silentSince = new HashMap<>();

    SoleWrites(ScaledCluster cluster, Timing timing) {
        this.cluster = cluster;
        this.timing = timing;
    }

    /** By the name of the machine, why it has to stay although one of these actions releases it. */
    Map<String, String> objectionsToReleases(Look look, List<Action> actions) {
        Set<String> listed = look.members().stream()
                .filter(member -> look.machineOf(member).isPresent())
                .map(Member::getId)
                .collect(Collectors.toSet());
        lastAnswers.keySet().retainAll(listed);
        silentSince.keySet().retainAll(listed);
        Map<String, String> objections = new HashMap<>();
        for (Action action : actions) {
            if (action instanceof Action.Release release) {
                objectionToRelease(look, release)
                        .ifPresent(why -> objections.put(release.machine().name(), why));
            }
        }
        return objections;
    }

    /** Why a machine without a member has to stay; empty if it may go. */
    Optional<String> objectionToRelease(Look look, Action.Release release) {
        Machine machine = release.machine();
        // A replaced node returns under a new id, and is dropped with its rescued writes whenever it dies before its
        // join.
        List<Member> latest = look.members().stream()
                .filter(member -> Look.isOn(machine, member))
                .sorted(Comparator.comparingInt(Look::number).reversed())
                .toList();
        if (latest.stream().noneMatch(SoleWrites::isRemoved)) {
            return Optional.empty();
        }
        Member last = latest.get(0);
        boolean answers = ask(last);
        if (hasWrites(last)) {
            return Optional.of(
                    last.getId()
                            + " has acknowledged writes that no other node may have. Let it reach its peers again, or release it yourself");
        }
        boolean leftWithoutAny = !isRemoved(last) && lastAnswers.containsKey(last.getId());
        if (answers || leftWithoutAny || release.failed()) {
            return Optional.empty();
        }
        return objectionToSilence(machine, last, look.now());
    }

    /** A cut line looks like a dead machine, and a node that has ended may start again. So only an operator can accept the loss of that disk. */
    private Optional<String> objectionToSilence(Machine machine, Member silent, Instant now) {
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
        Instant end = silentSince.computeIfAbsent(silent.getId(), id -> now).plus(limit);
        return now.isBefore(end)
                ? Optional.of(doubt + "; otherwise it is released at " + end.truncatedTo(ChronoUnit.SECONDS))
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
                .flatMap(member -> objectionToLeave(member).stream())
                .findFirst();
    }

    private Optional<String> objectionToLeave(Member member) {
        if (ask(member)) {
            return hasWrites(member)
                    ? Optional.of(member.getId() + " has rescued writes: see 'kvctl rescue ls'")
                    : Optional.empty();
        }
        // A node that died before its join would hold up the joins of the same plan.
        return Look.isJoining(member) && !Step.isHeard(member)
                ? Optional.empty()
                : Optional.of(member.getId() + " does not answer at " + member.getAdminAddress()
                        + ", and may have rescued writes");
    }

    /** Returns whether the node has answered. One that leaves hands its lone writes over, but not its rescued ones. */
    private boolean ask(Member member) {
        Optional<GetClusterResponse> answer = cluster.viewOf(member);
        answer.ifPresent(view -> {
            lastAnswers.put(
                    member.getId(), view.getRescuedKeys() > 0 || (isRemoved(member) && view.getHasLoneWrites()));
            silentSince.remove(member.getId());
        });
        return answer.isPresent();
    }

    private boolean hasWrites(Member member) {
        return lastAnswers.getOrDefault(member.getId(), false);
    }

    private static boolean isRemoved(Member member) {
        return member.getStatus() == MemberStatus.MEMBER_STATUS_REMOVED;
    }
}
