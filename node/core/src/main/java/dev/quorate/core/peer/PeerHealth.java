package dev.quorate.core.peer;

import dev.quorate.core.model.Check;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.runtime.Clock;
import dev.quorate.core.runtime.DeadlineWheel;
import dev.quorate.core.runtime.Metrics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Detects silent peers, so that requests avoid a node long before membership calls it DOWN. Confined to the event loop.
 *
 * <p>A process that dies breaks its connections. If it is suspended, or the network drops all packets, its connections stay open,
 * and every request to it would wait until its deadline. So a peer that leaves requests unanswered is pinged; a busy
 * one answers that at once. If it sends nothing at all for {@link #SILENCE_NANOS}, it counts as silent until it sends
 * something. The pings also give its {@link PeerLag}, which shows a slow peer much sooner.
 */
final class PeerHealth {
    static final Duration LOOK_INTERVAL = Duration.ofMillis(100);
    static final Duration PING_INTERVAL = Duration.ofMillis(200);
    static final long SILENCE_NANOS = Duration.ofMillis(600).toNanos();

    /** A check that is this much too late means that this process itself was suspended. */
    private static final long STALL_NANOS = Duration.ofMillis(200).toNanos();

    /** A peer whose ping is this much overdue, and that has sent nothing else for as long, may be cut off or frozen. */
    private static final long QUIET_NANOS = Duration.ofMillis(50).toNanos();

    /** A process that ends breaks its connections within this time after its last answer. */
    private static final long DYING_NANOS = Duration.ofMillis(150).toNanos();

    /** A request that has waited this long, with nothing else from its peer, is worth a ping. */
    private static final long PING_AFTER_NANOS = Duration.ofMillis(10).toNanos();

    /** Operations stay with one peer for so long, since each change sends the other's deferred requests early. Then a key's row decides, which spreads the load. */
    private static final long TURN_NANOS = 4 * PeerTransport.DEFERRAL.toNanos();

    /** The state of one peer. */
    static final class Health {
        private final NodeId id;
        private final PeerPace readPace = new PeerPace();
        private final PeerPace writePace = new PeerPace();
        final PeerLag lag = new PeerLag();
        /** As the peer has announced. */
        int share = OwnerOrder.FULL_SHARE;

        long delayNanos = PeerReply.Pong.NO_DELAY;
        private int outstanding;
        /** Whether a request was sent since the peer's last answer, even if its caller has given up. */
        private boolean waiting;

        private long waitingSinceNanos;
        private long pingedAtNanos;
        private long heardAtNanos;
        private long lineBusyAtNanos;
        private boolean lineEverBusy;
        private boolean everHeard;
        private boolean silent;
        private boolean listed;

        long heardAtNanos() {
            return heardAtNanos;
        }

        private void interruptPaces() {
            readPace.interrupted();
            writePace.interrupted();
        }

        private Health(NodeId id) {
            this.id = id;
        }
    }

    private final Clock clock;
    private final AwakeClock awake;
    private final DeadlineWheel wheel;
    private final Consumer<NodeId> ping;
    private final TreeMap<NodeId, Health> peers = new TreeMap<>();
    // Peers that may be waiting, lagging or silent, in the order in which that began, so that healthy peers cost
    // nothing.
    private final List<Health> watched = new ArrayList<>();
    private final Metrics.Counter fellSilent;
    private boolean looking;
    private long lookDueNanos;
    /** How far the awake clock was behind when the next look was planned. */
    private long pausedBeforeNanos;

    private long comparedAtNanos;
    // The peer for which the latest operations have waited, and since when.
    private @Nullable NodeId inTurn;
    private long turnBeganNanos;

    /** @param ping asks the peer for an answer, which arrives as {@link #answered} */
    PeerHealth(Clock clock, AwakeClock awake, DeadlineWheel wheel, Metrics metrics, Consumer<NodeId> ping) {
        this.clock = clock;
        this.awake = awake;
        this.wheel = wheel;
        this.ping = ping;
        this.fellSilent = metrics.counter("peers_fell_silent_total", "Times a peer was silent for 600 ms");
        metrics.gauge(
                "peers_silent",
                "Connected peers that do not answer",
                () -> peers.values().stream().filter(peer -> peer.silent).count());
    }

    Health peer(NodeId id) {
        Health peer = peers.get(id);
        if (peer == null) {
            peer = new Health(id);
            peers.put(id, peer);
        }
        return peer;
    }

    /** Drops the state of these peers. A silent one would otherwise be watched, and counted as silent, for ever. */
    void forget(Predicate<NodeId> gone) {
        peers.keySet().removeIf(gone);
        watched.removeIf(peer -> gone.test(peer.id));
    }

    boolean silent(NodeId id) {
        Health peer = peers.get(id);
        return peer != null && peer.silent;
    }

    /** Whether the peer has stopped answering, though not for long enough to be silent. */
    boolean isQuiet(Health peer) {
        if (!peer.lag.isOpen()) {
            return false;
        }
        long nowNanos = clock.nanos();
        return nowNanos - peer.heardAtNanos > QUIET_NANOS && peer.lag.overdueNanos(awake.at(nowNanos)) > QUIET_NANOS;
    }

    boolean hasQuietPeer() {
        for (int i = 0; i < watched.size(); i++) {
            if (isQuiet(watched.get(i))) {
                return true;
            }
        }
        return false;
    }

    /** Reads the clock only while a ping is unanswered. */
    long lagNanos(Health peer) {
        return peer.lag.nanos(peer.lag.isOpen() ? awake.nanos() : 0);
    }

    /** Pings the peers that keep a request waiting, and those that lag, so that their recovery shows. */
    void pingSlowPeers() {
        long nowNanos = clock.nanos();
        List<NodeId> due = new ArrayList<>(0);
        for (Health peer : watched) {
            boolean slow = peer.waiting && nowNanos - peer.waitingSinceNanos >= PING_AFTER_NANOS || lags(peer);
            if (slow && !peer.silent && peer.lag.isDue(awake.at(nowNanos), PING_AFTER_NANOS)) {
                due.add(peer.id);
            }
        }
        due.forEach(ping);
    }

    private boolean lags(Health peer) {
        return lagNanos(peer) > OwnerOrder.FLOOR_NANOS;
    }

    /** Whether the peer has sent any answer at that time or later. */
    boolean heardSince(NodeId id, long nanos) {
        Health peer = peers.get(id);
        return peer != null && peer.everHeard && peer.heardAtNanos - nanos >= 0;
    }

    /** See {@link PeerPace#isPreferredTo}. Among equals, operations stay with one peer for a while, so that they share its messages. */
    boolean prefers(NodeId one, NodeId other) {
        comparedAtNanos = clock.nanos();
        PeerPace first = peer(one).readPace;
        Health rival = peer(other);
        PeerPace second = rival.readPace;
        // A peer on its ramp gets the keys that its share allows.
        boolean staysInTurn = one.equals(inTurn) && isTurnRunning() && rival.share == OwnerOrder.FULL_SHARE;
        return staysInTurn
                ? !second.isPreferredTo(first, comparedAtNanos)
                : first.isPreferredTo(second, comparedAtNanos);
    }

    /** Whether the peer stores writes much faster than one of the first {@code needed} owners. The very first is this node, whose syncs take so long. */
    boolean writesFaster(Health one, List<NodeId> owners, int needed, long ownSyncNanos) {
        long nowNanos = clock.nanos();
        for (int place = 1; place < needed; place++) {
            if (one.writePace.isPreferredTo(peer(owners.get(place)).writePace, nowNanos)) {
                return true;
            }
        }
        return one.writePace.isMuchFasterThan(ownSyncNanos, nowNanos);
    }

    private boolean isTurnRunning() {
        return inTurn != null && comparedAtNanos - turnBeganNanos < TURN_NANOS;
    }

    /** Times a request that has just gone out and was not deferred. It gives the turn to its peer, unless one is running. */
    void awaited(Health peer, long operationId, PeerRequest request) {
        boolean reads = request instanceof PeerRequest.Read || request instanceof PeerRequest.QueryPage;
        boolean writes = request instanceof PeerRequest.Replicate sent && sent.cause() == PeerRequest.Cause.CLIENT
                || request instanceof PeerRequest.Offer
                || request instanceof PeerRequest.Vote vote && vote.object() != null;
        if ((reads || writes || request instanceof PeerRequest.Vote) && !isTurnRunning()) {
            inTurn = peer.id;
            turnBeganNanos = comparedAtNanos;
        }
        if (reads && !peer.readPace.isTiming()) {
            peer.readPace.time(operationId, clock.nanos());
        } else if (writes && !peer.writePace.isTiming()) {
            peer.writePace.time(operationId, clock.nanos());
        }
    }

    /** A request went out. */
    void asked(Health peer) {
        peer.outstanding++;
        if (!peer.waiting) {
            peer.waiting = true;
            peer.waitingSinceNanos = clock.nanos();
            watch(peer);
        }
    }

    /** The peer answered one of the waiting requests. */
    void answered(Health peer, long operationId, PeerReply reply) {
        Check.state(peer.outstanding > 0, "more calls to a peer ended than began");
        peer.outstanding--;
        heard(peer);
        peer.readPace.answered(operationId, reply, peer.heardAtNanos);
        peer.writePace.answered(operationId, reply, peer.heardAtNanos);
    }

    /** The peer sent any answer, perhaps too late for the caller. */
    void heard(Health peer) {
        peer.everHeard = true;
        peer.heardAtNanos = clock.nanos();
        peer.silent = false;
        // The other requests to it get the full time again: the answer shows that the peer is alive, not that it has
        // handled them.
        peer.waiting = peer.outstanding > 0;
        peer.waitingSinceNanos = peer.heardAtNanos;
    }

    /** The bytes of a long message show that the peer is alive, as an answer does. */
    void lineIsBusy(Health peer) {
        heard(peer);
        peer.lineEverBusy = true;
        peer.lineBusyAtNanos = peer.heardAtNanos;
    }

    boolean wasLineBusyWithin(Health peer, Duration time) {
        return peer.lineEverBusy && clock.nanos() - peer.lineBusyAtNanos <= time.toNanos();
    }

    void timedOut(Health peer, long operationId) {
        gaveUp(peer);
        peer.readPace.timedOut(operationId, clock.nanos());
        peer.writePace.timedOut(operationId, clock.nanos());
    }

    /** A waiting request has not left after all. If it was timed, its time would count against the peer. */
    void unsent(Health peer) {
        gaveUp(peer);
        peer.interruptPaces();
    }

    /** A waiting request has ended without an answer. */
    void gaveUp(Health peer) {
        Check.state(peer.outstanding > 0, "more calls to a peer ended than began");
        peer.outstanding--;
    }

    /**
     * Requests over a lost connection cannot be answered any more. A silent peer stays silent, since its next connection may be as
     * bad. A peer that had stopped answering before keeps its last delay, as this node may be the one that is cut off.
     */
    void connectionLost(NodeId id) {
        Health peer = peers.get(id);
        if (peer != null) {
            if (!peer.silent && peer.lag.overdueNanos(awake.nanos()) < DYING_NANOS) {
                peer.delayNanos = PeerReply.Pong.NO_DELAY;
            }
            peer.interruptPaces();
            peer.lag.connectionLost();
        }
        if (peer != null && !peer.silent) {
            peer.waiting = peer.outstanding > 0;
            peer.waitingSinceNanos = clock.nanos();
        }
    }

    private void watch(Health peer) {
        if (!peer.listed) {
            peer.listed = true;
            watched.add(peer);
        }
        if (!looking) {
            looking = true;
            look(LOOK_INTERVAL);
        }
    }

    private void look(Duration later) {
        long nowNanos = clock.nanos();
        lookDueNanos = nowNanos + later.toNanos();
        pausedBeforeNanos = nowNanos - awake.at(nowNanos);
        wheel.after(later, this::look);
    }

    private void look() {
        long nowNanos = clock.nanos();
        // Answers may have arrived that this process has not read yet.
        boolean stalled = nowNanos - lookDueNanos > STALL_NANOS;
        // Nor do shorter delays of this loop count: nodes that all lack processor time must not give each other up.
        long pausedNanos = nowNanos - awake.at(nowNanos) - pausedBeforeNanos;
        boolean undecided = false;
        List<NodeId> due = new ArrayList<>(0);
        watched.removeIf(peer -> {
            peer.listed = peer.waiting || peer.silent || lags(peer);
            return !peer.listed;
        });
        for (Health peer : watched) {
            if (!peer.silent) {
                long waitedNanos = nowNanos - peer.waitingSinceNanos;
                peer.waitingSinceNanos += stalled ? waitedNanos : Math.min(pausedNanos, waitedNanos);
            }
            long quiet = peer.waiting || peer.silent ? nowNanos - peer.waitingSinceNanos : 0;
            if (!peer.silent && quiet >= SILENCE_NANOS) {
                peer.silent = true;
                peer.interruptPaces();
                fellSilent.increment();
            }
            undecided |= peer.waiting && !peer.silent;
            if (quiet >= PING_INTERVAL.toNanos() && nowNanos - peer.pingedAtNanos >= PING_INTERVAL.toNanos()) {
                peer.pingedAtNanos = nowNanos;
                due.add(peer.id);
            }
        }
        looking = !watched.isEmpty();
        if (looking) {
            // Silent peers are only pinged.
            look(undecided ? LOOK_INTERVAL : PING_INTERVAL);
        }
        due.forEach(ping);
    }
}
