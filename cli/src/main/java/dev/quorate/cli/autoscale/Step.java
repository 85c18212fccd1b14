package dev.quorate.cli.autoscale;

import dev.quorate.cli.machines.Inventory;
import dev.quorate.cli.machines.Machine;
import dev.quorate.cli.terminal.Quantities;
import dev.quorate.proto.admin.v1.GetAutoscaleResponse;
import dev.quorate.proto.admin.v1.Member;
import dev.quorate.proto.admin.v1.MemberVerdict;
import dev.quorate.proto.admin.v1.StagedChange;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the controller does after one look: a pure function. Machines are ordered in totals, and nodes are chosen by their numbers, so two controllers that see
 * the same do the same.
 *
 * <p>A commit includes all staged joins. So each plan says what becomes of every joining node that is not DOWN, and there is no plan while that is open.
 */
final class Step {
    /** A node that died a moment ago is not DOWN yet. Gossip takes a few rounds in a large cluster. */
    private static final Duration LONGEST_SILENCE = Duration.ofSeconds(5);

    private final Look look;
    private final Memory memory;
    private final Timing timing;
    private final Map<String, String> kept;
    private final List<Action> actions = new ArrayList<>();

    /** Joining nodes that are ready and wanted. */
    private final List<Member> joining = new ArrayList<>();
    /** Those of them that join only so that a later machine of their series can go. */
    private final List<Member> returned = new ArrayList<>();
    /** Draining nodes that are wanted again. */
    private final List<Member> staying = new ArrayList<>();

    private final List<Member> leaving = new ArrayList<>();
    /** Whether wanted nodes are still to come. */
    private boolean moreAreComing;

    private Step(Look look, Memory memory, Timing timing, Map<String, String> kept) {
        this.look = look;
        this.memory = memory;
        this.timing = timing;
        this.kept = kept;
    }

    /**
     * @param memory {@link Memory#after} this look
     * @return in the order in which to try them; of several commits, only one is made
     */
    static List<Action> after(Look look, Memory memory, Timing timing) {
        return after(look, memory, timing, Map.of());
    }

    /** @param kept by the name of a machine, why it must not be released */
    static List<Action> after(Look look, Memory memory, Timing timing, Map<String, String> kept) {
        String obstacle = obstacle(look);
        return obstacle == null ? new Step(look, memory, timing, kept).decide() : List.of(new Action.Wait(obstacle));
    }

    private static @Nullable String obstacle(Look look) {
        GetAutoscaleResponse decision = look.decision();
        if (decision.getSettings().getMost() == 0) {
            return "autoscaling is off; turn it on with 'kvctl autoscale set --max-nodes NUMBER'";
        }
        List<String> datacenters = decision.getRacksList().stream()
                .map(GetAutoscaleResponse.Rack::getDatacenter)
                .distinct()
                .toList();
        if (datacenters.stream().filter(look::isOurs).count() != 1) {
            return "name the datacenter of these machines with --datacenter: the cluster has "
                    + String.join(", ", datacenters);
        }
        long nodes =
                look.cluster().getMembersList().stream().filter(Look::isNormal).count();
        return nodes == decision.getNodes() ? null : "the members changed between two requests";
    }

    private List<Action> decide() {
        List<String> racks = look.racks();
        racks.forEach(this::decideRack);
        look.inventory().machines().stream()
                .map(Machine::rack)
                .distinct()
                .filter(rack -> !racks.contains(rack))
                .forEach(this::decideRack);
        for (GetAutoscaleResponse.Rack rack : look.racksOf(Inventory.ALL_RACKS)) {
            if (rack.getWanted() != rack.getNodes()
                    && racks.stream().noneMatch(own -> Look.serves(own, rack.getRack()))) {
                note(rack.getRack() + " should have " + rack.getWanted()
                        + " nodes, but this provider has no machines there");
            }
        }
        decideCommits();
        return actions;
    }

