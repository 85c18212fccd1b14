package dev.quorate.sdk;

import dev.quorate.sdk.attempts.Failure;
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
    Node chooseOr(@Nullable Node member, Call<?> call, @Nullable Node except, long nowNanos) {
        if (addresses.isEmpty() || hasConnectedMember(call)) {
            return member;
        }
        Node gateway = best(call, except, nowNanos);
        if (member != null && !member.isInTrouble(nowNanos)) {
            // One failed member is enough: where a network drops the packets, each further one would cost a timeout.
            boolean doubtful =
                    !call.history().isEmpty() || members.stream().anyMatch(each -> each.isInTrouble(nowNanos));
            // A gateway whose node is silent will do, since the client connects to it anew.
            return doubtful && gateway != null && gateway.hasAnswered() && !gateway.isLost() ? gateway : member;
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

    private @Nullable Node best(Call<?> call, @Nullable Node except, long nowNanos) {
        Node best = null;
        for (String address : addresses) {
            Node gateway = nodes.at(address);
            boolean worthTrying = gateway != except && (!gateway.isLost() || (!memberReached && gateway.hasAnswered()));
            if (worthTrying
                    && gateway.mayServe(call)
                    && (best == null || bestFirst(call, nowNanos).compare(gateway, best) < 0)) {
                best = gateway;
            }
        }
        return best;
    }

    private static Comparator<Node> bestFirst(Call<?> call, long nowNanos) {
        return Comparator.comparing(Node::isLost)
                .thenComparing(gateway -> gateway.seemsUnfit(nowNanos))
                .thenComparing(gateway -> !gateway.hasAnswered())
                .thenComparingInt(call::triesAt)
                .thenComparing(gateway -> gateway.far)
                .thenComparingDouble(gateway -> gateway.connection.cost().ofCall());
    }

    /** Opens a new connection to a gateway whose node lags or asks for no keys. Does nothing for a member. */
    void leaveIfUnfit(Node node, long nowNanos) {
        if (!addresses.isEmpty() && contains(node.connection) && node.isConnected() && node.seemsUnfit(nowNanos)) {
            node.reconnect(nowNanos);
        }
    }

    /** A gateway that leads to a fit node, if the call waits at an unfit one behind a gateway; else null. It may be the call's own, after a new connection. */
    @Nullable
    Node betterFor(Call<?> call, AttemptExchange waiting, long nowNanos) {
        Node present = waiting.attempt.node();
        if (!present.connection.hasLeft(waiting) && !present.seemsUnfit(nowNanos)) {
            return null;
        }
        for (Node gateway : open()) {
            if (gateway.isConnected() && gateway.mayServe(call) && !gateway.seemsUnfit(nowNanos)) {
                return gateway;
            }
        }
        return null;
    }

    /** A draining node keeps its connections until its last operation is complete, which can take seconds. */
    void refused(Node node, Failure failure) {
        if (contains(node.connection) && failure.is("NODE_DRAINING")) {
            node.connection.reconnect();
        }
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
