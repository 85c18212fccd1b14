package dev.quorate.cli.autoscale;

import dev.quorate.cli.connect.ClusterChanges;
import dev.quorate.cli.machines.Machine;
import dev.quorate.cli.terminal.Quantities;
import dev.quorate.proto.admin.v1.HoldReason;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.MemberStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Judges the machines of one rack that have no member: some still start, and the others are released. Pure. */
final class Vacancies {
    private final Look look;
    private final Memory memory;
    private final Timing timing;

    private final List<Action> actions = new ArrayList<>();
    private final List<Machine> starting = new ArrayList<>();
    private int released;
    private int doubtful;

    /** @param wantsMore whether the rack lacks nodes */
    Vacancies(Look look, Memory memory, Timing timing, String rack, boolean wantsMore, Map<String, String> kept) {
        this.look = look;
        this.memory = memory;
        this.timing = timing;
        List<Machine> lastFirst = new ArrayList<>(look.inventory().in(rack));
        Collections.reverse(lastFirst);
        Machine blocker = null;
        for (Machine machine : lastFirst) {
            Action action = look.activeOn(machine).isEmpty() ? judge(machine, wantsMore) : null;
            if (kept.containsKey(machine.name())) {
                action = new Action.Wait(machine.name() + " stays: " + kept.get(machine.name()));
            }
            if (action instanceof Action.Release && blocker != null) {
                actions.add(new Action.Wait(machine.name() + " has no node, but " + blocker.name()
                        + " must be released before it. If you restart it, it joins as a new node"));
            } else if (action != null) {
                actions.add(action);
                released += action instanceof Action.Release ? 1 : 0;
            }
            if (!(action instanceof Action.Release)
                    && blocker == null
                    && look.inventory().series().containsKey(rack)) {
                blocker = machine;
            }
        }
    }

    List<Action> actions() {
        return actions;
    }

    /** Machines whose nodes may still come. */
    List<Machine> starting() {
        return starting;
    }

    int released() {
        return released;
    }

    /** Machines that stay although they may be failed orders. */
    int doubtful() {
        return doubtful;
    }

    private @Nullable Action judge(Machine machine, boolean wantsMore) {
        Memory.Sighting seen = memory.of(machine);
        boolean overdue = machine.ended() || memory.age(machine, look.now()).compareTo(timing.patience()) >= 0;
        Member former = look.members().stream()
                .filter(member -> Look.isOn(machine, member))
                .max(Comparator.comparingInt(Look::number))
                .orElse(null);
        // Names are used again, so the former member may have been on an earlier machine.
        boolean mayBeItsOwn = former != null && Look.number(former) > seen.membersBefore();
        mayBeItsOwn |= overdue && mayBeBackWithReplacedDisk(machine);
        if (former != null && (seen.lastMember() > 0 || mayBeItsOwn && (overdue || !wantsMore))) {
            return afterMember(machine, former);
        }
        if (!overdue) {
            starting.add(machine);
            return null;
        }
        Member elsewhere = look.cluster().getMembersList().stream()
                .filter(member -> ClusterChanges.takesPart(member) && Look.isOn(machine, member))
                .findFirst()
                .orElse(null);
        if (elsewhere != null) {
            return new Action.Wait(
                    machine.name() + " may hold " + elsewhere.getId() + " of datacenter " + elsewhere.getDatacenter()
                            + ". List only the machines of " + look.datacenter() + ", or release it yourself");
        }
        // A wrong host in the provider's list looks the same, and releasing that machine would lose a replica.
        List<String> unplaced = look.active().stream()
                .filter(member ->
                        mayHold(machine, member) && look.machineOf(member).isEmpty())
                .map(member -> member.getId() + " (host " + member.getHost() + ")")
                .toList();
        if (!unplaced.isEmpty()) {
            doubtful++;
            return new Action.Wait("no member has the host " + machine.host() + " of " + machine.name()
                    + ", but it may hold one that is on no listed machine: " + String.join(", ", unplaced)
                    + ". Correct its host, or release it yourself");
        }
        if (lostItsMemberUnderAnotherHost(machine)) {
            doubtful++;
            return new Action.Wait(
                    machine.name() + " stays: its node may have been replaced under another host than " + machine.host()
                            + ", and may have writes that no other node has. Correct its host, or release it yourself");
        }
        return new Action.Release(
                machine,
                true,
                machine.ended()
                        ? "its node ended before it joined"
                        : "no node has joined from it within "
                                + Quantities.duration(timing.patience().toMillis()));
    }

    /** A provider may leave a stopped machine out of its list for a while. */
    private boolean mayBeBackWithReplacedDisk(Machine machine) {
        return mayHaveOldDisk(machine) && replaced().anyMatch(member -> Look.isOn(machine, member));
    }

    /** Unless a machine is known to be new, it may have had any member. */
    private boolean lostItsMemberUnderAnotherHost(Machine machine) {
        Memory.Sighting seen = memory.of(machine);
        boolean pastIsUnknown = mayHaveOldDisk(machine);
        return replaced()
                .filter(member -> look.machineOf(member).isEmpty())
                .anyMatch(member -> pastIsUnknown || Look.number(member) == seen.lastMember());
    }

    /** The first sighting says nothing about a machine that was ordered long before, or that may have been stopped with a silent member. */
    private boolean mayHold(Machine machine, Member member) {
        boolean mayBeBack = mayHaveOldDisk(machine) && (machine.since() != null || !Step.isHeard(member));
        return mayBeBack || Look.number(member) > memory.of(machine).membersBefore();
    }

    /** Only the time of the order shows that a machine is new. A series has no gaps, and keeps the volumes of released machines. */
    private boolean mayHaveOldDisk(Machine machine) {
        Instant since = machine.since();
        boolean isNew = since != null
                && since.plus(timing.patience()).isAfter(memory.of(machine).first());
        return !isNew && !look.inventory().series().containsKey(machine.rack());
    }

    private Stream<Member> replaced() {
        return look.members().stream().filter(member -> member.getStatus() == MemberStatus.MEMBER_STATUS_REMOVED);
    }

    private Action afterMember(Machine machine, Member former) {
        // Addresses are used again. A member whose machine has got that of a former one is on no listed machine, and is
        // not heard until it tells its new address; the ring has that a moment later.
        for (Member member : look.active()) {
            boolean mayBeHere = !Step.isHeard(member)
                    || Look.number(member) == memory.of(machine).lastMember();
            if (mayBeHere && !Look.isJoining(member) && look.machineOf(member).isEmpty()) {
                return new Action.Wait(
                        machine.name() + " stays: " + member.getId() + " is on no listed machine, and may be on it");
            }
        }
        if (former.getStatus() == MemberStatus.MEMBER_STATUS_LEFT) {
            return new Action.Release(machine, false, former.getId() + " has left");
        }
        boolean recovering = look.hold(hold -> hold.getReason() == HoldReason.HOLD_REASON_RECOVERING)
                .isPresent();
        return recovering
                ? new Action.Wait(machine.name() + " stays until the slots of " + former.getId() + " are restored")
                : new Action.Release(machine, false, former.getId() + " was replaced");
    }
}
