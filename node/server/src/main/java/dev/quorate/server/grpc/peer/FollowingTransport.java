package dev.quorate.server.grpc.peer;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.Loops;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.PeerTransport;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The way to the peers for each event loop but the first, which alone searches for them and has a stream to each. This loop relays its requests
 * through that stream, and opens its own to the same address while the {@link StreamPolicy} asks for one. A request is answered on the connection
 * that took it, so requests may overtake each other at a switch, which core allows. Confined to its loop.
 */
public final class FollowingTransport implements PeerTransport {
    /** Above these bits, the id of an operation that the first loop sends has the loop that waits for it. */
    private static final int ID_BITS = 56;

    private static final Duration REVIEW_INTERVAL = Duration.ofSeconds(1);
    private static final int NO_SHARE = -1;

    /**
     * The stream of the first loop to a peer.
     *
     * @param connection its number; 0 if there is none
     * @param problem why it takes no requests; empty if it does
     */
    record FirstStream(long connection, String address, int level, int peerLoops, String problem) {}

    /** The state of this loop's own stream to a peer. Only {@code OPEN} sends over it. */
    private enum Phase {
        CLOSED,
        OPENING,
        /** Also after the stream has failed, while it connects again. The peer is unreachable then, since its loop may hang (rules.md C9). */
        OPEN,
        /** It waits for its last answers. */
        DRAINING
    }

    /** What this loop knows about one peer. */
    private static final class Route {
        final NodeId peer;
        final StreamPolicy.Demand demand;
        final RelayedCalls relayed;
        FirstStream first;
        Phase phase = Phase.CLOSED;
        long drainingSinceNanos;
        /** As the first loop has heard it. */
        int share = NO_SHARE;

        Route(NodeId peer, FirstStream first, StreamPolicy policy) {
            this.peer = peer;
            this.first = first;
            this.demand = policy.newDemand();
            this.relayed = new RelayedCalls(policy::nanos);
        }
    }

    private final PeerGrpcTransport own;
    private final PeerGrpcTransport first;
    private final StreamPolicy policy;
    private final Loops loops;
    private final int loop;
    private final Map<NodeId, Route> routes = new HashMap<>();
    private List<NodeId> monitored = List.of();
    private boolean reviewScheduled;

    /** Call in the order of the loops. Start {@code own} without peers, and before {@code first}. */
    public FollowingTransport(PeerGrpcTransport own, PeerGrpcTransport first) {
        this(own, first, new StreamPolicy(own.context.clock()));
    }

    FollowingTransport(PeerGrpcTransport own, PeerGrpcTransport first, StreamPolicy policy) {
        this.own = own;
        this.first = first;
        this.policy = policy;
        this.loops = own.context.loop().loops();
        this.loop = own.context.loop().index();
        own.following = this;
        first.followers.add(this);
    }

    /** @param now null if the peer is no member any more */
    void learn(NodeId peer, @Nullable FirstStream now) {
        Route route = now == null
                ? routes.remove(peer)
                : routes.computeIfAbsent(peer, unknown -> new Route(peer, now, policy));
        if (route == null) {
            return;
        }
        long former = route.first.connection;
        if (now != null) {
            route.first = now;
        }
        if (former != 0 && (now == null || now.connection != former)) {
            // The own stream may lead to a process that the first loop has given up. The demand stays for the next one.
            route.phase = Phase.CLOSED;
            route.relayed.clear();
            route.share = NO_SHARE;
            own.partFrom(peer);
            own.events().onConnectionLost(peer, former);
        }
        if (now != null) {
            review(route);
        }
    }

    /** An answer that came to the first loop. The peer's time must be known before it (clocks.md Z6). */
    void answered(NodeId peer, long connection, long taggedId, PeerReply reply, long clusterMillis) {
        long operationId = reply.isLast() ? endRelayed(peer, taggedId) : idOf(taggedId);
        countAnswer(peer, reply);
        own.events().onTime(clusterMillis);
        own.events().onPeerReply(peer, connection, operationId, reply);
    }

    /** The first loop has not sent a request. */
    void unsent(NodeId peer, long taggedId, long reason) {
        own.events().onUnsent(peer, endRelayed(peer, taggedId), reason);
    }

    /** Returns the id by which core knows the request. */
    private long endRelayed(NodeId peer, long taggedId) {
        long operationId = idOf(taggedId);
        Route route = routes.get(peer);
        if (route != null) {
            route.relayed.remove(operationId);
        }
        return operationId;
    }

    private static long idOf(long taggedId) {
        return taggedId & (1L << ID_BITS) - 1;
    }

    /** The loop that waits for the answer. */
    static int loopOf(long taggedId) {
        return (int) (taggedId >>> ID_BITS);
    }

    /** An answer has come, on either way. */
    void countAnswer(NodeId peer, PeerReply reply) {
        long weight = StreamPolicy.weightOf(reply);
        Route route = weight == 0 ? null : routes.get(peer);
        if (route != null && route.demand.record(weight) && route.phase != Phase.OPEN) {
            review(route);
        }
    }

    /** The first loop has heard it. An own stream brings it sooner. */
    void heardOfShare(NodeId peer, int share) {
        Route route = routes.get(peer);
        if (route != null) {
            route.share = share;
            if (!isDirect(route)) {
                own.events().onShare(peer, share);
            }
        }
    }

