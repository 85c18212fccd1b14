package dev.quorate.core;

import dev.quorate.core.antientropy.AntiEntropyConfig;
import dev.quorate.core.coordination.index.FieldReader;
import dev.quorate.core.hints.HintConfig;
import dev.quorate.core.link.LinkConfig;
import dev.quorate.core.membership.MembershipConfig;
import dev.quorate.core.membership.MembershipListener;
import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.LifecycleConfig;
import dev.quorate.core.peer.LinkTransport;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.peer.PeerTransport;
import dev.quorate.core.replica.ReplicationConfig;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.FieldType;
import dev.quorate.core.ring.IndexField;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.RingState;
import dev.quorate.core.ring.SlotAllocator;
import dev.quorate.core.runtime.BootSource;
import dev.quorate.core.runtime.Capacity;
import dev.quorate.core.runtime.Clock;
import dev.quorate.core.runtime.EventLoop;
import dev.quorate.core.runtime.Metrics;
import dev.quorate.core.runtime.RandomSource;
import dev.quorate.core.storage.Storage;
import dev.quorate.core.transfer.TransferConfig;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The ring and configuration of a node that is alone, and the ports that it hardly needs. */
public final class SingleNode implements FieldReader, RandomSource, PeerTransport, BootSource, MembershipListener {
    public static final NodeId ID = new NodeId(1);
    public static final RingState RING =
            RingState.of(SlotAllocator.initial(List.of(new Member(ID, 1, "dc1", "r1", "h1")), 1, 4));

    /** The hash seed and the cluster key. */
    public static final Bytes SECRET = Bytes.owning(new byte[16]);

    public static final NodeConfig CONFIG = new NodeConfig(
            ID,
            1,
            RING,
            SECRET,
            SECRET,
            List.of(new Bucket("default", 1, 1, 1, 1, Bucket.BlindWrites.OVERWRITE_SEEN)),
            ReplicationConfig.DEFAULTS,
            MembershipConfig.DEFAULTS,
            AntiEntropyConfig.DEFAULTS,
            HintConfig.DEFAULTS,
            TransferConfig.DEFAULTS,
            LinkConfig.DEFAULTS,
            Duration.ZERO,
            LifecycleConfig.DEFAULTS);

    private SingleNode() {}

    public static NodeEnvironment ports(
            Clock clock, EventLoop loop, Storage storage, Metrics metrics, Capacity capacity) {
        SingleNode alone = new SingleNode();
        return new NodeEnvironment(
                clock,
                loop,
                alone,
                storage,
                new RunLengths(),
                alone,
                alone,
                alone,
                metrics,
                alone,
                capacity,
                LinkTransport.NONE);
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

    @Override
    public Fields readerOf(List<IndexField> fields) {
        throw new AssertionError("a node alone has no index");
    }

    @Override
    public Bytes encode(FieldType type, Bytes operand) {
        throw new AssertionError("a node alone has no index");
    }

    @Override
    public Bytes encodePrefix(Bytes prefix) {
        throw new AssertionError("a node alone has no index");
    }
}
