package dev.quorate.server.grpc.monitoring;

import com.google.protobuf.util.Durations;
import dev.quorate.core.membership.MemberView;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.Move;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.ring.RingState;
import dev.quorate.proto.admin.v1.GetLoadResponse;
import dev.quorate.proto.admin.v1.LinkLoad;
import dev.quorate.proto.admin.v1.LinkState;
import dev.quorate.proto.admin.v1.NodeFitness;
import dev.quorate.proto.admin.v1.NodeLoad;
import dev.quorate.proto.admin.v1.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Makes one picture of the ring and of the members' reports.
 *
 * @param members the active ones, also those that wait to join
 * @param reports of those that have answered, always with the answering node
 * @param gossip what the failure detector of the answering node says
 */
record Overview(
        NodeId self,
        RingState ring,
        List<NodeEntry> members,
        SortedMap<NodeId, NodeLoad> reports,
        SortedMap<NodeId, MemberView> gossip) {
    private static final String DOWN = "DOWN";
    private static final String SHUTDOWN = "SHUTDOWN";
    private static final String UNREACHABLE = "UNREACHABLE";
    private static final String VACANT = "VACANT";
    private static final String UNKNOWN = "UNKNOWN";
    private static final String STATUS = "kvctl cluster status";
    private static final Duration LINK_BEHIND = Duration.ofMinutes(1);

    static Problem.Builder condition(String text, String next) {
        return Problem.newBuilder().setText(text).setNext(next);
    }

    static Problem.Builder limp(String why, String next) {
        return condition("The node limps: " + why + ".", next);
    }

    GetLoadResponse.Builder toMessage() {
        List<LinkLoad> links = links();
        GetLoadResponse.Builder message = GetLoadResponse.newBuilder()
                .setNode(self.toString())
                .setEpoch(ring.version().epoch())
                .setLevel(ring.level())
                .setSlots(ring.table().slots())
                .setReplicas(ring.servingWidth())
                .addAllMoves(flows())
                .addAllLinks(links);
        members.forEach(member -> message.addNodes(node(member)));
        return message.addAllProblems(merged(problems(links)));
    }

    private GetLoadResponse.Node.Builder node(NodeEntry member) {
        NodeId id = member.id();
        GetLoadResponse.Node.Builder node = GetLoadResponse.Node.newBuilder()
                .setId(id.toString())
                .setState(state(member))
                .setNote(note(id))
                .setClientAddress(member.clientAddress())
                .setDatacenter(member.placement().datacenter())
                .setRack(member.placement().rack())
                .setSlots(ring.table().slotsOf(id))
                .setSlotsArriving((int) ring.moves().stream()
                        .filter(move -> move.to().equals(id))
                        .count())
                .setSlotsLeaving((int) ring.moves().stream()
                        .filter(move ->
                                move.kind() == Move.MoveKind.MOVE && move.from().equals(id))
                        .count());
        NodeLoad load = reports.get(id);
        return load == null ? node : node.setLoad(load.toBuilder().clearLinks().clearProblems());
    }

    private String state(NodeEntry member) {
        NodeId id = member.id();
        if (member.isVacant()) {
            return VACANT;
        }
        NodeLoad load = reports.get(id);
        if (load == null) {
            MemberView view = gossip.get(id);
            if (view != null && view.verdict() == MemberView.Verdict.SHUTDOWN) {
                return SHUTDOWN;
            }
            List<NodeId> without = notReaching(id);
            return without.size() == reports.size() ? DOWN : without.contains(self) ? UNREACHABLE : UNKNOWN;
        }
        if (!load.getState().equals("READY")) {
            return load.getState();
        }
        if (member.status() == NodeStatus.DRAINING) {
            return "LEAVING";
        }
        return member.status().name();
    }

    private List<NodeId> notReaching(NodeId id) {
        return reports.entrySet().stream()
                .filter(report -> report.getValue().getUnreachableList().contains(id.toString()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private String note(NodeId id) {
        List<String> parts = new ArrayList<>();
        MemberView view = gossip.get(id);
        Duration silence = view == null ? null : view.age();
        if (!reports.containsKey(id) && notReaching(id).size() == reports.size() && silence != null) {
            parts.add("It has been silent for " + rough(silence) + ".");
        }
        long hints = reports.values().stream()
                .mapToLong(load -> load.getHintsOrDefault(id.toString(), 0))
                .sum();
        if (hints > 0) {
            parts.add(String.format(
                    Locale.ROOT, "Other nodes hold %,d %s for it.", hints, hints == 1 ? "hint" : "hints"));
        }
        return String.join(" ", parts);
    }

    private static String rough(Duration time) {
        return time.toMinutes() < 2
                ? time.toSeconds() + " s"
                : time.toHours() < 2 ? time.toMinutes() + " min" : time.toHours() + " h";
    }

    private List<GetLoadResponse.Flow> flows() {
        SortedMap<NodeId, SortedMap<NodeId, Integer>> slots = new TreeMap<>();
        ring.moves()
                .forEach(move -> slots.computeIfAbsent(move.from(), from -> new TreeMap<>())
                        .merge(move.to(), 1, Integer::sum));
        List<GetLoadResponse.Flow> flows = new ArrayList<>();
        slots.forEach((from, receivers) -> receivers.forEach((to, count) -> flows.add(GetLoadResponse.Flow.newBuilder()
                .setFrom(from.toString())
                .setTo(to.toString())
                .setSlots(count)
                .build())));
        return flows;
    }

    private List<LinkLoad> links() {
        SortedMap<String, LinkLoad> byName = new TreeMap<>();
        for (NodeLoad load : reports.values()) {
            for (LinkLoad link : load.getLinksList()) {
                byName.merge(
                        link.getName(),
                        link,
                        (one, other) -> withLargerOffset(one, other).toBuilder()
                                // The states are numbered from the best to the worst.
                                .setStateValue(Math.max(one.getStateValue(), other.getStateValue()))
                                .setLag(
                                        Durations.compare(one.getLag(), other.getLag()) > 0
                                                ? one.getLag()
                                                : other.getLag())
                                .setWaitingKeys(one.getWaitingKeys() + other.getWaitingKeys())
                                .build());
            }
        }
        return List.copyOf(byName.values());
    }

    private static LinkLoad withLargerOffset(LinkLoad one, LinkLoad other) {
        return one.hasClockOffsetMillis()
                        && Math.abs(one.getClockOffsetMillis()) >= Math.abs(other.getClockOffsetMillis())
                ? one
                : other;
    }

    /** The gravest first. */
    private List<Problem.Builder> problems(List<LinkLoad> links) {
        List<Problem.Builder> all = new ArrayList<>();
        int lacking = slotsWithoutQuorum();
        if (lacking > 0) {
            all.add(condition(
                    self + " cannot reach a majority of the replicas in " + lacking + " of "
                            + ring.table().slots() + " slots, so strict reads of their keys fail at this node.",
                    STATUS));
        }
        for (NodeEntry member : members) {
            Problem.Builder problem = problemOf(member);
            if (problem != null) {
                all.add(problem.addNodes(member.id().toString()));
            }
            if (isFoundLate(member.id())) {
                all.add(limp("its peers find it late", "check its machine, and the network between it and its peers")
                        .addNodes(member.id().toString()));
            }
        }
        for (LinkLoad link : links) {
            if (link.getStateValue() >= LinkState.LINK_STATE_CONNECTING_VALUE) {
                all.add(condition(
                        "The link to " + link.getName() + " is down. Writes will be sent when it is back.",
                        "kvctl link status"));
            } else if (link.getLag().getSeconds() > LINK_BEHIND.toSeconds()) {
                all.add(condition(
                        "The link to " + link.getName() + " is more than a minute behind.", "kvctl link status"));
            }
            if (Math.abs(link.getClockOffsetMillis()) > ClockMessages.LINK_TOLERANCE_MILLIS) {
                all.add(condition(
                        "The time of " + link.getName() + " is " + ClockMessages.offset(link.getClockOffsetMillis())
                                + ".",
                        ClockMessages.SYNCHRONISE));
            }
        }
        reports.forEach((id, load) -> load.getProblemsList()
                .forEach(problem -> all.add(problem.toBuilder().clearNodes().addNodes(id.toString()))));
        if (ring.paused() && !ring.moves().isEmpty()) {
            all.add(condition("Moves of data between nodes are paused.", "kvctl cluster resume"));
        }
        if (!ring.staged().isEmpty() || !ring.stagedReplicas().isEmpty()) {
            Problem.Builder staged = condition("Staged changes wait for you to commit them.", "kvctl cluster plan");
            ring.staged().keySet().forEach(id -> staged.addNodes(id.toString()));
            all.add(staged);
        }
        if (ring.level() < Feature.LATEST_LEVEL) {
            all.add(condition(
                    "Some features are not enabled, because the cluster is at level " + ring.level() + " of "
                            + Feature.LATEST_LEVEL + ".",
                    "kvctl cluster upgrade"));
        }
        return all;
    }

    /** Whether most of the nodes that watch it say so. A node that names the cause itself, or that some cannot reach, has a more exact line. */
    private boolean isFoundLate(NodeId id) {
        NodeLoad own = reports.get(id);
        if (own != null && own.getFitness().hasLimp() || !notReaching(id).isEmpty()) {
            return false;
        }
        List<NodeFitness> watchers = reports.values().stream()
                .map(NodeLoad::getFitness)
                .filter(fitness -> fitness.getWatchedPeersList().contains(id.toString()))
                .toList();
        long agreeing = watchers.stream()
                .filter(fitness -> fitness.getLatePeersList().contains(id.toString()))
                .count();
        return 2 * agreeing > watchers.size();
    }

    private int slotsWithoutQuorum() {
        List<NodeId> missing = members.stream()
                .map(NodeEntry::id)
                .filter(id -> notReaching(id).contains(self))
                .toList();
        int lacking = 0;
        for (int slot = 0; slot < ring.table().slots() && !missing.isEmpty(); slot++) {
            List<NodeId> owners = ring.table().owners(slot).subList(0, ring.servingWidth());
            lacking += 2 * owners.stream().filter(missing::contains).count() >= owners.size() ? 1 : 0;
        }
        return lacking;
    }

    private Problem.@Nullable Builder problemOf(NodeEntry member) {
        return switch (state(member)) {
            case DOWN -> condition("The node is down. None of the nodes that answer can reach it.", STATUS);
            case SHUTDOWN ->
                condition(
                        "The node was shut down. Start it again"
                                + (ring.scaling().replaces() ? "." : ", or replace it."),
                        STATUS);
            // It has a line among the gaps of protection, with what the cluster will do.
            case VACANT -> null;
            case UNKNOWN -> condition("The node sent no report. It may be very busy.", STATUS);
            default ->
                notReaching(member.id()).isEmpty()
                        ? null
                        : condition(
                                "Some nodes cannot reach this node. Check the network between them.",
                                STATUS + " --views");
        };
    }

    /** One line for a problem that many nodes have. */
    private static List<Problem> merged(List<Problem.Builder> problems) {
        Map<String, Problem.Builder> byText = new LinkedHashMap<>();
        for (Problem.Builder problem : problems) {
            byText.merge(problem.getText(), problem, (first, other) -> {
                if (other.getAgo().getSeconds() < first.getAgo().getSeconds()) {
                    first.setAgo(other.getAgo());
                }
                return first.addAllNodes(other.getNodesList()).setCount(first.getCount() + other.getCount());
            });
        }
        return byText.values().stream()
                .map(Problem.Builder::build)
                .sorted(Comparator.comparingLong(
                        problem -> problem.hasAgo() ? problem.getAgo().getSeconds() : -1))
                .toList();
    }
}
