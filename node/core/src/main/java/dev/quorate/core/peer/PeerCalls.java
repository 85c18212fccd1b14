package dev.quorate.core.peer;

import dev.quorate.core.model.NodeId;
import dev.quorate.core.runtime.Clock;
import dev.quorate.core.runtime.DeadlineWheel;
import dev.quorate.core.runtime.Metrics;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Matches the answers of peers with the requests that wait for them. Confined to the event loop.
 *
 * <p>Operation ids are unique in the process, and an answer counts only on the connection that carried its request (rules.md
 * A13). An answer that is duplicated, or delayed past a reconnect, is ignored.
 */
public final class PeerCalls {
    /** Calls in flight, over all peers; beyond this, a call fails at once as not sent. */
    static final int MAX_PENDING = 262_144;

    /** A later answer to a ping is of no use, since a longer lag counts like no answer. */
    static final Duration PING_TIMEOUT = Duration.ofSeconds(1);

    /** A busy line prolongs a call no further, since the bytes may be those of later messages. */
    static final Duration MAX_WAIT_FOR_LINE = Duration.ofMinutes(1);

    /**
     * The decisions of the failure detector about peers. Owned here, so that callers have one place to ask whether a
     * peer is reachable.
     */
    public interface Verdicts {
        /** Whether requests should go to the peer. */
        boolean usable(NodeId peer);

        /** The reason why not, in words; empty if the peer is usable. */
        String unusableBecause(NodeId peer);
    }

    private static final Verdicts NO_OBJECTION = new Verdicts() {
        @Override
        public boolean usable(NodeId peer) {
            return true;
        }

        @Override
        public String unusableBecause(NodeId peer) {
            return "";
        }
    };

    /** For requests whose outcome does not matter. */
    public static final Waiter NO_WAITER = new Waiter() {
        @Override
        public void answered(PeerReply reply) {}

        @Override
        public void failed(CallFailure failure) {}
    };

    /** Is called exactly once with the outcome of a call, and before that with any answer that is not {@linkplain PeerReply#isLast the last}. */
    public interface Waiter {
        void answered(PeerReply reply);

        void failed(CallFailure failure);
    }

    /** Why a call has no answer. */
    public enum CallFailure {
        /** The request did not leave this process. */
        NOT_SENT,
        /** The connection broke: the peer may or may not have handled the request. */
        CONNECTION_LOST,
        /** No answer in time: the peer may or may not have handled the request. */
        TIMEOUT
    }

    /** Runs at its timeout. */
    private final class Pending extends CallsById.NumberedCall<Pending> implements Runnable {
        final Waiter waiter;
        final NodeId peer;
        final PeerHealth.Health known;
        long connection;
        DeadlineWheel.Handle timeout = DeadlineWheel.Handle.NONE;
        // The length of the timeout, and how often it may begin again.
        Duration period = Duration.ZERO;
        long renewalsLeft;
        // Only the waiter of an offer expects two answers.
        boolean takesTwoAnswers;

        Pending(long id, Waiter waiter, NodeId peer) {
            super(id);
            this.waiter = waiter;
            this.peer = peer;
            this.known = health.peer(peer);
        }

        @Override
        public void run() {
            if (renewalsLeft > 0 && health.wasLineBusyWithin(known, period)) {
                // The request or its answer may still be on the way, and a repetition would only queue behind it.
                renewalsLeft--;
                prolonged.increment();
                timeout = wheel.after(period, this);
            } else if (pending.remove(this)) {
                timeouts.increment();
                health.timedOut(known, id);
                waiter.failed(CallFailure.TIMEOUT);
            }
        }
    }

    private final PeerTransport transport;
    private final DeadlineWheel wheel;
    private final Clock clock;
    private final AwakeClock awake;
    private final PeerHealth health;
    private final CallsById<Pending> pending = new CallsById<>();
    private final Metrics.Counter overflows;
    private final Metrics.Counter strays;
    private final Metrics.Counter timeouts;
    private final Metrics.Counter prolonged;
    private Verdicts verdicts = NO_OBJECTION;
    private Predicate<NodeId> isVacant = peer -> false;
    private long nextOperationId;
    private long lastAnswerNanos;

