package dev.quorate.server.app;

import dev.quorate.core.NodeCore;
import dev.quorate.core.Router;
import dev.quorate.core.Shard;
import dev.quorate.core.model.NodeId;
import dev.quorate.core.node.Loops;
import dev.quorate.core.peer.ClusterCatalog;
import dev.quorate.core.peer.PeerReply;
import dev.quorate.core.ring.CurrentRing;
import dev.quorate.core.ring.RingState;
import dev.quorate.server.grpc.ConnectionEnd;
import dev.quorate.server.grpc.ServerContext;
import dev.quorate.server.grpc.peer.ClusterIdentity;
import dev.quorate.server.grpc.peer.ClusterSettings;
import dev.quorate.server.grpc.peer.LinkPort;
import dev.quorate.server.grpc.peer.PeerEvents;
import dev.quorate.server.grpc.peer.PeerGrpcService;
import dev.quorate.server.grpc.peer.PeerProof;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Connects the core on one event loop with peers and linked clusters, in both directions. What concerns the whole node goes on to the
 * {@link PeerNetwork}. Confined to its loop.
 */
final class LoopPeers implements PeerEvents, PeerGrpcService.Greetings {
    private final ServerContext context;
    private final LoopAdapters adapters;
    private final AddressBook addressBook;
    private final PeerNetwork network;
    private final Router router;
    private final CurrentRing ring;
    private final ClusterIdentity identity;
    private final LinkPort linkPort;
    private final PeerGrpcService service;
    private final boolean isFirst;

    /** As the first loop has said. It changes with the ring, and arrives after it. */
    private boolean mayHoldRecords;

    LoopPeers(
            ClusterSettings cluster,
            NodeCore core,
            LoopAdapters adapters,
            AddressBook addressBook,
            PeerNetwork network,
            PeerGrpcService.Requests requests) {
        this.context = adapters.context;
        this.adapters = adapters;
        this.addressBook = addressBook;
        this.network = network;
        int index = context.loop().index();
        Shard shard = core.shards().get(index);
        this.isFirst = index == Loops.FIRST;
        this.router = core.router(index);
        this.ring = shard.replica().node().ring();
        this.identity = ClusterIdentity.of(
                cluster,
                adapters.storage.format(),
                shard::boot,
                isFirst ? core.whole().topology()::mayHoldRecords : () -> mayHoldRecords,
                ring,
                addressBook::location);
        this.linkPort = new LinkPort(cluster, core, context.loop());
        this.service = new PeerGrpcService(
                context,
                adapters.peerLimits,
                identity,
                requests,
                this,
                new PeerGrpcService.AnswerHeader(shard::load, router::share, router.time()::confirmedMillis),
                Optional.of(linkPort));
        shard.monitor().onShareChange(service::shareChanged);
    }

    PeerGrpcService service() {
        return service;
    }

    ClusterIdentity identity() {
        return identity;
    }

    LinkPort linkPort() {
        return linkPort;
    }

    /** Call before the peer port opens. */
    void follow(boolean holdsRecords, LoopPeers first) {
        mayHoldRecords(holdsRecords);
        service.sharePeersWith(first.service);
    }

    void mayHoldRecords(boolean holdsRecords) {
        mayHoldRecords = holdsRecords;
    }

    /** Connects to linked clusters. The first loop finds the members later, with {@link #findMembers}, and the others follow it. */
    void start() {
        adapters.transport.carryAnswersOf(service);
        if (!isFirst) {
            adapters.transport.start(identity, this, new TreeMap<>(), List.of());
        }
        adapters.links.follow(linkPort, ring.state().links());
        ring.onChange(this::followLinks);
    }

    void findMembers() {
        adapters.transport.skipSeedsAt(addressBook::isOwnPeerPort);
        adapters.transport.start(identity, this, addressBook.peers(), addressBook.seeds());
    }

    private void followLinks(RingState before, RingState now) {
        adapters.links.follow(linkPort, now.links());
        if (before.level() != now.level()
                || !before.links().equals(now.links())
                || !before.buckets().equals(now.buckets())
                || ClusterCatalog.usersChanged(before, now)
                || !now.isActive(identity.self())) {
            service.endStreamsOfClusters();
        }
    }

    void stop() {
        service.endStreams();
        adapters.links.stop();
        adapters.transport.stop();
    }

    /** An exception of the core must not end the connection. */
    @Override
    public void onPeerReply(NodeId peer, long connection, long operationId, PeerReply reply) {
        try {
            router.peers().onReply(peer, connection, operationId, reply);
        } catch (RuntimeException defect) {
            context.defects().note("answer of " + peer, defect);
        }
    }

    @Override
    public void onUnsent(NodeId peer, long operationId, long reason) {
        try {
            router.peers().onUnsent(operationId, reason);
        } catch (RuntimeException defect) {
            context.defects().note("unsent request to " + peer, defect);
        }
    }

    @Override
    public void onConnectionLost(NodeId peer, long connection) {
        try {
            router.onConnectionLost(peer, connection);
        } catch (RuntimeException defect) {
            context.defects().note("loss of the connection to " + peer, defect);
        }
    }

    @Override
    public void onShare(NodeId peer, int share) {
        router.peers().onShare(peer, share);
    }

    @Override
    public void onLineBusy(NodeId peer) {
        router.peers().onLineBusy(peer);
    }

    @Override
    public void onTime(long clusterMillis) {
        router.time().heard(clusterMillis);
    }

    @Override
    public boolean isShuttingDown(NodeId peer) {
        return isFirst && network.isShuttingDown(peer);
    }

    @Override
    public void onRingVersion(NodeId peer, long packedVersion) {
        context.loop().loops().send(Loops.FIRST, () -> network.onRingVersion(peer, packedVersion));
    }

    @Override
    public void onAddress(NodeId peer, String address) {
        context.loop().loops().send(Loops.FIRST, () -> network.onAddress(peer, address));
    }

    @Override
    public void onFound(NodeId peer, PeerProof.Location there) {
        if (isFirst) {
            network.onFound(peer, there);
        }
    }

    /** The ring of another loop may be a moment behind, and the first one gets the same refusal if it is true. */
    @Override
    public void onRefusedAsGone(NodeId peer, ConnectionEnd refusal) {
        if (isFirst) {
            network.onRefusedAsGone(refusal);
        }
    }
}
