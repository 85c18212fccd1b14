package dev.quorate.sdk;

import dev.quorate.sdk.transport.Failure;
import dev.quorate.sdk.transport.NodeConnection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The seeds whose addresses are not in the ring, such as a forwarded port or a load balancer. They carry the calls while the client is connected to no
 * member. Each connection to a gateway may end at another node, so a gateway never counts as an owner, and a write that may have been applied is not sent to
 * it again. Confined to the client's loop.
 */
final class Gateways {
    private static final int MAX_RECONNECTS_PER_CALL = 2;

    private static final Comparator<Node> BEST_FIRST = Comparator.comparing(Node::isLost)
            .thenComparing(Node::isToBeAvoided)
            .thenComparing(gateway -> !gateway.hasAnswered())
            .thenComparing(gateway -> gateway.far)
            .thenComparingDouble(gateway -> gateway.connection.cost());

    private final ClientSettings settings;
    private final Nodes nodes;

    private List<Node> members = List.of();
    private List<String> addresses = List.of();
    private boolean memberReached;

    Gateways(ClientSettings settings, Nodes nodes) {
        this.settings = settings;
        this.nodes = nodes;
    }

    void membersChanged(List<Node> present) {
        members = present;
        addresses = new ArrayList<>(settings.seeds());
        present.forEach(member -> addresses.remove(member.connection.address()));
        open().forEach(this::locate);
    }

    boolean contains(NodeConnection connection) {
        return addresses.contains(connection.address());
    }

    /** Leaves out the gateways that were closed because the members answer. */
    List<Node> open() {
        return addresses.stream().map(nodes::find).filter(Objects::nonNull).toList();
    }

    /** Whether the client has reached the cluster through gateways alone so far. */
    boolean areTheOnlyWay() {
        return !memberReached && open().stream().anyMatch(Node::hasAnswered);
    }

    /** Is called when a member or a gateway has gained or lost its connection. */
    void connectionChanged(Node node) {
        if (contains(node.connection)) {
            locate(node);
        } else {
            memberReached |= node.isConnected();
        }
    }

    // Only the greeting shows where a gateway leads, so it counts as near until then. A proxy may pass each
    // unary call to another node than the one that greeted.
    private void locate(Node gateway) {
        boolean anyNode = settings.transport() == Transport.UNARY;
        String greeter = gateway.connection.node();
        gateway.id = "";
        gateway.far = gateway.isConnected()
                && members.stream().anyMatch(member -> member.far)
                && (anyNode || members.stream().noneMatch(member -> !member.far && member.id.equals(greeter)));
    }

    /**
     * Decides between the gateways and the best member that the call has not tried.
     *
     * @return null if nothing is left to try
     */
    @Nullable
    Node chooseOr(@Nullable Node member, Call<?> call) {
        if (addresses.isEmpty() || hasConnectedMember(call)) {
            return member;
        }
        Node gateway = best(call);
        if (member != null && !member.isInTrouble()) {
            // One failed member is enough: where a network drops the packets, each further one would cost a timeout.
            boolean doubtful = !call.tried.isEmpty() || members.stream().anyMatch(Node::isInTrouble);
            return doubtful && gateway != null && gateway.hasAnswered() && !gateway.isInTrouble() ? gateway : member;
        }
        return gateway != null || (member != null && member.isLost() && areTheOnlyWay()) ? gateway : member;
    }

    private boolean hasConnectedMember(Call<?> call) {
        for (Node member : members) {
            if (member.isConnected() && !member.isTooFarFor(call)) {
                return true;
            }
        }
        return false;
    }

    private @Nullable Node best(Call<?> call) {
        Node best = null;
        for (String address : addresses) {
            Node gateway = nodes.at(address);
            boolean worthTrying = !gateway.isLost() || (!memberReached && gateway.hasAnswered());
            if (worthTrying && gateway.mayServe(call) && (best == null || BEST_FIRST.compare(gateway, best) < 0)) {
                best = gateway;
            }
        }
        return best;
    }

    /** Whether a call that may go to another node can use this address for it, since a new connection to a load balancer leads to one. */
    boolean grantRetry(Call<?> call, Node failed, Failure failure) {
        return contains(failed.connection)
                && (failure.kind() == Failure.Kind.ANSWERED || call.gatewayReconnects++ < MAX_RECONNECTS_PER_CALL);
    }

    /** A draining node keeps its connections until its last operation is complete, which can take seconds. */
    void refused(Node node, Failure failure) {
        if (contains(node.connection) && RetryPolicy.reason(failure) == QuorateException.Reason.NODE_DRAINING) {
            node.connection.reconnect();
        }
    }

    /** The shortest delay before the call's next attempt, which through a gateway may meet the node that has just refused it. */
    long pauseNanos(Call<?> call, Failure failure) {
        return failure.kind() == Failure.Kind.ANSWERED && addresses.contains(failure.address())
                ? RetryPolicy.backoffNanos(call.answeredAttempts)
                : 0;
    }

    /** Explains, for the call's error, why it could not use gateways that answer. */
    List<Failure> tooFarFor(Call<?> call) {
        return open().stream()
                .filter(gateway -> gateway.isTooFarFor(call))
                .map(gateway -> Failure.local(
                        Failure.Kind.NOT_CONNECTED,
                        gateway.connection.node(),
                        gateway.connection.address(),
                        0,
                        "this seed can lead to another datacenter, which LOCAL_QUORUM does not allow",
                        null))
                .toList();
    }
}
