package dev.quorate.cli.autoscale;

import dev.quorate.cli.machines.Machine;
import dev.quorate.proto.admin.v1.CheckDiskRemovalResponse;
import dev.quorate.proto.admin.v1.Member;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What one controller has seen, for the times that neither provider nor cluster tells. A controller that starts without it only waits longer before it gives
 * a machine up, and orders again after failures.
 *
 * @param machines by name, those of the last observation
 * @param unlisted the names of the machines that may have had a member, and left the list without a release. It grows only with the members
 * @param troubled since when each member has been JOINING, or DOWN, by id and status
 * @param highestNumber of all members at the last observation; 0 before the first
 * @param failures the times of the latest ones
 * @param ownVerdicts by member, its last answer about its own disk, while its machine is listed
 * @param silentSince by member, since when it has not given that answer
 */
record ControllerState(
        Map<String, Sighting> machines,
        Set<String> unlisted,
        Map<String, Instant> troubled,
        int highestNumber,
        List<Instant> failures,
        Map<String, CheckDiskRemovalResponse> ownVerdicts,
        Map<String, Instant> silentSince) {
    static final ControllerState NONE =
            new ControllerState(Map.of(), Set.of(), Map.of(), 0, List.of(), Map.of(), Map.of());

    /**
     * @param membersBefore the members up to this number were there before the machine, so they are not on it; 0 if it may be older than any
     * @param lastMember the number of the member that was last seen on it; 0 for none
     */
    record Sighting(Instant first, int membersBefore, int lastMember) {}

    ControllerState after(ObservedState observed) {
        Map<String, Sighting> seen = new TreeMap<>();
        for (Machine machine : observed.inventory().machines()) {
            int membersBefore = mayBeBack(machine, observed) ? 0 : highestNumber;
            Sighting known = machines.getOrDefault(machine.name(), new Sighting(observed.now(), membersBefore, 0));
            int lastMember = observed.activeOn(machine).stream()
                    .mapToInt(ObservedState::number)
                    .max()
                    .orElse(known.lastMember);
            seen.put(machine.name(), new Sighting(known.first, known.membersBefore, lastMember));
        }
        Map<String, Instant> since = new TreeMap<>();
        int highest = highestNumber;
        for (Member member : observed.cluster().getMembersList()) {
            if (ObservedState.isJoining(member) || ObservedState.isDown(member)) {
                since.put(key(member), troubled.getOrDefault(key(member), observed.now()));
            }
            // The machine of a member that waits to join may be newer than the list.
            highest = ObservedState.isJoining(member) ? highest : Math.max(highest, ObservedState.number(member));
        }
        return new ControllerState(
                seen,
                unlistedBeside(seen.keySet()),
                since,
                highest,
                failures,
                ownVerdictsAfter(observed),
                silentSinceAfter(observed));
    }

    private Map<String, CheckDiskRemovalResponse> ownVerdictsAfter(ObservedState observed) {
        Map<String, CheckDiskRemovalResponse> verdicts = new TreeMap<>(ownVerdicts);
        verdicts.putAll(observed.disks().byOwnNode());
        verdicts.keySet()
                .retainAll(observed.members().stream()
                        .filter(member -> observed.machineOf(member).isPresent())
                        .map(Member::getId)
                        .toList());
        return verdicts;
    }

    private Map<String, Instant> silentSinceAfter(ObservedState observed) {
        Map<String, Instant> since = new TreeMap<>();
        observed.disks().byCluster().keySet().stream()
                .filter(id -> !observed.disks().byOwnNode().containsKey(id))
                .forEach(id -> since.put(id, silentSince.getOrDefault(id, observed.now())));
        return since;
    }

    ControllerState heard(String member, CheckDiskRemovalResponse verdict) {
        Map<String, CheckDiskRemovalResponse> verdicts = new TreeMap<>(ownVerdicts);
        verdicts.put(member, verdict);
        return new ControllerState(machines, unlisted, troubled, highestNumber, failures, verdicts, silentSince);
    }

    /** A machine without the time of its order is recognised only by its name. A series lists all its machines, so none returns. */
    private boolean mayBeBack(Machine machine, ObservedState observed) {
        return machine.since() == null
                && unlisted.contains(machine.name())
                && !observed.inventory().series().containsKey(machine.rack());
    }

    private Set<String> unlistedBeside(Set<String> listed) {
        Set<String> names = new TreeSet<>(unlisted);
        machines.forEach((name, seen) -> {
            if (seen.lastMember > 0 || seen.membersBefore == 0) {
                names.add(name);
            }
        });
        names.removeAll(listed);
        return names;
    }

    private static String key(Member member) {
        return member.getId() + " " + member.getStatus();
    }

    /** Of a machine of the last observation. */
    Sighting of(Machine machine) {
        return Objects.requireNonNull(machines.get(machine.name()), "the machine was seen");
    }

    Duration age(Machine machine, Instant now) {
        Instant since = machine.since();
        return Duration.between(since == null ? of(machine).first : since, now);
    }

    /** For how long this controller has seen the member JOINING, or DOWN. */
    Duration troubledFor(Member member, Instant now) {
        return Duration.between(troubled.getOrDefault(key(member), now), now);
    }

    /** The next machine of this name is another one. */
    ControllerState released(Machine machine) {
        Map<String, Sighting> others = new TreeMap<>(machines);
        others.remove(machine.name());
        return new ControllerState(others, unlisted, troubled, highestNumber, failures, ownVerdicts, silentSince);
    }

    ControllerState failed(int count, Instant now) {
        List<Instant> all = new ArrayList<>(failures);
        all.addAll(Collections.nCopies(count, now));
        List<Instant> latest = all.subList(Math.max(0, all.size() - Timing.MOST_FAILURES), all.size());
        return new ControllerState(
                machines, unlisted, troubled, highestNumber, List.copyOf(latest), ownVerdicts, silentSince);
    }

    /** Until when no machine is ordered; empty if orders are allowed now. */
    Optional<Instant> pause(Timing timing, Instant now) {
        if (failures.size() < Timing.MOST_FAILURES) {
            return Optional.empty();
        }
        Instant last = failures.get(failures.size() - 1);
        Instant end = last.plus(timing.failureWindow());
        boolean frequent = last.isBefore(failures.get(0).plus(timing.failureWindow()));
        return frequent && now.isBefore(end) ? Optional.of(end) : Optional.empty();
    }
}