    public PeerCalls(PeerTransport transport, DeadlineWheel wheel, Clock clock, Metrics metrics) {
        this.transport = transport;
        this.wheel = wheel;
        this.clock = clock;
        this.awake = new AwakeClock(clock);
        this.health = new PeerHealth(clock, awake, wheel, metrics, this::ping);
        this.overflows = metrics.counter("peer_calls_refused_total", "Calls refused: too many");
        this.strays = metrics.counter("peer_answers_unmatched_total", "Late answers");
        this.timeouts = metrics.counter("peer_call_timeouts_total", "Calls that timed out");
        this.prolonged = metrics.counter("peer_calls_prolonged_total", "Timeouts begun again: the line was busy");
        metrics.gauge("peer_calls_in_flight", "Calls waiting for an answer", pending::size);
    }

    /** A vacant member gets no requests, even if a process on its former disk is still connected (rules.md Y6). */
    public void exclude(Predicate<NodeId> vacant) {
        isVacant = vacant;
    }

    /** Drops what is known of nodes that are no members any more. One that is still connected may still get requests, and stays until a later call. */
    public void forget(Predicate<NodeId> gone) {
        health.forget(peer -> gone.test(peer) && !transport.reachable(peer));
    }

    /** Lets the failure detector decide as well whether a peer is reachable. */
    public void consult(Verdicts others) {
        verdicts = others;
    }

    /**
     * Whether requests should go to the peer: a connection is up, the peer is not silent, and the failure detector has no
     * objection.
     */
    public boolean reachable(NodeId peer) {
        return answering(peer) && verdicts.usable(peer);
    }

    /** The reason why the peer is not reachable, in words; empty if it is. */
    public String unreachableBecause(NodeId peer) {
        if (isVacant.test(peer)) {
            return "it is vacant: the cluster has given up its disk";
        }
        if (!transport.reachable(peer)) {
            return transport.unreachableBecause(peer);
        }
        if (health.silent(peer)) {
            return "it does not answer, though the connection is open";
        }
        return verdicts.unusableBecause(peer);
    }

    /** Whether a connection is up, even if the peer does not answer. */
    public boolean connected(NodeId peer) {
        return transport.reachable(peer) && !isVacant.test(peer);
    }

    /** See {@link PeerTransport#levelOf}. */
    public int levelOf(NodeId peer) {
        return transport.levelOf(peer);
    }

    /** Whether a connection is up and the peer is not silent: what this node knows without the failure detector. */
    public boolean answering(NodeId peer) {
        return connected(peer) && !health.silent(peer);
    }

    /** Whether an operation should ask one peer before the other, because that is much slower, or would need a message of its own. */
    public boolean prefers(NodeId one, NodeId other) {
        return health.prefers(one, other);
    }

    /**
     * Whether a write may defer its requests to the owners after the needed ones. It may not if a peer is unfit, or if one of those stores writes much
     * faster than a needed one.
     *
     * @param owners this node, and then its peers in the order of {@link #prefers}
     * @param ownSyncNanos how long this node's syncs take, or 0 if no peer could stand in for it
     */
    public boolean maySpare(List<NodeId> owners, int needed, long ownSyncNanos) {

        for (int place = 1; place < owners.size(); place++) {
            if (!isFit(owners.get(place))) {
                return false;
            }
            if (place >= needed && health.writesFaster(health.peer(owners.get(place)), owners, needed, ownSyncNanos)) {
                return false;
            }
        }
        return true;
    }

    /** A spare owner is needed after all, so the deferred requests to it leave now. */
    public void hurry(NodeId peer) {
        transport.hurry(peer);
    }

    /** Whether the peer has sent any answer at that time of the monotonic clock or later. */
    public boolean heardSince(NodeId peer, long nanos) {
        return health.heardSince(peer, nanos);
    }

