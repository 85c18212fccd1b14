package dev.quorate.sdk;

import dev.quorate.sdk.routing.OwnerOrder;
import dev.quorate.sdk.transport.NodeConnection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** One address that the client knows, and what it thinks of it. Confined to the client's loop. */
final class Node {
    final NodeConnection connection;

    /** From the topology; empty for a seed that no topology has named. */
    String id = "";
    /** Whether the client has named a datacenter, and this node stands in another. */
    boolean far;

    /** Why it is not used, which has been logged: it belongs to another cluster. Empty while it may be. */
    String objection = "";

    /** Since when no ring names it; 0 while one does. */
    long formerSinceNanos;

    /** Writes that may have been applied here and wait to see at which boot the node comes back. */
    final Set<Call<?>> awaitingReturn = new LinkedHashSet<>(0);

    Node(NodeConnection connection) {
        this.connection = connection;
    }

    boolean isConnected() {
        return connection.state() == NodeConnection.State.READY;
    }

    /** Whether a node of the client's cluster has ever answered at this address. */
    boolean hasAnswered() {
        return connection.lastReceivedNanos() != 0 && objection.isEmpty();
    }

    boolean isTooFarFor(Call<?> call) {
        return far && call.isLocalQuorum();
    }

    boolean mayServe(Call<?> call) {
        return !call.unreached.contains(this) && !isTooFarFor(call);
    }

    /** Neither answering nor likely to do so soon. */
    boolean isInTrouble(long nowNanos) {
        return isLost() || connection.lag().isSilent(nowNanos);
    }

    /** Whether it lags or asks for no keys. Only a comparison with other nodes shows whether calls should leave it. */
    boolean seemsUnfit(long nowNanos) {
        return connection.lag().check(nowNanos) > OwnerOrder.HARMLESS_LAG_NANOS || connection.share() == 0;
    }

    /** The last try to reach it failed; one that is under way may fare no better. */
    boolean isLost() {
        return switch (connection.state()) {
            case DOWN, CLOSED -> true;
            case CONNECTING -> connection.lastFailure() != null;
            case IDLE, READY -> false;
        };
    }

    List<Call<?>> takeAwaitingReturn() {
        List<Call<?>> waiting = List.copyOf(awaitingReturn);
        awaitingReturn.clear();
        return waiting;
    }

    String idOrGreeted() {
        return id.isEmpty() ? connection.node() : id;
    }

    @Override
    public String toString() {
        String name = idOrGreeted();
        return name.isEmpty() ? connection.address() : name + " " + connection.address();
    }
}
