package dev.quorate.server.grpc.peer;

import dev.quorate.core.node.Loops;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.PeerTransport;
import dev.quorate.core.ring.HostPort;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.proto.peer.v1.PeerGreeting;
import dev.quorate.server.grpc.ConnectionEnd;
import dev.quorate.server.grpc.ServerContext;
import dev.quorate.server.system.LastingProblem;
import dev.quorate.server.system.NettyEventLoop;
import dev.quorate.server.system.SourcePorts;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Keeps a connection to one peer. Without a connection, it tries each known address of the peer in turn, and begins again after a pause that grows to about one
 * second and has jitter.
 */
final class PeerConnector {
    private static final Logger LOG = LoggerFactory.getLogger(PeerConnector.class);
    private static final Duration FIRST_RETRY = Duration.ofMillis(50);
    private static final Duration LAST_RETRY = Duration.ofSeconds(1);
    private static final Duration LOOKUP_LIMIT = Duration.ofSeconds(5);
    private static final long PATIENCE_NANOS = Duration.ofSeconds(2).toNanos();

    /** Nodes that start together do not reach each other at first. */
    private static final long START_PATIENCE_NANOS = Duration.ofSeconds(30).toNanos();

    /** For a peer that was stopped in good order; as long as the alert QuorateNodeUnreachable waits. */
    private static final long RESTART_PATIENCE_NANOS = Duration.ofMinutes(5).toNanos();

    /** Never reused in this process, so that a late answer from an earlier connection can be recognised. */
    private static final AtomicLong LAST_CONNECTION = new AtomicLong();

    // Also for its connections.
    final Counterpart peer;
    final PeerGrpcTransport transport;

    private final ServerContext context;
    private final LastingProblem outage;
    private PeerRoute route;

    /** The address that the peer reported when it last connected to this node; empty if none. */
    private String reported = "";
    /** The address of the last working connection. */
    private String found = "";

    // The state of the present round.
    private final Deque<String> addresses = new ArrayDeque<>();
    private final Deque<InetSocketAddress> sockets = new ArrayDeque<>();
    private final Set<ConnectionEnd> reasons = new LinkedHashSet<>();
    private String address = "";
    /** Results of lookups from earlier steps are ignored. */
    private int step;

    private @Nullable PeerConnection connection;
    private EventLoop.@Nullable Timer timer;
    private boolean pausing;
    private Duration delay = FIRST_RETRY;
    private String because = "not connected yet";
    private boolean stopped;
    private boolean idle;
    private boolean tried;
    private boolean refused;
    private int level;
    /** As the peer has said; until then it is taken to be like this node. */
    private int peerLoops;

    /** Requests of the present connection, including those whose callers have given up. */
    private long unanswered;

    private long downSinceNanos;
    private long patienceNanos = START_PATIENCE_NANOS;

    PeerConnector(Counterpart peer, PeerRoute route, PeerGrpcTransport transport) {
        this.peer = peer;
        this.route = route;
        this.transport = transport;

        this.context = transport.context;
        this.outage = new LastingProblem(context.clock());
        this.peerLoops = context.loop().siblings().size();
        this.downSinceNanos = context.clock().nanos();
    }

    /** Call before {@link #connect} if the number is known, which saves a connection that ends at the wrong loop. */
    void expectLoops(int ofPeer) {
        peerLoops = ofPeer;
    }

    void connect() {
        if (stopped || connection != null) {
            return;
        }
        pausing = false;
        addresses.clear();
        addresses.addAll(candidates());
        if (addresses.remove(found)) {
            addresses.addFirst(found);
        }
        sockets.clear();
        reasons.clear();
        next();
    }

    private Set<String> candidates() {
        Set<String> all = new LinkedHashSet<>(route.addresses());
        if (!route.only()) {
            if (!reported.isEmpty()) {
                all.add(reported);
            }
            all.addAll(peer.moreAddresses());
        }
        return all;
    }

    /** Tries the next address that is left of this round. */
    private void next() {
        step++;
        cancelTimer();
        InetSocketAddress socket = sockets.poll();
        if (socket != null) {
            dial(socket);
            return;
        }
        String next = addresses.poll();
        if (next == null) {
            roundFailed();
            return;
        }
        address = next;
        HostPort host;
        try {
            host = HostPort.parse(next);
        } catch (IllegalArgumentException none) {
            failed(ConnectionEnd.closed("the address " + none.getMessage()));
            return;
        }
        int thisStep = step;
        timer = context.loop().after(LOOKUP_LIMIT, () -> {
            if (step == thisStep) {
                failed(ConnectionEnd.closed(next + ": host '" + host.host() + "' was not resolved within "
                        + LOOKUP_LIMIT.toSeconds() + " s"));
            }
        });
        transport.lookup.find(host, answer -> {
            if (step == thisStep) {
                if (answer.addresses().isEmpty()) {
                    failed(ConnectionEnd.closed(next + ": " + answer.problem()));
                } else {
                    sockets.addAll(answer.addresses());
                    next();
                }
            }
        });
    }