    /** Whether the peer has stopped answering for about 50 ms. It may be frozen or cut off, although it is still reachable. */
    public boolean isQuiet(NodeId peer) {
        return health.isQuiet(health.peer(peer));
    }

    /** Cheaper than {@link #isQuiet} for each. */
    public boolean hasQuietPeer() {
        return health.hasQuietPeer();
    }

    /** See {@link PeerLag}. */
    public long lagNanos(NodeId peer) {
        return health.lagNanos(health.peer(peer));
    }

    /** A lag that the peer has had all the time since the call before counts as its distance from now on. */
    public void acceptDistance(NodeId peer) {
        health.peer(peer).lag.acceptDistance();
    }

    /** The share of its keys that the peer asks for, by its latest message. */
    public int share(NodeId peer) {
        return health.peer(peer).share;
    }

    /** The delay that the peer has reported of itself; {@link PeerReply.Pong#NO_DELAY} if it is dead. */
    public long delayNanos(NodeId peer) {
        return health.peer(peer).delayNanos;
    }

    /** Whether the peer has its full share and no lag, so that {@link OwnerOrder} has nothing against it. */
    public boolean isFit(NodeId peer) {
        PeerHealth.Health known = health.peer(peer);
        return known.share == OwnerOrder.FULL_SHARE && health.lagNanos(known) <= OwnerOrder.FLOOR_NANOS;
    }

    /** The peer as an untried owner in this datacenter. */
    public OwnerOrder.Owner standing(NodeId peer) {
        return new OwnerOrder.Owner(lagNanos(peer), share(peer), 0, false);
    }

    /** The clock of lags. */
    public AwakeClock awakeClock() {
        return awake;
    }

    /** The transport received a message with the peer's share. */
    public void onShare(NodeId peer, int share) {
        health.peer(peer).share = share;
    }

    /** The transport has seen progress of a message to or from the peer that takes long. Other messages wait behind it. */
    public void onLineBusy(NodeId peer) {
        health.lineIsBusy(health.peer(peer));
    }

    /** Whether {@link #onLineBusy} was called so lately. The peer is alive then, even if it has answered nothing in that time. */
    public boolean wasLineBusyWithin(NodeId peer, Duration time) {
        return health.wasLineBusyWithin(health.peer(peer), time);
    }

    /** See {@link PeerTransport#monitor}. */
    public void monitor(List<NodeId> group) {
        transport.monitor(group);
    }

    /** Pings those of the group whose last ping is older than the interval, and any other peer that is slow. */
    public void ping(List<NodeId> group, Duration interval) {
        for (NodeId peer : group) {
            if (!health.silent(peer) && health.peer(peer).lag.isDue(awake.nanos(), interval.toNanos())) {
                ping(peer);
            }
        }
        health.pingSlowPeers();
    }

    /** Also pings peers that lag, or that have not answered the last ping yet. */
    public void pingAtOnce(List<NodeId> group) {
        group.stream().filter(peer -> !health.silent(peer)).forEach(this::ping);
    }

    private void ping(NodeId peer) {
        if (!connected(peer)) {
            return;
        }
        PeerHealth.Health known = health.peer(peer);
        long sentNanos = clock.nanos();
        long sentAwakeNanos = awake.at(sentNanos);
        long number = known.lag.sent(sentAwakeNanos);
        Consumer<PeerReply> answered = reply -> {
            known.lag.answered(number, awake.at(lastAnswerNanos) - sentAwakeNanos, lastAnswerNanos - sentNanos);
            if (reply instanceof PeerReply.Pong pong) {
                known.delayNanos = pong.delayNanos();
            }
        };
        call(peer, PeerRequest.Ping.INSTANCE, PING_TIMEOUT, answered, failure -> {});
    }

    /** Sends a request to a peer. The waiter may be called before this returns. */
    public void call(NodeId peer, PeerRequest request, Duration timeout, Waiter waiter) {
        call(peer, request, timeout, false, waiter);
    }

