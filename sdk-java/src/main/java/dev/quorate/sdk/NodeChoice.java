package dev.quorate.sdk;

import dev.quorate.sdk.routing.BucketType;
import dev.quorate.sdk.routing.OwnerOrder;
import dev.quorate.sdk.routing.Ring;
import dev.quorate.sdk.transport.NodeConnection;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Chooses the node for an attempt: it applies {@link OwnerOrder} to the connections, and knows what to do when no owner can be used. Confined to the client's loop. */
final class NodeChoice {
    private enum Among {
        OWNERS,
        MEMBERS
    }

    private final Gateways gateways;
    private final OwnerOrder order = new OwnerOrder();

    /** The nodes that were added to {@link #order}. */
    private final List<Node> ordered = new ArrayList<>();

    private @Nullable Ring ring;

    /** In the order of the ring's members. */
    private Node[] members = {};

    private @Nullable Node lastOwner;

    NodeChoice(Gateways gateways) {
        this.gateways = gateways;
    }

    void ringChanged(Ring newer, Node[] itsMembers) {
        ring = newer;
        members = itsMembers;
    }

    /**
     * The first connected owner in the order. If that is silent or has been tried, one of these may be better: an owner that is not connected yet, any other
     * member at the cost of a hop, or one of the {@link Gateways} while no member is connected. Null when the call has failed to reach them all.
     */
    @Nullable
    Node nextExcept(Call<?> call, @Nullable Node except, long nowNanos) {
        call.locate(ring);
        // Any other owner would forward a linearizable key to the first, so its connection is worth a short wait.
        Node best = first(call, Among.OWNERS, except, isLinearizable(call), nowNanos);
        if (best != null && best.isConnected() && call.triesAt(best) == 0 && !best.isInTrouble(nowNanos)) {
            if (call.history().attempts() == 0 && !isLinearizable(call)) {
                lastOwner = best;
            }
            return best;
        }
        best = preferred(best, firstUnconnected(call, Among.OWNERS, except, nowNanos), call, nowNanos);
        best = preferred(best, first(call, Among.MEMBERS, except, false, nowNanos), call, nowNanos);
        best = preferred(best, firstUnconnected(call, Among.MEMBERS, except, nowNanos), call, nowNanos);
        return gateways.chooseOr(best, call, except, nowNanos);
    }

    /** An untried node that is fit, if the one at which the call waits is late or asks for no keys; else null. */
    @Nullable
    Node betterFor(Call<?> call, Node present, long nowNanos) {
        if (!present.seemsUnfit(nowNanos)) {
            return null;
        }
        Node best = first(call, call.locate(ring) ? Among.OWNERS : Among.MEMBERS, null, false, nowNanos);
        if (best == null || call.triesAt(best) > 0) {
            return null;
        }
        boolean late = OwnerOrder.isLate(present.connection.lag().check(nowNanos), order.leastLagNanos());
        boolean limps = present.connection.share() == 0 && best.connection.share() > 0;
        return late || limps ? best : null;
    }

    /** @param alsoConnecting whether nodes count that are being connected for the first time */
    private @Nullable Node first(
            Call<?> call, Among among, @Nullable Node except, boolean alsoConnecting, long nowNanos) {
        order.clear();
        ordered.clear();
        for (int place = 0, count = count(call, among); place < count; place++) {
            Node node = at(call, among, place);
            if (node == except || !node.mayServe(call)) {
                continue;
            }
            NodeConnection connection = node.connection;
            if (among == Among.OWNERS && connection.state() == NodeConnection.State.IDLE) {
                connection.connect(); // so that it can take its share from now on
            }
            if (node.isConnected() || (alsoConnecting && !node.isLost())) {
                double cost = node == lastOwner
                        ? connection.cost().ofFollowingCall(nowNanos)
                        : connection.cost().ofCall();
                order.add(connection.lag().check(nowNanos), connection.share(), call.triesAt(node), node.far, cost);
                ordered.add(node);
            }
        }
        int first = order.first(order.needsDraw() ? call.draw() : 0, among == Among.OWNERS && isLinearizable(call));
        return first < 0 ? null : ordered.get(first);
    }

    private @Nullable Node firstUnconnected(Call<?> call, Among among, @Nullable Node except, long nowNanos) {
        Node best = null;
        for (int place = 0, count = count(call, among); place < count; place++) {
            Node node = at(call, among, place);
            if (node != except && node.mayServe(call) && !node.isConnected()) {
                best = best != null && isNearerOrCheaper(node, best)
                        ? preferred(node, best, call, nowNanos)
                        : preferred(best, node, call, nowNanos);
            }
        }
        return best;
    }

    private static boolean isNearerOrCheaper(Node one, Node other) {
        return one.far == other.far
                ? one.connection.cost().ofCall() < other.connection.cost().ofCall()
                : other.far;
    }

    /** The favourite, unless only that is in trouble, or the call has made fewer attempts at the other. */
    private static @Nullable Node preferred(
            @Nullable Node favourite, @Nullable Node other, Call<?> call, long nowNanos) {
        if (favourite == null || other == null) {
            return favourite == null ? other : favourite;
        }
        boolean inTrouble = favourite.isInTrouble(nowNanos);
        if (inTrouble != other.isInTrouble(nowNanos)) {
            return inTrouble ? other : favourite;
        }
        return call.triesAt(other) < call.triesAt(favourite) ? other : favourite;
    }

    private static boolean isLinearizable(Call<?> call) {
        return call.type() == BucketType.LINEARIZABLE;
    }

    private int count(Call<?> call, Among among) {
        if (among == Among.MEMBERS) {
            return members.length;
        }
        return call.locate(ring) ? call.owners() : 0;
    }

    private Node at(Call<?> call, Among among, int place) {
        return members[among == Among.MEMBERS || ring == null ? place : ring.owner(call.position(), place)];
    }

    /** The connected owners that the call may use, or such members if there are none. */
    List<Node> candidates(Call<?> call) {
        List<Node> connected = new ArrayList<>();
        for (Among among : Among.values()) {
            for (int place = 0, count = connected.isEmpty() ? count(call, among) : 0; place < count; place++) {
                Node node = at(call, among, place);
                if (node.isConnected() && !node.isTooFarFor(call)) {
                    connected.add(node);
                }
            }
        }
        return connected;
    }

    /** Whether no member is left that the call could use and has not tried. */
    boolean triedAll(Call<?> call) {
        for (Node member : members) {
            if (member.mayServe(call) && !member.isLost() && call.triesAt(member) == 0) {
                return false;
            }
        }
        return true;
    }

    boolean isOwner(Call<?> call, Node node) {
        for (int place = 0, count = count(call, Among.OWNERS); place < count; place++) {
            if (at(call, Among.OWNERS, place) == node) {
                return true;
            }
        }
        return false;
    }
}
