package dev.quorate.core;

import dev.quorate.core.coordination.index.FieldReader;
import dev.quorate.core.membership.MembershipListener;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.NodeContext;
import dev.quorate.core.peer.LinkTransport;
import dev.quorate.core.peer.PeerCalls;
import dev.quorate.core.peer.PeerTransport;
import dev.quorate.core.replica.ValueCompression;
import dev.quorate.core.ring.CurrentRing;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.runtime.BootSource;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.Clock;
import dev.quorate.core.runtime.ClusterClock;
import dev.quorate.core.runtime.DeadlineWheel;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.RandomSource;
import dev.quorate.core.storage.Storage;

/**
 * The ports of one event loop: real ones in the server, simulated ones in the simulation. Only the first loop uses {@code boots} and {@code members}.
 *
 * @param capacity shared with the clients' transport, which holds the answers of core
 */
public record NodeEnvironment(
        Clock clock,
        EventLoop loop,
        RandomSource random,
        Storage storage,
        ValueCompression compression,
        FieldReader fields,
        PeerTransport transport,
        BootSource boots,
        Metrics metrics,
        MembershipListener members,
        Capacity capacity,
        LinkTransport links) {
    /** With the default capacity, and no way to other clusters. */
    public NodeEnvironment(
            Clock clock,
            EventLoop loop,
            RandomSource random,
            Storage storage,
            ValueCompression compression,
            FieldReader fields,
            PeerTransport transport,
            BootSource boots,
            Metrics metrics,
            MembershipListener members) {
        this(
                clock,
                loop,
                random,
                storage,
                compression,
                fields,
                transport,
                boots,
                metrics,
                members,
                new Capacity(Capacity.DEFAULT_OPERATIONS, Capacity.DEFAULT_BYTES, metrics),
                LinkTransport.NONE);
    }

    /** @param first the ring to use until a later one is read from disk or received */
    public NodeContext context(NodeId self, RingState first) {
        ClusterClock time = new ClusterClock(clock, metrics);
        DeadlineWheel timers = new DeadlineWheel(time, loop);
        metrics.gauge("deadlines_kept", "Pending timeouts", timers::size);
        PeerCalls peers = new PeerCalls(transport, timers, time, metrics);
        CurrentRing ring = new CurrentRing(first);
        peers.exclude(peer -> ring.state().isVacant(peer));
        ring.onChange((before, now) -> peers.forget(now::isGone));
        return new NodeContext(self, ring, storage, peers, time, loop, timers, random, metrics);
    }
}