    /** Whether the present address is a seed, at which any node may answer, or none. */
    private boolean isGuess() {
        return !route.addresses().contains(address) && !address.equals(reported) && !address.equals(found);
    }

    private void dial(InetSocketAddress socket) {
        if (isGuess() && transport.isOwn(socket)) {
            next();
            return;
        }
        Optional<String> objection = peer.objectionTo(socket);
        if (objection.isPresent()) {
            failed(ConnectionEnd.mismatch(address + objection.get()));
            return;
        }
        String ip = socket.getAddress().getHostAddress();
        boolean named = !address.contains(ip) && !address.startsWith("[");
        open(
                named ? address + " (" + ip + ")" : address,
                socket,
                context.security().hasTls());
    }

    private void open(String shown, InetSocketAddress socket, boolean encrypted) {
        PeerConnection next = new PeerConnection(LAST_CONNECTION.incrementAndGet(), shown, socket, encrypted, this);
        connection = next;
        next.open();
    }

    @Nullable
    PeerConnection connection() {
        return connection;
    }

    /** The loop of the peer that has most keys of this one. Pings take the same way, and so find a loop that hangs (rules.md C9). */
    private int wantedLoop() {
        return matchingLoop(context.loop(), peerLoops);
    }

    static int matchingLoop(NettyEventLoop loop, int peerLoops) {
        return loop.index() * peerLoops / loop.siblings().size();
    }

    /** Null leaves the choice to the system. */
    @Nullable
    InetSocketAddress sourceFor(InetSocketAddress target) {
        return peerLoops > 1 ? SourcePorts.leadingTo(wantedLoop(), peerLoops, target.getPort()) : null;
    }

    /** Notes the loops of the peer, and returns whether a new connection would end at a better one. Behind a proxy it never does. */
    boolean missedItsLoop(PeerGreeting answer) {
        int assumed = peerLoops;
        peerLoops = PeerStream.withinLoops(answer.getLoops());
        return peerLoops != assumed && answer.getLoop() != wantedLoop();
    }

    FollowingTransport.FirstStream describe() {
        long number = connection != null && connection.isEstablished() ? connection.number() : 0;
        return new FollowingTransport.FirstStream(number, found, level, peerLoops, unreachableBecause());
    }

    /** The other loops would repeat what the first one says about a peer. */
    private boolean reportsChanges() {
        return context.loop().index() == Loops.FIRST;
    }

    boolean tried() {
        return tried;
    }

    boolean isEstablished() {
        return connection != null && connection.isEstablished();
    }

    boolean reachable() {
        return connection != null && connection.usable();
    }

    /** Whether it is reachable through TLS. */
    boolean encrypted() {
        return connection != null && connection.usable() && connection.encrypted;
    }

    /** Whether the last round met a node that does not fit. */
    boolean refused() {
        return refused;
    }

    /** See {@link PeerTransport#levelOf}. */
    int level() {
        return reachable() ? level : 0;
    }

    String unreachableBecause() {
        if (reachable()) {
            return "";
        }
        String now = connection == null ? "" : connection.trouble();
        return now.isEmpty() ? because : now;
    }

    long send(long operationId, int namedLoop, PeerRequest request, Duration timeout, boolean deferred) {
        PeerConnection current = connection;
        long sent = current == null
                ? PeerTransport.NOT_SENT
                : current.send(operationId, namedLoop, request, timeout, deferred);
        if (sent != PeerTransport.NOT_SENT && sent != PeerTransport.TOO_LARGE) {
            unanswered++;
        }
        return sent;
    }

    void answered() {
        unanswered--;
    }

    /** Also true if the peer will never answer a request, as when its outcome is unknown. */
    boolean awaitsAnswers() {
        return unanswered > 0;
    }

    /** The peer has accepted the greeting. */
    void established(PeerGreeting answer) {
        level = ClusterIdentity.levelOf(answer.getLevel());
        refused = false;
        tried = true;
        delay = FIRST_RETRY;
        because = "";
        found = address;
        Duration down = outage.age();
        if (outage.end()) {
            LOG.info("{} is reachable again at {} after {} s", peer, address, down.toSeconds());
        } else if (reportsChanges()) {
            LOG.info("{} connected, connection {}", peer, connection == null ? 0 : connection.number());
        }
        peer.changed();
    }