    private void decideRack(String rack) {
        int nodes = look.racksOf(rack).stream()
                .mapToInt(GetAutoscaleResponse.Rack::getNodes)
                .sum();
        int wanted = look.racksOf(rack).stream()
                .mapToInt(GetAutoscaleResponse.Rack::getWanted)
                .sum();
        boolean grows =
                wanted > nodes && look.racks().contains(rack) && joinsHeld().isEmpty();
        Vacancies vacancies = new Vacancies(look, memory, timing, rack, wanted > nodes, kept);
        if (askBack(rack)) {
            return;
        }
        actions.addAll(vacancies.actions());
        if (grows) {
            grow(rack, nodes, wanted, vacancies);
        } else if (wanted < nodes) {
            shrink(rack, nodes - wanted);
        }
        if (!grows && look.inventory().series().containsKey(rack)) {
            fillGaps(rack);
        }
    }

    /**
     * A series can only lose its last machine. So the node of an earlier machine that was replaced, and has returned, joins although no more are wanted.
     * The last node then leaves in its place.
     */
    private void fillGaps(String rack) {
        List<Member> members = oldestFirst(rack);
        for (int index = 0; index < members.size(); index++) {
            Member member = members.get(index);
            boolean isBeforeOneThatStays = members.subList(index, members.size()).stream()
                    .anyMatch(later -> Look.isNormal(later) && !leaving.contains(later));
            if (Look.isJoining(member) && isReady(member) && isBeforeOneThatStays) {
                joining.add(member);
                returned.add(member);
            }
        }
    }

    /** Whether somebody has removed machines that hold data. They return with their volumes, so no hold applies. */
    private boolean askBack(String rack) {
        int listed = look.inventory().in(rack).size();
        Member last = look.active().stream()
                .filter(member -> !Look.isJoining(member) && look.totalWith(rack, member) > listed)
                .max(Comparator.comparingInt(member -> look.totalWith(rack, member)))
                .orElse(null);
        if (last != null) {
            actions.add(new Action.Order(
                    rack,
                    look.totalWith(rack, last),
                    "the machine of " + last.getId() + " was removed, and it holds data"));
        }
        return last != null;
    }

    private void grow(String rack, int nodes, int wanted, Vacancies vacancies) {
        int missing = wanted - nodes;
        List<Member> members = oldestFirst(rack);
        // Only those that this controller would have chosen: an operator has reasons to drain any other.
        int firstDraining = members.size();
        while (firstDraining > 0 && !Look.isNormal(members.get(firstDraining - 1))) {
            firstDraining--;
        }
        for (Member member : members.subList(firstDraining, members.size())) {
            if (missing > 0 && Look.isDraining(member) && isHeard(member)) {
                staying.add(member);
                missing--;
            }
        }
        int unready = 0;
        int silent = 0;
        for (Member member : joinersOf(rack, members)) {
            if (isReady(member) && missing > 0) {
                joining.add(member);
                missing--;
            } else if (!isReady(member) && !isOverdue(member)) {
                unready += Look.isDown(member) ? 0 : 1;
                silent += Look.isDown(member) ? 1 : 0;
            }
        }
        int coming = unready + vacancies.starting().size();
        moreAreComing |= missing > 0 && coming > 0;
        // A silent node mostly starts again.
        missing -= coming + silent;
        int listed = look.inventory().in(rack).size();
        int total = listed - vacancies.released() + missing;
        if (missing <= 0 || total <= listed) {
            return;
        }
        Instant pause = memory.pause(timing, look.now()).orElse(null);
        if (vacancies.doubtful() >= Timing.MOST_FAILURES) {
            note(vacancies.doubtful() + " machines stay without a known node, so none is ordered."
                    + " Correct their hosts, or release them yourself [MACHINES_FAIL]");
        } else if (pause == null) {
            moreAreComing = true;
            actions.add(new Action.Order(rack, total, wanted + " nodes are wanted, and there are " + nodes));
        } else {
            note("the last " + Timing.MOST_FAILURES + " failed machines came within " + words(timing.failureWindow())
                    + ", so none is ordered before " + pause.truncatedTo(ChronoUnit.SECONDS)
                    + ". See the logs of their nodes; a restart of this command orders at once [MACHINES_FAIL]");
        }
    }

