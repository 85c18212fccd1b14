package dev.quorate.core.health;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.replacement.Outlook;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.RingState;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The rules that need the ring, gossip or the reports of several nodes. Each gets the plain problem of its check, and returns what it finds. */
final class ClusterRules {
    private final ClusterFacts facts;
    private final RingState ring;
    private final SortedMap<NodeId, MemberState> states = new TreeMap<>();

    ClusterRules(ClusterFacts facts) {
        this.facts = facts;
        this.ring = facts.ring();
        ring.active().forEach(member -> states.put(member.id(), facts.stateOf(member)));
    }

    private Stream<NodeId> membersThat(Predicate<MemberState> test) {
        return states.keySet().stream().filter(id -> test.test(states.get(id)));
    }

    private Stream<NodeId> members(MemberState state) {
        return membersThat(state::equals);
    }

    Stream<Problem> quorumLost(Problem problem) {
        Set<NodeId> missing = new TreeSet<>(states.keySet());
        missing.removeIf(
                id -> !Objects.requireNonNull(facts.reports().get(facts.self())).accuses(id));
        int width = ring.servingWidth();
        long lacking = missingBySlot(missing, width)
                .filter(count -> 2 * count >= width)
                .count();
        return lacking == 0
                ? Stream.empty()
                : Stream.of(problem.saying(facts.self() + " cannot reach a majority of the replicas in " + lacking
                        + " of " + ring.table().slots() + " slots."));
    }

    /** How many of the first owners of each slot are among these members. */
    private IntStream missingBySlot(Set<NodeId> missing, int owners) {
        return IntStream.range(0, missing.isEmpty() ? 0 : ring.table().slots())
                .map(slot -> (int) ring.table().owners(slot).stream()
                        .limit(owners)
                        .filter(missing::contains)
                        .count());
    }

    Stream<Problem> down(Problem problem) {
        return absence(problem, members(MemberState.DOWN).toList());
    }

    Stream<Problem> shutDown(Problem problem) {
        return absence(problem, members(MemberState.SHUTDOWN).toList());
    }

    /** Giving a node up is not the next command, since most nodes come back. */
    private Stream<Problem> absence(Problem problem, List<NodeId> nodes) {
        if (nodes.isEmpty()) {
            return Stream.empty();
        }
        String ifLost = nodes.size() == 1
                ? "start an empty node at its address, or run '" + Remedies.givingUp(nodes.get(0), ring) + "'."
                : "replace it.";
        return Stream.of(problem.about(nodes)
                .saying(problem.text() + " If its machine is lost, " + ifLost)
                .withEffect(effectOfAbsences()));
    }

    /** Says whether calls still work, by the quorums of the buckets and all members that do not serve. */
    private String effectOfAbsences() {
        Set<NodeId> absent = new TreeSet<>(membersThat(state -> !state.serves() && state != MemberState.UNKNOWN)
                .toList());
        Map<Integer, Integer> leftByN = new TreeMap<>();
        List<String> failing = facts.buckets().stream()
                .filter(bucket -> Math.max(bucket.r(), bucket.w())
                        > leftByN.computeIfAbsent(
                                bucket.n(),
                                n -> n - missingBySlot(absent, n).max().orElse(0)))
                .map(Bucket::name)
                .toList();
        return failing.isEmpty()
                ? "Reads and writes still work: each key has the replicas that its bucket's R and W need."
                : "Calls fail for some keys of " + Remedies.listed("bucket", failing)
                        + ", unless they are sloppy or ask for a smaller quorum.";
    }

    Stream<Problem> unreachable(Problem problem) {
        return membersThat(state -> state.serves() || state == MemberState.UNREACHABLE || state == MemberState.UNKNOWN)
                .filter(id -> !facts.accusersOf(id).isEmpty())
                .map(problem::about);
    }

    Stream<Problem> starting(Problem problem) {
        return members(MemberState.STARTING).map(problem::about);
    }

    /** A node that has just started or resumed has no report of the others by its own fault. */
    Stream<Problem> silent(Problem problem) {
        return facts.isFresh() ? Stream.empty() : unexplained().map(problem::about);
    }