    /** A stream with the same number takes the place of the present one, so no request is lost. */
    void renewed(PeerConnection successor) {
        connection = successor;
        peer.changed();
    }

    /** The connection has ended. */
    void ended(PeerConnection ended, boolean wasEstablished, ConnectionEnd end) {
        if (connection != ended) {
            return;
        }
        connection = null;

        if (!wasEstablished) {
            if (!stopped && ended.missedItsLoop()) {
                open(ended.address, ended.socketAddress, ended.encrypted);
            } else if (!stopped && ended.leavesPlaintext()) {
                note(ConnectionEnd.closed(end.text()));
                open(ended.address, ended.socketAddress, false);
            } else {
                failed(end);
            }
            return;
        }
        because = end.toString();

        boolean intended = stopped || end.isShutdown() || peer.isShuttingDown() || peer.hasParted();
        patienceNanos = intended ? RESTART_PATIENCE_NANOS : PATIENCE_NANOS;
        if (!intended) {
            countLoss();
        }
        if (!stopped && reportsChanges()) {
            LOG.atLevel(intended ? Level.INFO : Level.WARN)
                    .log("{} lost, connection {}: {}", peer, ended.number(), end);
        }
        downSinceNanos = context.clock().nanos();
        boolean failsCalls = awaitsAnswers();
        unanswered = 0;
        // Core would forget its open pings to a peer that it still reaches through the first loop.
        if (failsCalls || !idle) {
            peer.lost(ended.number());
        }
        peer.changed();
        pause();
    }

    /** If the first loop loses the peer too, it judges the cause, and stops the connectors of the other loops. */
    private void countLoss() {
        if (reportsChanges()) {
            peer.broke();
        } else {
            context.loop().after(Duration.ofNanos(PATIENCE_NANOS), () -> {
                if (!stopped) {
                    peer.broke();
                }
            });
        }
    }

    /** What a seed answers says nothing about this peer. */
    private void note(ConnectionEnd end) {
        if (!isGuess() || reasons.isEmpty()) {
            reasons.add(end);
        }
    }

    private void failed(ConnectionEnd end) {
        note(end);
        if (!stopped) {
            next();
        }
    }

    private void roundFailed() {
        tried = true;
        because = reasons.stream().map(ConnectionEnd::toString).collect(Collectors.joining("; "));
        refused = reasons.stream().anyMatch(end -> end.reason() != ConnectionEnd.Reason.CLOSED);
        peer.unreachable();
        peer.changed();
        boolean worthTelling = refused && reportsChanges() || context.clock().nanos() - downSinceNanos > patienceNanos;
        if (!stopped && !peer.hasParted() && worthTelling && outage.isWorthALine(because)) {
            LOG.warn(
                    "{} is unreachable{}{}: {}. This node keeps trying, and logs this at growing intervals",
                    peer,
                    reportsChanges() ? "" : " from loop " + context.loop().index(),
                    outage.age().toMinutes() == 0 ? "" : " for " + outage.age().toMinutes() + " minutes",
                    because);
        }
        pause();
    }

    private void pause() {
        if (stopped) {
            return;
        }
        cancelTimer();
        pausing = true;
        double jitter = 0.5 + context.random().nextDouble();
        timer = context.loop().after(Duration.ofNanos((long) (delay.toNanos() * jitter)), this::connect);
        Duration doubled = delay.multipliedBy(2);
        delay = doubled.compareTo(LAST_RETRY) < 0 ? doubled : LAST_RETRY;
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    /** Sets the addresses for the next connection; the present one stays while it works. */
    void moveTo(PeerRoute elsewhere) {
        route = elsewhere;
    }

    /** The peer has just connected to this node and reported its address, so a new attempt is worthwhile now. */
    void heardFrom(String where) {
        reported = where;
        if (stopped || reachable()) {
            return;
        }
        delay = FIRST_RETRY;
        if (pausing) {
            cancelTimer();
            connect();
        } else if (!route.only() && !addresses.contains(where)) {
            addresses.addFirst(where);
        }
    }

    /** Ends the present connection; the next round begins with the first address. */
    void reconnect(String why) {
        found = "";
        if (connection != null) {
            connection.close(why);
        }
    }

    /** Stops, and reports a lost connection only if that has unanswered requests. */
    void stopAsIdle() {
        idle = true;
        stop("the stream is idle");
    }

    void stop(String why) {
        stopped = true;
        step++;
        cancelTimer();
        if (connection != null) {
            connection.close(why);
        }
    }
}
