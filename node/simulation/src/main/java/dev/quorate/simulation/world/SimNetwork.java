package dev.quorate.simulation.world;

import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.PeerTransport;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.runtime.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connections between machines, and the transport of every simulated node. A connection is one stream from a caller to a peer: it
 * has a number, carries the caller's requests one way and the answers back, and ends when it breaks or when one of the
 * processes ends. {@link Paths} decide whether and when a message arrives: by a seed, or as a test says.
 */
public final class SimNetwork {
    /** One end of a connection. */
    public interface Endpoint {
        /** The number by which others address it, from 1. */
        int machine();

        /** The id that it gives as the sender of requests. */
        default NodeId identity() {
            return new NodeId(machine());
        }

        /** The level that it names in greetings. */
        default int supportedLevel() {
            return Feature.LATEST_LEVEL;
        }

        /** The first, if it has several. */
        SimEventLoop loop();

        /** Of the loop that runs now. */
        Receiver receiver();

        /** The loop of a peer for a request of the loop that runs now. */
        default int peerLoop(PeerRequest request, int peerLoops) {
            return 0;
        }

        /** Observes its answer to a ping of a loop whose other requests go to {@code serving}. */
        default void answersPing(SimEventLoop serving) {}

        /** Whether it refuses a client's write that has waited so long for the loop that runs now. */
        default boolean refusesLateWrite(Key key, long waitedNanos, Duration timeout) {
            return false;
        }

        /** Observes its requests. */
        default void sent(PeerRequest request) {}

        /** Observes its answers. */
        default void answered(PeerRequest request, PeerReply reply) {}
    }

    /** Finds what runs on a machine. */
    public interface Endpoints {
        @Nullable
        Endpoint on(int machine);
    }

    /** What lies between the machines. */
    public interface Paths {
        /** Lets the message arrive later, more than once, or never. */
        void carry(SimMessage message);

        /** Whether deferred requests wait, as they do in the server. A test that delivers messages step by step wants to see all at once. */
        default boolean letsRequestsWait() {
            return false;
        }

        /** Observes that a caller wants its deferred requests to leave. */
        default void hurried(NodeId peer) {}

        /** Whether the message is larger than its receiver accepts. */
        default boolean isTooLarge(SimMessage message) {
            return false;
        }

        /** The caller has lost its connection and wants another one. */
        default void redial(int from, int to) {}
    }

    static final class Connection {
        private final long number;
        private final Endpoint caller;
        private final Endpoint callee;
        /** Requests that are still in the caller's memory, and end with its process. */
        private final List<SimMessage> deferred = new ArrayList<>();

        private EventLoop.@Nullable Timer deferral;
        private boolean up = true;
        /** Whether to break it as soon as the next request has arrived: applied, but reported as failed. */
        private boolean breakAfterDelivery;

        private Connection(long number, Endpoint caller, Endpoint callee) {
            this.number = number;
            this.caller = caller;
            this.callee = callee;
        }

        long number() {
            return number;
        }

        boolean leadsTo(Endpoint endpoint) {
            return callee == endpoint;
        }
    }

    /** One request. Its answer returns to the loop that sent it. */
    private record PeerCall(Connection connection, int fromLoop, int toLoop, long operationId, PeerRequest request) {}

    private static final PeerReply ANSWER_TOO_LARGE = new PeerReply.Refused(PeerReply.Refusal.RECORD_TOO_LARGE);

    private final SimWorld world;
    private final Endpoints endpoints;
    private final Paths paths;
    private final Situations situations;
    private final @Nullable Connection[][] connections;
    private long nextConnection = 1;

    public SimNetwork(SimWorld world, int machines, Endpoints endpoints, Paths paths, Situations situations) {
        this.world = world;
        this.endpoints = endpoints;
        this.paths = paths;
        this.situations = situations;
        this.connections = new Connection[machines + 1][machines + 1];
    }

    public PeerTransport transportOf(Endpoint caller) {
        return new PeerTransport() {
            @Override
            public boolean reachable(NodeId peer) {
                return reaches(caller, peer);
            }

            @Override
            public String unreachableBecause(NodeId peer) {
                return reachable(peer) ? "" : "no simulated link";
            }

            @Override
            public int levelOf(NodeId peer) {
                Connection connection = connectionOf(caller, peer.number());
                return connection != null && runs(connection.callee) ? connection.callee.supportedLevel() : 0;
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
                Connection connection = connectionOf(caller, peer.number());
                if (connection != null) {
                    carryDeferred(connection);
                }
                paths.hurried(peer);
            }

            private long send(NodeId peer, long operationId, PeerRequest request, Duration timeout, boolean deferred) {
                Connection connection = connectionOf(caller, peer.number());
                if (connection == null) {
                    return NOT_SENT;
                }
                List<SimEventLoop> loops = connection.callee.loop().siblings();
                PeerCall call = new PeerCall(
                        connection,
                        caller.loop().current().index(),
                        caller.peerLoop(request, loops.size()),
                        operationId,
                        request);
                SimMessage message =
                        new SimMessage(nameOf(caller), peer, request, null, deferred, () -> receive(call, timeout));
                if (paths.isTooLarge(message)) {
                    return TOO_LARGE;
                }
                caller.sent(request);
                if (deferred && paths.letsRequestsWait()) {
                    defer(connection, message);
                } else {
                    carryDeferred(connection);
                    paths.carry(message);
                }
                return connection.number;
            }
        };
    }