    Stream<Problem> connecting(Problem problem) {
        List<NodeId> unheard = facts.isFresh() ? unexplained().toList() : List.of();
        return unheard.isEmpty()
                ? Stream.empty()
                : Stream.of(problem.about(facts.self())
                        .saying("The node has just started or resumed, and has not heard from "
                                + Remedies.listed("node", unheard) + " yet."));
    }

    private Stream<NodeId> unexplained() {
        return members(MemberState.UNKNOWN).filter(id -> facts.accusersOf(id).isEmpty());
    }

    /** Most of the nodes that watch it must say so. A node that names the cause itself, or that some cannot reach, has a more exact problem. */
    Stream<Problem> late(Problem problem) {
        return states.keySet().stream()
                .filter(id -> facts.hasPolled() && isFoundLate(id))
                .map(problem::about);
    }

    private boolean isFoundLate(NodeId id) {
        NodeReport own = facts.reports().get(id);
        Collection<NodeReport> all = facts.reports().values();
        if (own != null && own.limps()
                || all.stream().anyMatch(report -> report.unreachable().contains(id))) {
            return false;
        }
        List<NodeReport> watchers =
                all.stream().filter(report -> report.watched().contains(id)).toList();
        return 2
                        * watchers.stream()
                                .filter(report -> report.late().contains(id))
                                .count()
                > watchers.size();
    }

    Stream<Problem> diskHangs(Problem problem) {
        return gaps(
                problem,
                ProtectionGap.ofHangingDisks(ring, List.copyOf(facts.gossip().values())));
    }

    Stream<Problem> vacant(Problem problem) {
        return outlooks(problem, Outlook::isVacant);
    }

    Stream<Problem> overdue(Problem problem) {
        return outlooks(problem, outlook -> !outlook.isVacant() && outlook.isOverdue());
    }

    Stream<Problem> replacementDue(Problem problem) {
        return outlooks(problem, outlook -> !outlook.isVacant() && !outlook.isOverdue());
    }

    private Stream<Problem> outlooks(Problem problem, Predicate<Outlook> which) {
        return gaps(
                problem,
                facts.outlooks().stream()
                        .filter(which)
                        .map(ProtectionGap::ofAbsence)
                        .toList());
    }

    Stream<Problem> replacementBlocked(Problem problem) {
        List<NodeId> down = ring.withDisks().stream()
                .filter(id ->
                        facts.gossip().containsKey(id) && facts.gossip().get(id).isDown())
                .toList();
        return ring.scaling().replaces() && down.size() > 1 ? Stream.of(problem.about(down)) : Stream.empty();
    }

    Stream<Problem> shrunk(Problem problem) {
        return gaps(problem, ProtectionGap.ofLostMachines(ring));
    }

    Stream<Problem> feedsExpire(Problem problem) {
        return gaps(
                problem, ProtectionGap.ofFeeds(ring, List.copyOf(facts.gossip().values())));
    }

    Stream<Problem> fewReplicas(Problem problem) {
        return gaps(problem, ProtectionGap.ofReplicas(ring, facts.buckets()));
    }

    Stream<Problem> replacementOff(Problem problem) {
        return gaps(problem, ProtectionGap.reminders(ring));
    }

    static Stream<Problem> gaps(Problem problem, List<ProtectionGap> gaps) {
        return gaps.stream().map(gap -> problem.saying(gap.text()).withNext(gap.next()));
    }

    Stream<Problem> movesPaused(Problem problem) {
        return ring.paused() && !ring.moves().isEmpty() ? Stream.of(problem) : Stream.empty();
    }

    Stream<Problem> staged(Problem problem) {
        return ring.staged().isEmpty() && ring.stagedReplicas().isEmpty()
                ? Stream.empty()
                : Stream.of(problem.about(List.copyOf(ring.staged().keySet())));
    }

    Stream<Problem> upgradeUnfinished(Problem problem) {
        return ring.level() < Feature.LATEST_LEVEL
                ? Stream.of(problem.saying("Some features are not enabled, because the cluster is at level "
                        + ring.level() + " of " + Feature.LATEST_LEVEL + "."))
                : Stream.empty();
    }

    /** One that is still away has a problem that lasts. */
    Stream<Problem> outages() {
        return facts.outages().stream()
                .filter(outage -> outage.nodes().stream()
                        .allMatch(
                                id -> states.getOrDefault(id, MemberState.DOWN).serves()));
    }
}