    /** Those that an operator has started come first, because no plan can drop them. */
    private List<Member> joinersOf(String rack, List<Member> listed) {
        Stream<Member> unlisted = look.active().stream()
                .filter(member -> Look.serves(rack, member.getRack())
                        && look.machineOf(member).isEmpty());
        return Stream.concat(unlisted, listed.stream()).filter(Look::isJoining).toList();
    }

    /** The members on the machines of a rack. The last ones leave first. */
    private List<Member> oldestFirst(String rack) {
        Stream<Member> members = look.inventory().in(rack).stream()
                .flatMap(machine -> look.activeOn(machine).stream())
                .distinct();
        return look.inventory().series().containsKey(rack)
                ? members.toList()
                : members.sorted(Comparator.comparingInt(Look::number)).toList();
    }

    private void shrink(String rack, int surplus) {
        if (look.decision().getHoldsCount() > 0) {
            return;
        }
        if (look.cluster().getMoves() > 0) {
            note("nodes leave when the present transfers are complete");
            return;
        }
        int floor = Math.max(
                look.cluster().getReplicas(), look.decision().getSettings().getLeast());
        int count = Math.max(0, Math.min(surplus, look.decision().getNodes() - leaving.size() - floor));
        List<Member> candidates = oldestFirst(rack).stream()
                .filter(member -> Look.isNormal(member) && Look.serves(rack, member.getRack()))
                .toList();
        if (candidates.size() < count) {
            note(count + " nodes are not needed, but only " + candidates.size() + " are on machines of this provider");
        }
        leaving.addAll(candidates.subList(Math.max(0, candidates.size() - count), candidates.size()));
    }

    private void decideCommits() {
        GetAutoscaleResponse decision = look.decision();
        Optional<GetAutoscaleResponse.Hold> held = joinsHeld();
        if (decision.getNeeded() < decision.getNodes() || decision.getWanted() < decision.getNodes()) {
            held = look.hold(hold -> true);
        }
        held.ifPresent(hold -> note(hold.getBecause()));
        if (joinsHeld().isPresent()) {
            return;
        }
        // In an uneven cluster, one rack may grow while another shrinks. Growing comes first.
        if (!joining.isEmpty() || !staying.isEmpty() || moreAreComing) {
            leaving.clear();
        }
        List<Member> dead =
                look.active().stream().filter(this::diedWhileJoining).toList();
        List<Member> others = look.cluster().getMembersList().stream()
                .filter(member -> Look.isJoining(member) && !joining.contains(member))
                .toList();
        boolean urgent = !staying.isEmpty() || !leaving.isEmpty() || !dead.isEmpty();
        if (!joining.isEmpty() && !urgent && moreAreComing && !hasWaited(joining, timing.gathering())) {
            note(ids(joining) + " will join together with the nodes that still start, or after "
                    + words(timing.gathering()));
            return;
        }
        if (urgent || !joining.isEmpty() || others.stream().anyMatch(member -> isListed(member) && isOverdue(member))) {
            plan(others, dead);
        }
    }