    /** @param deferred see {@link PeerTransport#sendDeferred} */
    public void call(NodeId peer, PeerRequest request, Duration timeout, boolean deferred, Waiter waiter) {
        if (pending.size() >= MAX_PENDING) {
            overflows.increment();
            waiter.failed(CallFailure.NOT_SENT);
            return;
        }
        if (isVacant.test(peer)) {
            waiter.failed(CallFailure.NOT_SENT);
            return;
        }
        long id = ++nextOperationId;
        Pending call = new Pending(id, waiter, peer);
        call.takesTwoAnswers = request instanceof PeerRequest.Offer;
        pending.add(call);
        call.connection = deferred
                ? transport.sendDeferred(peer, id, request, timeout)
                : transport.send(peer, id, request, timeout);
        if (call.connection == PeerTransport.NOT_SENT || call.connection == PeerTransport.TOO_LARGE) {
            endUnsent(call, call.connection);
            return;
        }
        health.asked(call.known);
        if (!deferred) {
            health.awaited(call.known, id, request);
        }
        call.period = timeout;
        call.renewalsLeft =
                request.waitsForBusyLine() ? MAX_WAIT_FOR_LINE.toNanos() / Math.max(1, timeout.toNanos()) : 0;
        call.timeout = wheel.after(timeout, call);
    }

    private void endUnsent(Pending call, long reason) {
        pending.remove(call);
        if (reason == PeerTransport.TOO_LARGE) {
            // The answer that the peer would give if it could read the request.
            call.waiter.answered(new PeerReply.Refused(PeerReply.Refusal.RECORD_TOO_LARGE));
        } else {
            call.waiter.failed(CallFailure.NOT_SENT);
        }
    }

    /** The same with two callbacks, of which exactly one is called. */
    public void call(
            NodeId peer,
            PeerRequest request,
            Duration timeout,
            Consumer<PeerReply> answered,
            Consumer<CallFailure> failed) {
        call(peer, request, timeout, new Waiter() {
            @Override
            public void answered(PeerReply reply) {
                answered.accept(reply);
            }

            @Override
            public void failed(CallFailure failure) {
                failed.accept(failure);
            }
        });
    }

    /** For a waiter that gets an answer: when it arrived, without another look at the clock. */
    public long lastAnswerNanos() {
        return lastAnswerNanos;
    }

    /** The transport received an answer. */
    public void onReply(NodeId peer, long connection, long operationId, PeerReply reply) {
        Pending call = pending.get(operationId);
        if (call == null || call.connection != connection || !call.peer.equals(peer)) {
            strays.increment();
            health.heard(health.peer(peer));
            return;
        }
        if (reply.isLast() || !call.takesTwoAnswers) {
            pending.remove(call);
            call.timeout.cancel();
            health.answered(call.known, operationId, reply);
        } else {
            health.heard(call.known);
        }
        lastAnswerNanos = call.known.heardAtNanos();
        call.waiter.answered(reply);
    }

    /**
     * The transport had taken the request, but it has not left this process and will not. That is no sign of life of the peer.
     *
     * @param reason {@link PeerTransport#NOT_SENT} or {@link PeerTransport#TOO_LARGE}
     */
    public void onUnsent(long operationId, long reason) {
        Pending call = pending.get(operationId);
        if (call != null) {
            call.timeout.cancel();
            health.unsent(call.known);
            endUnsent(call, reason);
        }
    }

    /** The transport has given the connection up: its unanswered calls fail. */
    public void onConnectionLost(NodeId peer, long connection) {
        List<Pending> lost = pending.matching(call -> call.connection == connection && call.peer.equals(peer));
        for (Pending call : lost) {
            pending.remove(call);
            call.timeout.cancel();
            health.gaveUp(call.known);
        }
        health.connectionLost(peer);
        for (Pending call : lost) {
            call.waiter.failed(CallFailure.CONNECTION_LOST);
        }
    }
}
