package dev.quorate.sdk;

import dev.quorate.sdk.transport.NodeConnection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** One address that the client knows, and what it thinks of it. Confined to the client's loop. */
final class Node {
    final NodeConnection connection;

    /** From the topology; empty for a seed that no topology has named. */
    String id = "";
    /** Whether the client has named a datacenter, and this node stands in another. */
    boolean far;

    /** Requests went unanswered while nothing else came: others are asked first until it answers a probe. */
    boolean suspect;

    boolean probing;

    /** It has asked to be left alone until then; 0 when it has not. */
    private long avoidUntilNanos;

    final SlowStart slowStart = new SlowStart();

    /** As last greeted; 0 before. */
    private long boot;

    /** Why it is not used, which has been logged: it belongs to another cluster. Empty while it may be. */
    String objection = "";

    /** Since when no ring names it; 0 while one does. */
    long formerSinceNanos;

    /** Writes that may have been applied here and wait to see at which boot the node comes back. */
    final Set<Call<?>> awaitingReturn = new LinkedHashSet<>(0);

    Node(NodeConnection connection) {
        this.connection = connection;
    }

    /** Takes a hint for the calls to come: without it each would first be refused here, at the expense of the retry budget. */
    void avoid(QuorateException.Reason reason, long retryAfterNanos) {
        long pauseNanos = switch (reason) {
            case NODE_DRAINING, NODE_STARTING -> Math.max(retryAfterNanos, TimeUnit.SECONDS.toNanos(1));
            case OVERLOADED -> Math.max(retryAfterNanos, TimeUnit.MILLISECONDS.toNanos(50));
            default -> 0;
        };
        if (pauseNanos > 0) {
            avoidUntilNanos = System.nanoTime() + pauseNanos;
        }
    }

    /** Its process may be another one than before the connection was lost. At a first greeting its age is unknown. */
    void greeted(long greetedBoot, long nowNanos) {
        if (boot != 0 && boot != greetedBoot) {
            slowStart.begin(nowNanos);
        }
        boot = greetedBoot;
    }

    boolean isToBeAvoided() {
        if (avoidUntilNanos != 0 && System.nanoTime() - avoidUntilNanos >= 0) {
            avoidUntilNanos = 0;
        }
        return suspect || avoidUntilNanos != 0;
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
        return !call.tried.contains(this) && !isTooFarFor(call);
    }

    /** Neither up nor likely to be soon. */
    boolean isInTrouble() {
        return isToBeAvoided() || isLost();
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
