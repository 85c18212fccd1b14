package dev.quorate.sdk;

import dev.quorate.sdk.attempts.Attempts;
import dev.quorate.sdk.attempts.Failure;
import dev.quorate.sdk.attempts.RetryPolicy;
import dev.quorate.sdk.attempts.Target;
import dev.quorate.sdk.routing.OwnerOrder;
import dev.quorate.sdk.transport.NodeConnection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** One address that the client knows, and what it thinks of it. Confined to the client's loop. */
final class Node implements Target {
    /** After this silence of one owner the others are pinged, so that their state is known when the call is overdue. */
    static final long SUSPECT_AFTER_NANOS = Attempts.SILENT_NANOS / 5;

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

    private final ReconnectPace pace = new ReconnectPace();

    /** 0 if it never was. */
    private long overloadedAtNanos;

    Node(NodeConnection connection) {
        this.connection = connection;
    }

    @Override
    public boolean isConnected() {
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
        return !call.history().avoids(this) && !isTooFarFor(call);
    }

    @Override
    public boolean isInTrouble(long nowNanos) {
        return isLost() || connection.lag().isSilent(nowNanos);
    }

    @Override
    public long lagNanos(long nowNanos) {
        return connection.lag().check(nowNanos);
    }

    @Override
    public long roundTripNanos() {
        return connection.lag().roundTripNanos();
    }

    @Override
    public boolean asksForNoKeys() {
        return connection.share() == 0;
    }

    @Override
    public boolean isBackedUp() {
        return connection.isBackedUp();
    }

    @Override
    public boolean isOverloaded(long nowNanos) {
        return overloadedAtNanos != 0 && nowNanos - overloadedAtNanos < Attempts.RECENT_NANOS;
    }

    @Override
    public Failure failure(Failure.Kind kind, String text) {
        return Failure.local(kind, idOrGreeted(), connection.address(), connection.boot(), text, null);
    }

    /** The node has answered a call with this error. */
    void refused(Failure failure, long nowNanos) {
        if (RetryPolicy.mayPass(failure.reason())) {
            connection.cost().refused();
        }
        if (failure.is("OVERLOADED")) {
            overloadedAtNanos = nowNanos;
        }
    }

    /** Opens a new connection beside the present one, if the backoff allows that. */
    void reconnect(long nowNanos) {
        if (pace.allows(connection.node(), nowNanos) && connection.reconnect()) {
            pace.reconnected(connection.node(), nowNanos);
        }
    }

    boolean isSilentFor(long position, long nowNanos) {
        return connection.lag().silenceNanos(position, nowNanos) >= Attempts.SILENT_NANOS;
    }

    /** If all owners of a key are silent, a NAT gateway has more likely forgotten their connections than they have all frozen. */
    static void reconnectUnlessOneAnswers(List<Node> owners, long position, long nowNanos) {
        boolean oneMayAnswer = false;
        for (Node owner : owners) {
            oneMayAnswer |= owner.connection.lag().mayAnswer(position, nowNanos);
        }
        if (!oneMayAnswer && owners.stream().anyMatch(owner -> owner.isSilentFor(position, nowNanos))) {
            owners.forEach(owner -> owner.reconnect(nowNanos));
        }
    }

    /** Whether it lags or asks for no keys. Only a comparison with other nodes shows whether calls should leave it. */
    boolean seemsUnfit(long nowNanos) {
        return connection.lag().check(nowNanos) > OwnerOrder.HARMLESS_LAG_NANOS || asksForNoKeys();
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