    /**
     * Relayed requests wait behind a long message of the first loop's stream, so the peer is not silent. But pings wait there too, and cannot show
     * whether its loop hangs. An own stream can: once that has failed to open, the busy line no longer counts (rules.md C9).
     */
    void lineIsBusy(NodeId peer) {
        Route route = routes.get(peer);
        if (route == null || !route.relayed.anyWaits()) {
            return;
        }
        route.demand.renew();
        review(route);
        if (!own.hasTried(peer) || own.reachable(peer)) {
            route.relayed.prolong();
            own.events().onLineBusy(peer);
        }
    }

    @Override
    public void monitor(List<NodeId> peers) {
        monitored = peers;
        for (NodeId peer : peers) {
            Route route = routes.get(peer);
            if (route != null) {
                review(route);
            }
        }
    }

    /** Opens and closes streams as the policy says. It runs once a second while any is open or needed. */
    void review() {
        routes.values().forEach(this::review);
    }

    private void review(Route route) {
        if (!own.isRunning() || route.first.connection == 0) {
            return;
        }
        if (monitored.contains(route.peer)) {
            route.demand.renew();
        }
        if (route.demand.needsStream()) {
            open(route);
        } else if (route.phase != Phase.CLOSED) {
            close(route);
        } else {
            return;
        }
        if (!reviewScheduled) {
            reviewScheduled = true;
            own.context.loop().after(REVIEW_INTERVAL, () -> {
                reviewScheduled = false;
                review();
            });
        }
    }

    private void open(Route route) {
        if (route.phase == Phase.DRAINING) {
            route.phase = Phase.OPENING;
        } else if (route.phase == Phase.CLOSED) {
            if (!policy.tryOpening()) {
                own.streamMetrics.postponed().increment();
                return;
            }
            route.phase = Phase.OPENING;
            own.streamMetrics.opened().increment();
            own.connect(route.peer, new PeerRoute(List.of(route.first.address), true), route.first.peerLoops);
        }
    }

    private void close(Route route) {
        if (route.phase != Phase.DRAINING) {
            route.phase = Phase.DRAINING;
            route.drainingSinceNanos = policy.nanos();
        }
        if (!own.awaitsAnswers(route.peer) || policy.hasDrainTimedOut(route.drainingSinceNanos)) {
            route.phase = Phase.CLOSED;
            own.streamMetrics.closed().increment();
            own.closeIdle(route.peer);
            if (route.share != NO_SHARE) {
                // The own stream may have missed the latest change.
                own.events().onShare(route.peer, route.share);
            }
        }
    }

    /** Whether requests go over the own stream. One that cannot be opened leaves them with the first loop. */
    private boolean isDirect(Route route) {
        if (route.phase == Phase.OPENING && own.reachable(route.peer)) {
            route.phase = Phase.OPEN;
        }
        return route.phase == Phase.OPEN;
    }

    long reachablePeers() {
        return routes.keySet().stream().filter(this::reachable).count();
    }

    @Override
    public boolean reachable(NodeId peer) {
        Route route = routes.get(peer);
        return route != null && (isDirect(route) ? own.reachable(peer) : route.first.problem.isEmpty());
    }

    @Override
    public String unreachableBecause(NodeId peer) {
        Route route = routes.get(peer);
        if (route == null) {
            return "not connected yet";
        }
        return isDirect(route) ? own.unreachableBecause(peer) : route.first.problem;
    }

    @Override
    public int levelOf(NodeId peer) {
        Route route = routes.get(peer);
        return route != null && reachable(peer) ? route.first.level : 0;
    }

    @Override
    public long send(NodeId peer, long operationId, PeerRequest request, Duration timeout) {
        return send(peer, operationId, request, timeout, false);
    }

    @Override
    public long sendDeferred(NodeId peer, long operationId, PeerRequest request, Duration timeout) {
        return send(peer, operationId, request, timeout, true);
    }

    @Override
    public void hurry(NodeId peer) {
        own.hurry(peer);
        Route route = routes.get(peer);
        if (route != null && route.relayed.anyWaits()) {
            loops.offer(Loops.FIRST, 0, () -> first.hurry(peer));
        }
    }

    private long send(NodeId peer, long operationId, PeerRequest request, Duration timeout, boolean deferred) {
        Route route = routes.get(peer);
        if (route == null) {
            return NOT_SENT;
        }
        if (route.demand.record(request) && route.phase != Phase.OPEN) {
            review(route);
        }
        return isDirect(route)
                ? own.send(peer, operationId, request, timeout, deferred)
                : relay(route, operationId, request, timeout, deferred);
    }

    private long relay(Route route, long operationId, PeerRequest request, Duration timeout, boolean deferred) {
        NodeId peer = route.peer;
        FirstStream stream = route.first;
        long taggedId = (long) loop << ID_BITS | operationId;
        // The peer keeps hint credits and backlogs for each loop, and its first loop must not answer for one that hangs
        // (rules.md C9).
        int peerLoop = PeerConnector.matchingLoop(own.context.loop(), stream.peerLoops);
        long deadlineNanos = own.context.clock().nanos() + timeout.toNanos();
        Runnable task =
                () -> first.relay(peer, stream.connection, taggedId, peerLoop, request, deadlineNanos, deferred);
        if (!stream.problem.isEmpty() || !loops.offer(Loops.FIRST, request.valueBytes(), task)) {
            return NOT_SENT;
        }
        route.relayed.add(operationId, timeout, request.waitsForBusyLine());
        own.streamMetrics.relayed().increment();
        return stream.connection;
    }
}
