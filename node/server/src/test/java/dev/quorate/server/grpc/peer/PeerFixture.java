package dev.quorate.server.grpc.peer;

import dev.quorate.core.model.Bytes;
import dev.quorate.core.model.Key;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.peer.PeerRequest;
import dev.quorate.core.replica.ReplicationConfig;
import dev.quorate.core.ring.Bucket;
import dev.quorate.core.ring.CurrentRing;
import dev.quorate.core.ring.Feature;
import dev.quorate.core.ring.Member;
import dev.quorate.core.ring.NodeEntry;
import dev.quorate.core.ring.NodeStatus;
import dev.quorate.core.ring.RingState;
import dev.quorate.server.grpc.ConnectionEnd;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;

/** What tests of both ends of a peer stream need: two nodes that belong together. */
public final class PeerFixture {
    public static final NodeId N1 = new NodeId(1);
    static final NodeId N2 = new NodeId(2);
    public static final String CLUSTER = "6c3f8a52-0000-4000-8000-00000000c0de";
    static final PeerRequest REQUEST = PeerRequest.Read.ofOwner(new Key(1, Bytes.utf8("k")), 1);

    private PeerFixture() {}

    static ClusterIdentity identity(NodeId self) {
        return identity(self, CLUSTER, (byte) 0);
    }

    static ClusterIdentity identity(NodeId self, String cluster, byte seed) {
        return identity(self, cluster, seed, new CurrentRing(ring(2)));
    }

    /** Of n1 and n2. */
    public static RingState ring(int replicas) {
        return RingState.founding(List.of(founder(N1, "h1"), founder(N2, "h2")), replicas, 4, Feature.LATEST_LEVEL)
                .build();
    }

    /** As n1 and n2 compute it from their founding files. */
    static RingState firstRingOfFiles() {
        return RingState.genesis(List.of(founder(N1, "h1"), founder(N2, "h2")), 2, 4);
    }

    private static NodeEntry founder(NodeId id, String host) {
        Member placement = new Member(id, 1, "dc1", "r1", host);
        return new NodeEntry(placement, "", host + ":7400", host + ":7401", host + ":7402", NodeStatus.NORMAL);
    }

    /** Of a node that says where it is. */
    static ClusterIdentity identity(NodeId self, PeerProof.Location there) {
        return identity(self, CLUSTER, (byte) 0, new CurrentRing(ring(2)), () -> Optional.of(there));
    }

    static ClusterIdentity identity(NodeId self, String cluster, byte seed, CurrentRing ring) {
        return identity(self, cluster, seed, ring, Optional::empty);
    }

    private static ClusterIdentity identity(
            NodeId self, String cluster, byte seed, CurrentRing ring, Supplier<Optional<PeerProof.Location>> location) {
        byte[] hashSeed = new byte[16];
        hashSeed[0] = seed;
        ClusterSettings settings = new ClusterSettings(
                self,
                ring.state(),
                cluster,
                1,
                "test",
                Bytes.owning(hashSeed),
                Bytes.owning(new byte[16]),
                List.of(new Bucket("default", 1, 2, 2, 2, Bucket.BlindWrites.OVERWRITE_SEEN)),
                ReplicationConfig.DEFAULTS);
        return ClusterIdentity.of(settings, Feature.OLDEST_LEVEL, () -> 0x1_0000_0001L, () -> true, ring, location);
    }

    /** What the transport tells its node. */
    static final class Told implements PeerEvents {
        record Reply(NodeId peer, long connection, long operationId, PeerReply reply) {}

        record Unsent(NodeId peer, long operationId, long reason) {}

        record Lost(NodeId peer, long connection) {}

        final LinkedBlockingQueue<Object> events = new LinkedBlockingQueue<>();
        final LinkedBlockingQueue<NodeId> busyLines = new LinkedBlockingQueue<>();
        final LinkedBlockingQueue<Long> ringVersions = new LinkedBlockingQueue<>();
        volatile int share = -1;
        volatile long clusterMillis;

        @Override
        public void onPeerReply(NodeId peer, long connection, long operationId, PeerReply reply) {
            events.add(new Reply(peer, connection, operationId, reply));
        }

        @Override
        public void onUnsent(NodeId peer, long operationId, long reason) {
            events.add(new Unsent(peer, operationId, reason));
        }

        @Override
        public void onConnectionLost(NodeId peer, long connection) {
            events.add(new Lost(peer, connection));
        }

        @Override
        public void onShare(NodeId peer, int percent) {
            share = percent;
        }

        @Override
        public void onTime(long peerMillis) {
            clusterMillis = peerMillis;
        }

        @Override
        public void onLineBusy(NodeId peer) {
            busyLines.add(peer);
        }

        @Override
        public void onRingVersion(NodeId peer, long packedVersion) {
            ringVersions.add(packedVersion);
        }

        @Override
        public void onFound(NodeId peer, PeerProof.Location there) {
            events.add(there);
        }

        @Override
        public void onRefusedAsGone(NodeId peer, ConnectionEnd refusal) {
            events.add(refusal.toString());
        }
    }
}