    private void defer(Connection connection, SimMessage request) {
        connection.deferred.add(request);
        if (connection.deferral == null) {
            connection.deferral =
                    connection.caller.loop().current().after(PeerTransport.DEFERRAL, () -> carryDeferred(connection));
        }
    }

    private void carryDeferred(Connection connection) {
        if (connection.deferral != null) {
            connection.deferral.cancel();
            connection.deferral = null;
            if (connection.up) {
                connection.deferred.forEach(paths::carry);
            }
            connection.deferred.clear();
        }
    }

    private void receive(PeerCall call, Duration timeout) {
        Connection connection = call.connection;
        PeerRequest request = call.request;
        Endpoint callee = connection.callee;
        if (!runs(callee)) {
            return;
        }
        Consumer<PeerReply> answer = reply -> reply(call, reply);
        long arrivedNanos = world.now();
        callee.loop().siblings().get(call.toLoop).run(() -> {
            if (request instanceof PeerRequest.ForwardWrite write
                    && callee.refusesLateWrite(write.key(), world.now() - arrivedNanos, timeout)) {
                answer.accept(PeerReply.Refused.OVERLOADED);
            } else {
                callee.receiver().onRequest(connection.caller.identity(), request, timeout, answer);
            }
        });
        if (connection.breakAfterDelivery && connection.up) {
            connection.breakAfterDelivery = false;
            situations.happened(Situation.APPLIED_BUT_REPORTED_FAILED);
            breakConnection(connection);
        }
    }

    private void reply(PeerCall call, PeerReply reply) {
        Connection connection = call.connection;
        PeerRequest request = call.request;
        if (connection.callee.loop().dead()) {
            return;
        }
        connection.callee.answered(request, reply);
        if (request instanceof PeerRequest.Ping) {
            List<SimEventLoop> loops = connection.callee.loop().siblings();
            connection.callee.answersPing(loops.get(call.fromLoop
                    * loops.size()
                    / connection.caller.loop().siblings().size()));
        }
        SimMessage message = answer(call, reply);
        paths.carry(paths.isTooLarge(message) ? answer(call, ANSWER_TOO_LARGE) : message);
    }

    private SimMessage answer(PeerCall call, PeerReply reply) {
        Connection connection = call.connection;
        PeerRequest request = call.request;
        NodeId peer = nameOf(connection.callee);
        int share = connection.callee.receiver().share();
        long clusterMillis = connection.callee.receiver().confirmedMillis();
        return new SimMessage(peer, nameOf(connection.caller), request, reply, false, () -> {
            // Delivered even if the connection has broken meanwhile: core has to ignore the answer by its connection
            // number.
            if (runs(connection.caller)) {
                connection.caller.loop().siblings().get(call.fromLoop).run(() -> {
                    if (!connection.up) {
                        situations.happened(Situation.ANSWER_ON_A_DEAD_LINK);
                    }
                    connection.caller.receiver().onShare(peer, share);
                    connection.caller.receiver().onTime(clusterMillis);
                    connection.caller.receiver().onReply(peer, connection.number, call.operationId, reply);
                });
            }
        });
    }

    private boolean runs(Endpoint endpoint) {
        return endpoints.on(endpoint.machine()) == endpoint;
    }

    private static NodeId nameOf(Endpoint endpoint) {
        return new NodeId(endpoint.machine());
    }

    /** The connection between two machines, even if a process at its ends is gone. */
    @Nullable
    Connection connection(int from, int to) {
        return to >= 1 && to < connections.length ? connections[from][to] : null;
    }

    private @Nullable Connection connectionOf(Endpoint caller, int to) {
        Connection connection = connection(caller.machine(), to);
        return connection != null && connection.caller == caller ? connection : null;
    }

    /** Whether the caller has a connection to that machine, perhaps to a process that has ended. */
    boolean reaches(Endpoint caller, NodeId peer) {
        return connectionOf(caller, peer.number()) != null;
    }

    boolean isOpen(Endpoint caller, Endpoint callee) {
        Connection connection = connectionOf(caller, callee.machine());
        return connection != null && connection.leadsTo(callee);
    }

    public void open(Endpoint caller, Endpoint callee) {
        connections[caller.machine()][callee.machine()] = new Connection(nextConnection++, caller, callee);
    }

    /** The connection takes no further requests. The caller is not notified, so its calls wait for their timeouts. */
    void close(int from, int to) {
        connections[from][to] = null;
    }

    /** Ends the connection and notifies the caller. */
    void breakConnection(Connection connection) {
        if (!connection.up) {
            return;
        }
        connection.up = false;
        int from = connection.caller.machine();
        int to = connection.callee.machine();
        if (connections[from][to] == connection) {
            close(from, to);
        }
        world.note(from, 7_000 + connection.number);
        if (runs(connection.caller)) {
            for (SimEventLoop loop : connection.caller.loop().siblings()) {
                loop.run(() ->
                        connection.caller.receiver().onConnectionLost(nameOf(connection.callee), connection.number));
            }
            paths.redial(from, to);
        }
    }

    void breakIfUp(int from, int to) {
        Connection connection = connections[from][to];
        if (connection != null) {
            breakConnection(connection);
        }
    }

    /** The next request over this connection is executed and reported as lost. */
    void failAfterNextDelivery(int from, int to) {
        Connection connection = connections[from][to];
        if (connection != null) {
            connection.breakAfterDelivery = true;
        }
    }
}
