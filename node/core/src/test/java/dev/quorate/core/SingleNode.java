package dev.quorate.core;

import dev.quorate.core.membership.MembershipListener;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.LinkTransport;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.PeerTransport;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotAllocator;
import dev.quorate.core.runtime.BootSource;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.runtime.ManualTime;
import dev.quorate.core.runtime.RandomSource;
import dev.quorate.core.storage.Storage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The ring of a node that is alone, and the ports that it hardly needs. */
public final class SingleNode implements RandomSource, PeerTransport, BootSource, MembershipListener {
    public static final NodeId ID = new NodeId(1);
    public static final RingState RING =
            RingState.of(SlotAllocator.initial(List.of(new Member(ID, 1, "dc1", "r1", "h1")), 1, 4));

    private SingleNode() {}

    public static NodeEnvironment ports(ManualTime time, EventLoop loop, Storage storage, Capacity capacity) {
        SingleNode alone = new SingleNode();
        return new NodeEnvironment(
                time, loop, alone, storage, new RunLengths(), alone, alone, time, alone, capacity, LinkTransport.NONE);
    }

    @Override
    public long nextLong() {
        return 1;
    }

    @Override
    public int nextInt(int boundExclusive) {
        return 0;
    }

    @Override
    public double nextDouble() {
        return 0.5;
    }

    @Override
    public boolean reachable(NodeId peer) {
        return false;
    }

    @Override
    public String unreachableBecause(NodeId peer) {
        return "alone";
    }

    @Override
    public long send(NodeId peer, long operationId, PeerRequest request, Duration timeout) {
        return NOT_SENT;
    }

    @Override
    public long current() {
        return 1;
    }

    @Override
    public CompletionStage<Long> renewAbove(long startNo) {
        return CompletableFuture.completedFuture(2L);
    }
}