    /** @param others joining nodes that are not ready, or not wanted */
    private void plan(List<Member> others, List<Member> dead) {
        List<Member> failed = new ArrayList<>();
        List<Member> spare = new ArrayList<>();
        List<Member> foreign = new ArrayList<>();
        for (Member member : others) {
            if (isListed(member) && isReady(member)) {
                spare.add(member);
            } else if (isListed(member) && isOverdue(member)) {
                failed.add(member);
            } else if (member.hasStaged() && isReady(member) && !joining.isEmpty()) {
                foreign.add(member);
            } else if (member.hasStaged() && !Look.isDown(member)) {
                note(
                        isReady(member)
                                ? "a commit would include the join of " + member.getId()
                                        + ", which is on no listed machine: run 'kvctl cluster commit' or 'kvctl cluster clear'"
                                : member.getId() + " waits to join, and is neither heard steadily nor DOWN");
                return;
            }
        }
        String size = look.decision().getWanted() + " nodes are wanted, and there are "
                + look.decision().getNodes();
        Draft draft = new Draft();
        draft.add(
                joining,
                StagedChange.newBuilder().setJoin(StagedChange.Join.getDefaultInstance()),
                joining.equals(returned)
                        ? "only the last machine can be released, and " + ids(returned) + " is on an earlier one"
                        : size);
        draft.add(foreign, StagedChange.newBuilder().setJoin(StagedChange.Join.getDefaultInstance()), size);
        draft.add(staying, StagedChange.newBuilder().setJoin(StagedChange.Join.getDefaultInstance()), size);
        StagedChange.Builder leave = StagedChange.newBuilder().setLeave(StagedChange.Leave.getDefaultInstance());
        draft.add(leaving, leave, size);
        draft.add(spare, leave, ids(spare) + " came when no more nodes were wanted");
        draft.add(failed, leave, ids(failed) + " did not become ready within " + words(timing.patience()));
        Action.Commit without = draft.commit(failed.size());
        if (!dead.isEmpty()) {
            draft.add(
                    dead,
                    StagedChange.newBuilder().setReplace(StagedChange.Replace.getDefaultInstance()),
                    ids(dead) + " died with less than half of the slots to come, and stayed DOWN for "
                            + words(timing.patience()));
            actions.add(draft.commit(failed.size() + dead.size()));
        }
        // Also after a replacement, which the cluster refuses if it could lose writes.
        if (!without.changes().isEmpty()) {
            actions.add(without);
        }
    }

    /** The changes of one plan, with their reasons. */
    private static final class Draft {
        private final List<StagedChange> changes = new ArrayList<>();
        private final Set<String> reasons = new LinkedHashSet<>();

        void add(List<Member> members, StagedChange.Builder change, String because) {
            for (Member member : members) {
                changes.add(change.setNode(member.getId()).build());
                reasons.add(because);
            }
        }

        Action.Commit commit(int failures) {
            return new Action.Commit(List.copyOf(changes), failures, String.join("; ", reasons));
        }
    }

    private Optional<GetAutoscaleResponse.Hold> joinsHeld() {
        return look.hold(GetAutoscaleResponse.Hold::getHoldsJoins);
    }

    private boolean isListed(Member member) {
        return look.machineOf(member).isPresent();
    }

    static boolean isHeard(Member member) {
        return member.getReachable()
                && member.getVerdict() == MemberVerdict.MEMBER_VERDICT_ALIVE
                && member.getAccusersCount() == 0
                && Look.silence(member).compareTo(LONGEST_SILENCE) <= 0;
    }

    private boolean isReady(Member joiner) {
        return isHeard(joiner) && joiner.getHeartbeat() >= timing.beatsBeforeJoin();
    }

    private boolean isOverdue(Member joiner) {
        return hasWaited(List.of(joiner), timing.patience());
    }

    /** Whether one of these joining nodes has. Heartbeats tell it without memory, but come faster while the ring changes. */
    private boolean hasWaited(List<Member> joiners, Duration time) {
        return joiners.stream().anyMatch(member -> {
            boolean oldMachine = look.machineOf(member)
                    .filter(machine -> memory.age(machine, look.now()).compareTo(time) >= 0)
                    .isPresent();
            boolean neverHeard = Look.isDown(member) && !member.hasHeartbeatAge();
            return isTroubledFor(member, time)
                    || oldMachine && (neverHeard || member.getHeartbeat() >= time.toSeconds());
        });
    }

    private boolean isTroubledFor(Member member, Duration time) {
        return memory.troubledFor(member, look.now()).compareTo(time) >= 0
                || Look.silence(member).compareTo(time) >= 0;
    }

    private boolean diedWhileJoining(Member member) {
        return Look.isNormal(member)
                && Look.isDown(member)
                && member.getSlots() < member.getSlotsArriving()
                && isListed(member)
                && isTroubledFor(member, timing.patience());
    }

    private void note(String because) {
        actions.add(new Action.Wait(because));
    }

    private static String ids(List<Member> members) {
        return members.stream().map(Member::getId).collect(Collectors.joining(", "));
    }

    private static String words(Duration time) {
        return Quantities.duration(time.toMillis());
    }
}
